#include "tools/hactl/host/data_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/config/command_words.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/program.hpp"
#include "daemons/lib/shared/local_data.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

// Nobody can open a DRBD device while it is secondary. Its data lies at the start of its disk.
std::string disk_below(const std::string& device) {
    constexpr std::string_view kDrbd = "/dev/drbd";
    if (!device.starts_with(kDrbd)) return device;
    std::string said;
    runtime::run_program({"drbdadm", "sh-ll-dev", "minor-" + device.substr(kDrbd.size())}, &said);
    for (const std::string_view line : split(said, '\n'))
        if (line.starts_with("/dev/")) return std::string(line);
    return device;
}

// It is not mounted for this, because another host may have it. Returns nothing if it cannot tell.
std::optional<bool> disk_has_files(const config::Mount& mount) {
    if (mount.device_path().empty()) return std::nullopt;
    const std::string disk = disk_below(without_links(mount.device_path()));
    std::error_code absent;
    if (std::filesystem::is_directory(disk, absent)) return has_any_file(disk);
    std::string said;
    // Another host or DRBD writes past this host's cache of a device.
    runtime::run_program(
        {"timeout", "10", runtime::find_in_path("debugfs"),
         std::filesystem::is_block_file(disk, absent) ? "-cD" : "-c", "-R", "ls -p /", disk},
        &said);
    return lists_any_file(said);
}

std::string what_to_do(bool is_bound) {
    return fmt::format(
        "After a move or a failover, the service would run without that data. {} it on a disk of "
        "the group, as guide/drbd.md shows. If it may be lost, or each host has its own copy, ",
        is_bound ? "If a container only reads it, add ':ro' to its mount. Otherwise, put" : "Put");
}

}  // namespace

// A line has the form /INODE/MODE/USER/GROUP/NAME/SIZE/.
std::optional<bool> lists_any_file(std::string_view listing) {
    constexpr std::size_t kName = 5;
    std::optional<bool> has_any;
    for (const std::string_view line : split(listing, '\n')) {
        const std::vector<std::string_view> fields = split(line, '/');
        if (fields.size() <= kName || whole_number<unsigned>(fields[1]).value_or(0) == 0) continue;
        const std::string_view name = fields[kName];
        if (name != "." && name != ".." && name != "lost+found") return true;
        has_any = false;
    }
    return has_any;
}

void name_data_left_behind(const config::Settings& settings, const std::string& config_dir,
                           config::Diagnostics& to) {
    for (const LocalData& data : find_local_data(settings, {}, config_dir))
        to.warning(data.position, fmt::format("{}. {}add this line to ha.cf: local_data {}",
                                              data.text, what_to_do(data.is_bound), data.word));
}

std::string lines_for_local_data(const Session& session, const config::Settings& settings,
                                 const config::Settings& before, bool is_init) {
    const std::vector<LocalData> found = find_local_data(settings, before, session.config_dir);
    if (found.empty()) return {};
    std::string text;
    std::string words;
    std::string options;
    for (const LocalData& data : found) {
        text += data.text + ".\n";
        words += " " + data.word;
        options += " --local-data " + shell_word(config::unquoted(data.word));
    }
    text += what_to_do(std::ranges::any_of(found, &LocalData::is_bound));
    if (session.dry_run || !session.is_attended())
        refuse(text + (is_init
                           ? "add this option:" + options
                           : "first add this line with 'hactl edit ha.cf': local_data" + words));
    if (!session.wants(text + "ha.cf gets this line: local_data" + words, Consent::kDataAtStake))
        refuse("nothing was changed");
    return std::string(kLocalDataComment) + "local_data" + words + "\n";
}

std::string name_hidden_data(const config::Settings& settings, const config::Settings& before,
                             config::Diagnostics& to) {
    std::vector<std::string> known;
    for (const config::Group& group : before.groups)
        for (const config::Resource& resource : group.resources)
            if (const auto mount = config::mount_of(resource)) known.push_back(mount->directory);
    std::string consequences;
    for (const config::Group& group : settings.groups)
        for (const config::Resource& resource : group.resources) {
            const auto mount = config::mount_of(resource);
            if (!mount || std::ranges::contains(known, mount->directory) ||
                is_mount_point(mount->directory) || !has_any_file(mount->directory))
                continue;
            const std::optional<bool> has_files = disk_has_files(*mount);
            if (has_files == true) continue;
            const std::string directory = config::printable(mount->directory);
            to.warning(
                resource.position,
                fmt::format("{} has files, which the new mount would hide. {} stop the service, "
                            "and copy them to that file system first, as guide/drbd.md shows",
                            directory,
                            has_files.has_value() ? "The file system is empty, so"
                                                  : "Unless the file system has them already,"));
            consequences += fmt::format("This will hide the files in {}.\n", directory);
        }
    return consequences;
}

}  // namespace hb::hactl
