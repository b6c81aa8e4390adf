#include "common/config/files_lines.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <set>

#include "common/base/fingerprint.hpp"
#include "common/base/version.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

// Editors, dpkg and certbot leave these beside the files. certbot holds its lock while its hook
// sends the files.
constexpr std::array kAlwaysExcepted = {".*.sw[a-p]", "*.dpkg-*", "*.ucf-*", ".certbot.lock"};

bool is_line_of(const FilesLine& line, const Group& group) {
    return line.group == group.name || line.group == group.label;
}

std::string option_text(const char* name, const std::string& value) {
    if (value.empty()) return {};
    if (value.find_first_of(" \t'\"") == std::string::npos)
        return fmt::format(" {}={}", name, value);
    return fmt::format(" {0}={1}{2}{1}", name, value.contains('"') ? '\'' : '"', value);
}

void check_group_of(const FilesLine& line, const Settings& settings, Diagnostics& diagnostics) {
    const auto is_named = [&](const Group& group) { return is_line_of(line, group); };
    if (std::ranges::any_of(settings.groups, is_named)) return;
    std::vector<std::string_view> names;
    names.reserve(settings.groups.size());
    for (const Group& group : settings.groups)
        names.emplace_back(group.shown());
    diagnostics.error(line.position,
                      fmt::format("files: haresources has no group '{}' (to rename a group, run "
                                  "'hactl edit ha.cf haresources'){}",
                                  printable(line.group), did_you_mean(line.group, names)));
}

// Only the owner sees such files, and they move with the group anyway.
void check_mounts(const FilesLine& line, const Settings& settings, Diagnostics& diagnostics) {
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            const std::string mount = mount_of(resource).value_or(Mount{}).directory;
            if (mount.empty()) continue;
            const bool is_error = released_mount_point_of(resource) == mount ||
                                  released_mount_point_of(resource) == mount + "/";
            for (const std::string& path : line.paths) {
                if (!is_below(path, mount) && !is_below(mount, path)) continue;
                const std::string text = fmt::format(
                    "files: {} overlaps {}, which group {} mounts only on its "
                    "owner. Name only paths on the disks of each host",
                    printable(path), printable(mount), group.shown());
                if (is_error)
                    diagnostics.error(line.position, text);
                else
                    diagnostics.warning(line.position, text);
            }
        }
}

}  // namespace

std::string installed_driver(const std::string& driver) {
    return fmt::format("{}/hb-{}", kLibexecDir, driver);
}

std::vector<FilesLine> files_of(const Settings& settings, const Group& group,
                                FindDriver find_driver) {
    std::vector<FilesLine> lines;
    for (const FilesLine& line : settings.files)
        if (is_line_of(line, group)) lines.push_back(line);
    if (lines.empty()) return lines;
    for (const DataSpec& spec : data_specs(settings))
        for (FilesLine& line : lines) {
            const DriverRow& row = spec.row();
            if (row.files == nullptr) continue;
            std::ranges::move(row.files(spec.instance), std::back_inserter(line.driver_files));
            line.driver_files.emplace_back(row.moved_files);
            if (spec.group == group.name && has_files_of(line, spec))
                row.complete_files_line(spec, find_driver(spec.driver), line);
        }
    return lines;
}

bool is_driver_file(const FilesLine& line, const std::string& path) {
    const std::string name = path.substr(path.rfind('/') + 1);
    return std::ranges::any_of(line.driver_files, [&](const std::string& file) {
        return file.starts_with('/') ? is_below(path, file)
                                     : ::fnmatch(file.c_str(), name.c_str(), 0) == 0;
    });
}

bool has_files_of(const FilesLine& line, const DataSpec& spec) {
    if (spec.row().files == nullptr) return false;
    return std::ranges::any_of(spec.row().files(spec.instance), [&](const std::string& file) {
        return std::ranges::any_of(line.paths, [&](const std::string& path) {
            return is_below(path, file) || is_below(file, path);
        });
    });
}

