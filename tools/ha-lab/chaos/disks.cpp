#include "tools/ha-lab/chaos/disks.hpp"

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
Disks::Disks(const lab::Lab& lab, Path witness)
    : vault_(fmt::format("/proc/{}", ::getpid()) /
             Path(lab.vault().path("")).lexically_relative("/proc/self")),
      witness_(std::move(witness)) {}

Disks::Path Disks::path(unsigned node, const std::string& inside) const {
    return vault_ / fmt::format("node{}/{}", node, inside);
}

Disks::Path Disks::place(unsigned node, Parts part) const {
    if (part == kBallots) return witness_;
    if (part == kConfiguration) return path(node, "etc/ha.d");
    if (part == kState) return path(node, "var/lib/ha-suite");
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
