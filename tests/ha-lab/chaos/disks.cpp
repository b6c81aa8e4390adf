#include "tests/ha-lab/chaos/disks.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>

namespace hb::chaos {
namespace {

namespace fs = std::filesystem;

// The state comes before the data, so that a backup's state never knows of newer data.
constexpr std::array kEachPart = {kConfiguration, kState, kVolume, kData, kBallots};

// The directory itself stays, since the overlay file system has marked it.
void replace_contents(const fs::path& directory, const fs::path& by) {
    std::error_code absent;
    for (const fs::directory_entry& entry : fs::directory_iterator(directory, absent))
        fs::remove_all(entry.path());
    if (fs::is_directory(by)) lab::run_command({"cp", "-dRpT", by, directory});
}

// A running program may rename a file while it is being copied.
void copy_from_running(const fs::path& from, const fs::path& to) {
    constexpr unsigned kAttempts = 5;
    fs::create_directories(to.parent_path());
    for (unsigned attempt = 1;; ++attempt) {
        try {
            return replace_contents(to, from);
        } catch (const lab::LabError&) {
            if (attempt == kAttempts) throw;
        }
    }
}

}  // namespace

// cp has to reach the vault through the descriptor of this process.
Disks::Disks(const lab::Lab& lab, const Profile& profile)
    : vault_(fmt::format("/proc/{}", ::getpid()) /
             Path(lab.vault().path("")).lexically_relative("/proc/self")) {
    const auto add = [&](const Path& where, off_t megabytes) {
        drives_.try_emplace(where, lab.vault(), where.lexically_relative(vault_), megabytes << 20);
    };
    if (profile.witness) add(place(0, kBallots), 8);
    for (unsigned node = 1; node <= profile.nodes; ++node) {
        add(place(node, kState), 16);
        if (profile.has_database) add(place(node, kVolume), 1024);
    }
}

void Disks::keep_full() {
    for (auto& [where, drive] : drives_)
        drive.keep_full();
}

Disks::Path Disks::in_node(const Path& path) const {
    return lab::Vault::mount_point() / path.lexically_relative(vault_);
}

Disks::Path Disks::shelf_in_node(unsigned node, Parts part, const std::string& backup) const {
    return in_node(shelf(node, part, backup));
}

// A node sees all mounts that it has not made itself as read-only.
void Disks::mount(lab::Node& node, Parts part, const std::string& target) const {
    const lab::CommandResult result =
        node.run({"sh", "-ec", "mount --bind $0 $1; mount -o remount,bind,rw $1",
                  in_node(place(node.number(), part)), target});
    if (result.exit_code != 0) throw lab::LabError(result.err);
}

Disks::Path Disks::path(unsigned node, const std::string& inside) const {
    return vault_ / fmt::format("node{}/{}", node, inside);
}

Disks::Path Disks::place(unsigned node, Parts part) const {
    if (part == kBallots) return vault_ / "witness";
    if (part == kConfiguration) return path(node, "etc/ha.d");
    if (part == kState) return path(node, "state");
    return path(node, part == kVolume ? "volume" : "volume/data");
}

Disks::Path Disks::shelf(unsigned node, Parts part, const std::string& backup) const {
    return path(node, fmt::format("backups/{}/{}", backup, part));
}

void Disks::back_up(unsigned node, Parts parts, const std::string& backup) const {
    for (const Parts part : kEachPart)
        if ((parts & part) != 0) copy_from_running(place(node, part), shelf(node, part, backup));
}

void Disks::restore(unsigned node, Parts parts, const std::string& backup) const {
    for (const Parts part : kEachPart)
        if ((parts & part) != 0) replace_contents(place(node, part), shelf(node, part, backup));
}

}  // namespace hb::chaos