std::string line_of(const FilesLine& line) {
    std::string text = line.group;
    for (const std::string& path : line.paths)
        text += path.find_first_of(" \t'") == std::string::npos ? " " + path : " \"" + path + "\"";
    for (const std::string& pattern : line.exceptions)
        text += option_text("except", pattern);
    text += option_text("user", line.user) + option_text("test", line.test) +
            option_text("reload", line.reload);
    return text + (line.reloads_everywhere ? " on=all" : "") +
           (line.is_automatic ? " auto=on" : "");
}

bool is_below(std::string_view path, std::string_view directory) {
    while (directory.ends_with('/'))
        directory.remove_suffix(1);
    return path.starts_with(directory) &&
           (path.size() == directory.size() || path[directory.size()] == '/');
}

bool is_excepted_name(const FilesLine& line, const std::string& name) {
    const auto matches = [&](const std::string& pattern) {
        return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
    };
    return name.starts_with(kStagingPrefix) || std::ranges::any_of(kAlwaysExcepted, matches) ||
           std::ranges::any_of(line.exceptions, matches);
}

bool is_excepted(const FilesLine& line, const std::string& path) {
    return is_excepted_name(line, path.substr(path.rfind('/') + 1)) ||
           std::ranges::any_of(line.exceptions, [&](const std::string& pattern) {
               return ::fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME) == 0;
           });
}

FilesLine without_leftovers(FilesLine line) {
    // Ansible's backups end with a tilde too. certbot saves a key and a request at each attempt,
    // and never reads them again.
    for (const char* pattern :
         {"*~", "#*#", ".#*", "*.save", "*.save.[0-9]", ".ansible_tmp*", "*.rpmnew", "*.rpmsave",
          ".git", "[0-9]*_key-certbot.pem", "[0-9]*_csr-certbot.pem"})
        line.exceptions.emplace_back(pattern);
    return line;
}

bool is_password_list(std::string_view path) {
    return path.ends_with("htpasswd") || path.ends_with("htdigest");
}

void check_files_lines(const Settings& settings, Diagnostics& diagnostics) {
    std::vector<std::pair<std::string_view, const FilesLine*>> earlier;
    std::set<std::string_view> groups;
    for (const FilesLine& line : settings.files) {
        check_group_of(line, settings, diagnostics);
        check_mounts(line, settings, diagnostics);
        const auto first = std::ranges::find(settings.files, line.group, &FilesLine::group);
        if (first->is_automatic != line.is_automatic)
            diagnostics.error(line.position,
                              fmt::format("files: all files of a group travel together, so give "
                                          "this line the same auto= as the one at {}",
                                          to_string(first->position)));
        if (groups.insert(line.group).second && groups.size() == limits::kTreeGroups + 1)
            diagnostics.error(line.position, fmt::format("files: at most {} groups can have files",
                                                         limits::kTreeGroups));
        for (const std::string& path : line.paths) {
            const auto other = std::ranges::find_if(earlier, [&](const auto& one) {
                return is_below(path, one.first) || is_below(one.first, path);
            });
            if (other != earlier.end())
                diagnostics.error(
                    line.position,
                    fmt::format("files: {} overlaps {} at {}. Name each file once", printable(path),
                                printable(other->first), to_string(other->second->position)));
            earlier.emplace_back(path, &line);
        }
    }
}

std::uint64_t files_key(const GroupName& group) {
    return fingerprint64(group);
}

std::string files_directory(const std::string& parent, std::uint64_t key) {
    return fmt::format("{}/group-files/{:016x}", parent, key);
}

std::string files_record_path(const std::string& state_dir, std::uint64_t key) {
    return files_directory(state_dir, key) + "/record";
}

std::string comparison_path(const std::string& run_dir, std::uint64_t key, NodeId peer) {
    return fmt::format("{}/comparison-{}", files_directory(run_dir, key), rank(peer));
}

}  // namespace hb::config
