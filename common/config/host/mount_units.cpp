#include "common/config/host/mount_units.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "common/base/text.hpp"
#include "common/config/host/fstab.hpp"
#include "common/config/host/script_facts.hpp"

namespace hb::config {
namespace {

std::optional<dev_t> block_device_at(const std::string& path) {
    struct stat found{};
    if (::stat(path.c_str(), &found) != 0 || !S_ISBLK(found.st_mode)) return std::nullopt;
    return found.st_rdev;
}

// By name. As in systemd, an earlier directory hides the file of a later one.
std::map<std::string, std::string> files_of_units(const AgentDirectories& directories,
                                                  const std::string& below, const char* ending) {
    namespace fs = std::filesystem;
    std::map<std::string, std::string> all;
    std::error_code absent;
    for (const std::string& directory : directories.units)
        for (const fs::path& file : fs::directory_iterator(directory + below, absent))
            if (file.extension() == ending) all.try_emplace(file.filename(), file);
    return all;
}

void read_unit_settings(const std::string& path, std::map<std::string, std::string>& to) {
    const auto bare = [](std::string_view word) {
        constexpr std::string_view kAround = " \t\r";
        word.remove_prefix(std::min(word.find_first_not_of(kAround), word.size()));
        return std::string(word.substr(0, word.find_last_not_of(kAround) + 1));
    };
    const std::string text = script_text(path);
    for (std::string_view line : split(text, '\n')) {
        const std::string name = bare(take_until(line, '='));
        to[name] = bare(line);
    }
}

}  // namespace

MountUnit read_mount_unit(const std::string& name, const AgentDirectories& directories) {
    const std::optional<UnitFile> file = find_unit(name, directories);
    if (!file || file->is_masked) return {};
    std::map<std::string, std::string> said;
    read_unit_settings(file->path, said);
    for (const auto& [_, path] : files_of_units(directories, "/" + name + ".d", ".conf"))
        read_unit_settings(path, said);
    return {.path = file->path,
            .mount = mount_from(said["What"], said["Where"], said["Type"], said["Options"]),
            .is_from_fstab = said["SourcePath"] == kFstab};
}

std::vector<MountUnit> all_mount_units(const AgentDirectories& directories) {
    std::vector<MountUnit> all;
    for (const auto& [name, _] : files_of_units(directories, "", ".mount"))
        all.push_back(read_mount_unit(name, directories));
    return all;
}

void read_mount_units(Settings& settings, const AgentDirectories& directories) {
    for (Group& group : settings.groups)
        for (Resource& resource : group.resources) {
            if (!is_mount_unit(resource)) continue;
            resource.from_file.clear();
            const Mount mount = read_mount_unit(resource.type, directories).mount;
            if (mount.is_exclusive() && !has_own_disks(settings, mount_of(resource)->directory))
                resource.from_file = {{"device", mount.device.substr(0, kWordBytes)},
                                      {"fstype", mount.fstype.substr(0, kWordBytes)}};
        }
}

bool has_own_disks(const Settings& settings, const std::string& directory) {
    return std::ranges::contains(settings.local_data, directory, plain_path);
}

Mount mount_from(std::string source, std::string_view directory, std::string type,
                 std::string_view options) {
    const auto is_bind = [](std::string_view one) { return one == "bind" || one == "rbind"; };
    std::erase(source, '"');  // as blkid prints a UUID
    std::error_code gone;
    // The source of a bind mount is not looked at, because it may lie on a file system that hangs.
    if (is_bind(type) || std::ranges::any_of(split(options, ','), is_bind))
        source.clear();
    else if (source.starts_with('/') && !source.starts_with("/dev/") && block_device_at(source))
        source = std::filesystem::canonical(source, gone);
    return {std::move(source), plain_path(directory), std::move(type)};
}

bool is_same_disk(const Mount& one, const Mount& other) {
    if (!one.is_exclusive() || one.device_path().empty()) return false;
    const auto device = block_device_at(one.device_path());
    return one.device_path() == other.device_path() ||
           (device && device == block_device_at(other.device_path()));
}

}  // namespace hb::config
