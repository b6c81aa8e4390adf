#include "tools/hactl/host/known_services.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <pwd.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"
#include "common/config/check_target.hpp"
#include "common/config/checks/boot_links.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/config/lexer.hpp"
#include "common/config/services.hpp"
#include "common/config/web_servers.hpp"
#include "common/runtime/trusted_path.hpp"

namespace hb::hactl {
namespace {

using config::kKnownWebServers;
using config::KnownProgram;

constexpr const char* kFilesLineComment =
    "# All nodes compare and test these files of the service. 'hactl apply' copies them.\n";

bool names_service(std::string_view word, const KnownProgram& service) {
    return config::web_server_named(word) == &service;
}

std::string directory_of(const KnownProgram& service, const ServicePlaces& places) {
    return fmt::format("{}/{}", places.etc, service.name);
}

std::string certbot_directory(const ServicePlaces& places) {
    return places.etc + "/letsencrypt";
}

// A path must exist, and must overlap neither another line nor a file system of a group.
bool are_usable_lines(const config::Settings& settings, const std::string& new_path) {
    std::error_code unreadable;
    if (!std::filesystem::is_directory(new_path, unreadable)) return false;
    config::Diagnostics found;
    config::check_files_lines(settings, found);
    return !found.has_errors();
}

// Returns that line with certbot's directory, if it can have it.
std::optional<config::FilesLine> with_certificates(config::Settings settings, std::size_t line,
                                                   const ServicePlaces& places) {
    settings.files.at(line).paths.push_back(certbot_directory(places));
    if (!are_usable_lines(settings, certbot_directory(places))) return std::nullopt;
    return settings.files[line];
}

// Empty for an agent that may not know how to reload.
std::string reload_of(const config::Resource& resource, const ServicePlaces& places) {
    const Result<config::FoundAgent> agent = config::find_agent(resource, places.agents);
    if (!agent) return {};
    if (agent->kind == config::AgentKind::kUnit) return agent->unit;
    return config::is_init_script(*agent, places.agents) ? agent->path + " reload" : "";
}

bool is_started_at_boot(const KnownProgram& service, const ServicePlaces& places) {
    const auto unit = config::find_unit(service.name, places.agents);
    return unit && !config::enabling_links(*unit, places.agents).empty();
}

// A port does not say who listens there, so it counts only if there is one candidate.
bool is_checked_everywhere(const KnownProgram& service, const config::HealthCheck& check,
                           const ServicePlaces& places) {
    if (check.on_owner) return false;
    if (const std::string unit = config::checked_unit(check); !unit.empty())
        return names_service(unit, service);
    if (check.kind == config::CheckKind::kProcess) return names_service(check.target, service);
    const auto is_enabled = [&](const KnownProgram& one) {
        return is_started_at_boot(one, places);
    };
    if (!check.asks_http()) return false;
    const auto server = config::server_of(check);
    return server && server->is_loopback() && is_enabled(service) &&
           std::ranges::count_if(kKnownWebServers, is_enabled) == 1;
}

// Returns a line without paths and test if a group depends on the service.
std::optional<config::FilesLine> use_of(const KnownProgram& service,
                                        const config::Settings& settings,
                                        const ServicePlaces& places) {
    const auto unit = config::find_unit(service.name, places.agents);
    for (const config::Group& group : settings.groups)
        for (const config::Service& one : config::services_of(settings, group))
            if (names_service(one.unit, service) && (one.moves() || unit))
                return config::FilesLine{
                    .group = group.shown(),
                    .reload = one.resource ? reload_of(group.resources.at(*one.resource), places)
                                           : unit->name,
                    .reloads_everywhere = one.runs_on_all_hosts(),
                    .position = one.position};
    // The import of keepalived's scripts writes checks of other kinds.
    for (const config::HealthCheck& check : settings.health) {
        if (!is_checked_everywhere(service, check, places)) continue;
        const std::vector<GroupName> names = settings.groups_of(check);
        for (const config::Group& group : settings.groups)
            if (unit && std::ranges::contains(names, group.name))
                return config::FilesLine{.group = group.shown(),
                                         .reload = unit->name,
                                         .reloads_everywhere = true,
                                         .position = check.position};
    }
    return std::nullopt;
}

std::string why_writable(const std::string& path) {
    const auto weak = runtime::weak_part_of(path);
    if (!weak) return {};
    return fmt::format("a user other than root can change {}. Run '{} {}'",
                       config::printable(weak->path), weak->remedy,
                       shell_word(config::printable(weak->path)));
}

void suggest_certificates(const config::Settings& settings, const ServicePlaces& places,
                          config::Diagnostics& to) {
    for (std::size_t i = 0; i < settings.files.size(); i++) {
        const config::FilesLine& line = settings.files[i];
        const auto service = std::ranges::find_if(kKnownWebServers, [&](const KnownProgram& one) {
            return std::ranges::contains(line.paths, directory_of(one, places));
        });
        if (service == kKnownWebServers.end() || !line.user.empty()) continue;
        const auto better = with_certificates(settings, i, places);
        if (!better) continue;
        // Other commands may contain a password.
        const bool can_show = (line.test.empty() || line.test == service->test) &&
                              (!line.reload.contains(' ') || line.reload.ends_with(" reload"));
        return to.note(
            line.position,
            fmt::format("files: the certificates in {} do not reach the other nodes. {}",
                        certbot_directory(places),
                        can_show ? "Use this line instead: files " + config::line_of(*better)
                                 : "Add that directory to the paths of this line"));
    }
}

// A `files` line reaches all nodes, so it does not suit a database that only some of them keep.
std::optional<config::FilesLine> line_of_database(const config::DataSpec& spec,
                                                  config::Settings settings) {
    if (spec.row().files == nullptr || spec.nodes.size() != settings.nodes.size())
        return std::nullopt;
    const auto group = std::ranges::find(settings.groups, spec.group, &config::Group::name);
    config::FilesLine line{.group = group->shown(),
                           .paths = spec.row().files(spec.instance),
                           .position = group->position};
    struct stat found{};
    const passwd* const owner =
        ::stat(line.paths.front().c_str(), &found) == 0 ? ::getpwuid(found.st_uid) : nullptr;
    if (owner == nullptr) return std::nullopt;
    line.user = found.st_uid == 0 ? "postgres" : owner->pw_name;
    settings.files.push_back(line);
    config::Diagnostics overlaps;
    config::check_files_lines(settings, overlaps);
    return overlaps.has_errors() ? std::nullopt : std::optional(line);
}

}  // namespace

bool is_known_service(const std::string& name) {
    return config::web_server_named(name) != nullptr;
}

std::vector<config::FilesLine> missing_files_lines(const config::Settings& settings,
                                                   const ServicePlaces& places) {
    std::vector<config::FilesLine> missing;
    config::Settings wider = settings;
    for (const KnownProgram& service : kKnownWebServers) {
        std::optional<config::FilesLine> line = use_of(service, settings, places);
        if (!line || line->reload.empty()) continue;
        line->paths = {directory_of(service, places)};
        line->test = service.test;
        wider.files.push_back(*line);
        if (!are_usable_lines(wider, line->paths.front())) {
            wider.files.pop_back();
            continue;
        }
        wider.files.back() =
            with_certificates(wider, wider.files.size() - 1, places).value_or(*line);
        missing.push_back(wider.files.back());
    }
    for (const config::DataSpec& spec : config::data_specs(settings))
        if (auto line = line_of_database(spec, wider)) {
            wider.files.push_back(*line);
            missing.push_back(std::move(*line));
        }
    return missing;
}

std::string why_files_are_refused(const config::FilesLine& line) {
    if (!line.user.empty()) return {};
    const config::FilesLine narrow = config::without_leftovers(line);
    std::size_t files = 0;
    for (const std::string& path : line.paths) {
        if (std::string why = why_writable(path); !why.empty()) return why;
        std::error_code error;
        for (std::filesystem::recursive_directory_iterator at(path, error), end;
             !error && at != end; at.increment(error)) {
            if (config::is_excepted(narrow, at->path())) {
                at.disable_recursion_pending();
                continue;
            }
            const std::filesystem::file_status status = at->symlink_status(error);
            if (!is_directory(status) && ++files > limits::kTreeFiles)
                return fmt::format("there are more than {} files. Leave some out with except=",
                                   limits::kTreeFiles);
            // The test runs as root, and does what the files say.
            if (is_directory(status) || (is_regular_file(status) && !line.test.empty() &&
                                         !config::is_password_list(at->path().native())))
                if (std::string why = why_writable(at->path()); !why.empty()) return why;
        }
    }
    return {};
}

void suggest_files_lines(const config::Settings& settings, const ServicePlaces& places,
                         config::Diagnostics& to) {
    const std::vector<config::FilesLine> missing = missing_files_lines(settings, places);
    for (const config::FilesLine& line : missing) {
        const std::string why = why_files_are_refused(line);
        to.note(line.position,
                fmt::format(
                    "nothing keeps {} equal on all nodes. {} add this line to ha.cf: "
                    "files {}",
                    fmt::join(line.paths, " and "),
                    why.empty() ? "To change that," : fmt::format("At present, {}, and then", why),
                    config::line_of(line)));
    }
    if (missing.empty()) suggest_certificates(settings, places, to);
}

void name_absent_paths(const config::Settings& settings, config::Diagnostics& to) {
    for (const config::FilesLine& line : settings.files)
        for (const std::string& path : line.paths)
            if (struct stat found{}; ::lstat(path.c_str(), &found) != 0 && errno == ENOENT)
                to.note(line.position,
                        fmt::format("files: '{}' does not exist on this host. Check its spelling",
                                    config::printable(path)));
}

FirstFilesLines first_files_lines(const config::Settings& settings, const ServicePlaces& places) {
    FirstFilesLines made;
    for (const config::FilesLine& line : missing_files_lines(settings, places)) {
        const std::string why = why_files_are_refused(line);
        if (made.ha_cf.empty()) made.ha_cf = fmt::format("\n{}", kFilesLineComment);
        made.ha_cf += fmt::format("{}files {}\n", why.empty() ? "" : "#", config::line_of(line));
        const std::string paths = fmt::format("{}", fmt::join(line.paths, " and "));
        made.said +=
            why.empty() ? fmt::format(
                              "Both hosts compare and test {}. After a change there, run "
                              "'hactl apply' to copy it.\n",
                              paths)
                        : fmt::format(
                              "Warning: ha-suite will not keep {} equal on both hosts, because {}. "
                              "Then uncomment the 'files' line in ha.cf, and run 'hactl apply'.\n",
                              paths, why);
    }
    return made;
}

}  // namespace hb::hactl
