#include "tools/hactl/setup/own_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <iostream>
#include <map>
#include <set>
#include <sstream>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/services.hpp"
#include "common/config/values.hpp"
#include "common/runtime/package_manager.hpp"
#include "daemons/lib/shared/tree_access.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/known_services.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wanted_data.hpp"

namespace hb::hactl {
namespace {

struct FileOfGroup {
    const config::Group* group = nullptr;
    std::uint64_t content = 0;  // a fingerprint with the path; 0: the file cannot be read
    std::uint64_t sites = 0;    // likewise of the names and ports that it serves; 0: none
    std::string target = {};    // where a link ends
    bool is_leftover = false;
    bool is_of_package = false;  // and untouched
};
using FilesByPath = std::map<std::string, FileOfGroup>;

// The directives with which nginx, Apache and HAProxy begin or name a site.
std::string site_directives(std::string_view text) {
    constexpr std::array<std::string_view, 5> kDirectives = {"listen", "server_name", "servername",
                                                             "<virtualhost", "bind"};
    std::string found;
    for (const std::string_view line : split(text, '\n'))
        for (const std::string_view statement : split(line.substr(0, line.find('#')), ';')) {
            std::istringstream words(
                config::to_lower(std::string(statement.substr(statement.rfind('{') + 1))));
            std::string word;
            if (!(words >> word) || !std::ranges::contains(kDirectives, word)) continue;
            while (words >> word)
                found += " " + word;
        }
    return found;
}

// It follows no link, because another user may control the directory.
FileOfGroup describe_file(const config::FilesLine& line, const std::string& root,
                          const std::string& path, bool is_link) {
    FileOfGroup file;
    std::error_code ignored;
    if (is_link) file.target = std::filesystem::weakly_canonical(path, ignored);
    const Result<runtime::UniqueFd> parent = master::open_parent(root, path);
    if (!parent) return file;
    const Result<std::string> text = master::read_shared_part(
        parent->get(), path, is_link ? TreeEntry::Kind::kLink : TreeEntry::Kind::kFile, line);
    if (!text) return file;
    file.content = fingerprint64(path + '\0' + *text);
    if (const std::string sites = site_directives(*text); !sites.empty())
        file.sites = fingerprint64(path + sites);
    return file;
}

void add_files_below(const std::string& root, const config::FilesLine& line,
                     const config::Group& group, FilesByPath& all) {
    const config::FilesLine narrow = config::without_leftovers(line);
    std::vector<std::pair<std::string, bool>> waiting = {{root, false}};
    while (!waiting.empty()) {
        const auto [path, is_leftover] = std::move(waiting.back());
        waiting.pop_back();
        std::error_code ignored;
        const std::filesystem::file_status status = std::filesystem::symlink_status(path, ignored);
        if (is_directory(status)) {
            for (const std::filesystem::path& inner :
                 std::filesystem::directory_iterator(path, ignored))
                if (!config::is_excepted(line, inner))
                    waiting.emplace_back(inner, is_leftover || config::is_excepted(narrow, inner));
        } else if (is_regular_file(status) || is_symlink(status)) {
            FileOfGroup& file = all[path];
            if (!is_leftover) file = describe_file(line, root, path, is_symlink(status));
            file.group = &group;
            file.is_leftover = is_leftover;
        }
    }
}

// The scripts of packages make links to their files, such as those in sites-enabled.
FilesByPath files_of_groups(const config::Settings& settings) {
    FilesByPath all;
    for (const config::Group& group : settings.groups)
        for (const config::FilesLine& line : config::files_of(settings, group))
            for (const std::string& root : line.paths)
                add_files_below(root, line, group, all);
    std::set<std::string> paths;
    for (const auto& [path, file] : all)
        if (!file.is_leftover) paths.insert(file.target.empty() ? path : file.target);
    const std::set<std::string> untouched = runtime::untouched_among(paths);
    for (auto& [path, file] : all)
        file.is_of_package = untouched.contains(file.target.empty() ? path : file.target);
    return all;
}

// Without --keep-data, a database with data has been refused already.
void drop_settings_of_empty_databases(FilesByPath& all, const config::Settings& settings,
                                      const Options& options) {
    for (const config::DataSpec& spec : config::data_specs(settings)) {
        if (spec.row().files == nullptr) continue;
        if (options.keeps_data)
            if (const auto copy = status_of_copy(spec, options.config_dir);
                !copy || !copy->is_empty)
                continue;
        for (const std::string& place : spec.row().files(spec.instance))
            std::erase_if(all, [&place](const FilesByPath::value_type& one) {
                const std::string& path = one.first;
                return config::is_below(path, place) &&
                       (path.ends_with(".conf") || path.ends_with("/environment"));
            });
    }
}

// Debian's web servers read a file in sites-available only through a link in sites-enabled. Such a
// link may also lead to a site that is kept elsewhere.
bool is_lone_site(const std::string& path, const FileOfGroup& file, const FilesByPath& all,
                  const std::set<std::uint64_t>& shared) {
    if (file.sites == 0) return path.contains("/sites-enabled/");
    const auto leads_here = [&](const FilesByPath::value_type& one) {
        return one.second.target == path;
    };
    return !shared.contains(file.sites) &&
           (!path.contains("-available/") || std::ranges::any_of(all, leads_here));
}

// Joining stops the services of groups on this host. Of a service whose files hactl cannot read,
// any file may be what its clients need.
std::string why_a_site_would_stop(const config::Settings& settings, const FilesByPath& own,
                                  const FilesByPath& all, const std::set<std::uint64_t>& shared) {
    if (!has_systemd()) return {};
    for (const config::Group& group : settings.groups) {
        std::vector<config::Service> services = config::services_of(settings, group);
        std::erase_if(services, std::mem_fn(&config::Service::runs_on_all_hosts));
        const bool is_known =
            std::ranges::any_of(services, is_known_service, &config::Service::unit);
        const auto site = std::ranges::find_if(own, [&](const FilesByPath::value_type& one) {
            return one.second.group == &group &&
                   (!is_known || is_lone_site(one.first, one.second, all, shared));
        });
        if (site == own.end()) continue;
        for (const config::Service& service : services)
            if (!service.unit.empty() && unit_runs(service.unit))
                return fmt::format(
                    "joining would stop {} on this host, and the cluster does not have what it "
                    "serves from {}",
                    service.name, plain_text(site->first, limits::kTreePathBytes));
    }
    return {};
}

std::string ask_about_files(const std::string& risk) {
    if (!risk.empty()) fmt::print(stderr, "Warning: {}.\n", risk);
    fmt::print(stderr, "Type yes to replace or remove these files, {}: ",
               risk.empty() ? "or press Enter to keep them"
                            : "type keep to join and keep them, or press Enter to cancel");
    std::string answer;
    std::getline(std::cin, answer);
    return answer;
}

}  // namespace

std::vector<std::uint64_t> fingerprints_of_group_files(const config::Settings& settings) {
    std::set<std::uint64_t> all;
    for (const auto& [path, file] : files_of_groups(settings))
        if (all.size() < 10 * limits::kTreeEntries)  // so many fit into a message
            all.insert({file.content, file.is_of_package ? 0 : file.sites});
    all.erase(0);
    return {all.begin(), all.end()};
}

Result<std::vector<std::string>> files_to_keep(const config::Settings& settings,
                                               const std::vector<std::uint64_t>& of_cluster,
                                               const Options& options) {
    const std::set<std::uint64_t> shared(of_cluster.begin(), of_cluster.end());
    FilesByPath all = files_of_groups(settings);
    drop_settings_of_empty_databases(all, settings, options);
    FilesByPath own;
    std::vector<std::string>
        leftovers;  // backups and the like, which the first host never replaces
    for (const auto& [path, file] : all)
        if (file.is_leftover)
            leftovers.push_back(path);
        else if (!file.is_of_package && !shared.contains(file.content))
            own.emplace(path, file);
    if (own.empty()) return leftovers;
    std::vector<std::string> kept;
    fmt::print("These files were made or changed on this host:\n");
    for (const auto& [path, file] : own) {
        fmt::print("  {}\n", plain_text(path, limits::kTreePathBytes));
        kept.push_back(path);
    }
    std::fflush(stdout);
    if (options.replaces_files) return leftovers;
    if (!options.keeps_files) {
        const std::string risk = why_a_site_would_stop(settings, own, all, shared);
        const std::string answer = has_terminal() && !options.dry_run ? ask_about_files(risk) : "";
        if (answer == "yes") return leftovers;
        if (!risk.empty() && answer != "keep")
            return failure(
                risk +
                ". Nothing was changed. Run 'hactl init' on this host instead, or copy those files "
                "to the other host first. To join anyway, add --keep-files or --replace-files");
    }
    if (kept.size() > limits::kTreeFiles)
        return failure(
            fmt::format("this host has more than {} files of its own. Leave them out with except= "
                        "in the files line",
                        limits::kTreeFiles));
    fmt::print(
        "They are kept, so the files of the nodes will differ. 'hactl diff' will show how, and "
        "'hactl status' what you can do.\n");
    kept.append_range(leftovers);
    return kept;
}

}  // namespace hb::hactl
