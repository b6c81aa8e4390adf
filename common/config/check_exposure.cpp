#include "common/config/check_exposure.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <mntent.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <set>

#include "common/config/built_in.hpp"
#include "common/config/command_words.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/find_agent.hpp"
#include "common/config/lexer.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/rc_scripts.hpp"
#include "common/log/secret_values.hpp"
#include "common/runtime/trusted_path.hpp"

namespace hb::config {

namespace {

void warn_if_all_can_write(const std::string& path, const Position& at, Diagnostics& diagnostics) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode) ||
        (status.st_mode & S_IWOTH) == 0)
        return;
    diagnostics.warning(at, fmt::format("{0} is world-writable, so any user can make ha-suite run "
                                        "arbitrary commands. Run: chmod o-w {0}",
                                        path));
}

// What root runs, or takes its orders from. Each weak file or directory is named once.
class RootsPaths {
  public:
    explicit RootsPaths(Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    void check(const std::string& path, const Position& at) {
        const auto weak = path.starts_with('/') ? runtime::weak_part_of(path) : std::nullopt;
        if (!weak || !named_.insert(weak->path).second) return;
        diagnostics_.warning(
            at, fmt::format("a user other than root can change {}, and so can make ha-suite run "
                            "arbitrary commands as root. Run: {} {}",
                            path, weak->remedy, weak->path));
    }
    void check_command(const std::string& user, const std::string& command, const Position& at) {
        if (user != "root") return warn_if_all_can_write(first_program(command), at, diagnostics_);
        check(first_program(command), at);
        // An interpreter or hb-role gets its scripts as arguments.
        for (const std::string& word : split_command(command).words)
            if (is_executable_file(word) || word.ends_with(".sh") || word.ends_with(".py"))
                check(word, at);
    }

  private:
    Diagnostics& diagnostics_;
    std::set<std::string> named_;
};

void warn_of_roots_paths(const Settings& settings, const std::string& config_dir,
                         Diagnostics& diagnostics) {
    RootsPaths paths(diagnostics);
    const AgentDirectories in = agent_directories(config_dir);
    const Position of_ha_cf{"ha.cf", 0, 0}, of_haresources{"haresources", 0, 0};
    paths.check(config_dir + "/ha.cf", of_ha_cf);
    paths.check(config_dir + "/haresources", of_haresources);
    paths.check(in.resource_d, of_haresources);  // a new script there replaces a unit
    paths.check(in.rc_d, of_ha_cf);
    for (const RcScript& hook : find_rc_scripts(in.rc_d))
        paths.check(hook.path, of_ha_cf);
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (const auto agent = find_agent(resource, in))
                paths.check(agent->path, resource.position);
    for (const DataSpec& spec : data_specs(settings))
        paths.check(driver_path(spec.driver, in), of_haresources);
    for (const RespawnLine& line : settings.respawn)
        if (!line.is_ipfail && !line.is_heartbeat_client)
            paths.check_command(line.user, line.command, line.position);
    for (const NotifyLine& line : settings.notify)
        paths.check_command(line.user, line.command, line.position);
    for (const HealthCheck& check : settings.health)
        if (check.runs_program()) paths.check_command(check.user, check.target, check.position);
}

bool is_mounted(const std::filesystem::path& directory) {
    std::FILE* const table = ::setmntent("/proc/self/mounts", "re");
    if (table == nullptr) return false;
    const std::filesystem::path wanted = (directory / "").lexically_normal();
    bool is_found = false;
    while (const mntent* const entry = ::getmntent(table))
        is_found = is_found || std::filesystem::path(entry->mnt_dir) / "" == wanted;
    ::endmntent(table);
    return is_found;
}

// Otherwise a mount point of this kind would show only at the next failover.
void warn_of_refused_links(const Settings& settings, Diagnostics& diagnostics) {
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            if (resource.type != "Filesystem") continue;
            const Parameters given =
                built_in_arguments(*find_built_in(resource.type), resource.args).given;
            const std::string& directory = value_of(given, "directory");
            // The kernel's table has paths without links, and the file system there may hang.
            if (is_mounted(directory)) continue;
            const auto opened = runtime::open_trusted(directory, O_PATH | O_DIRECTORY);
            if (!opened && errno == ELOOP)
                diagnostics.warning(resource.position,
                                    fmt::format("{} cannot be used as a mount point: {}",
                                                printable(directory), opened.error().text));
        }
}

void warn_of_open_arguments(const Settings& settings, const std::string& path,
                            Diagnostics& diagnostics) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0 || (status.st_mode & S_IROTH) == 0) return;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (!log::secret_values(with_data_options(resource)).empty())
                return diagnostics.warning(
                    resource.position,
                    fmt::format("any user can read the secret on this line. Run: chmod 600 {}",
                                path));
}

void warn_of_open_keys(const Loaded& loaded, Diagnostics& diagnostics) {
    const Position whole{kAuthkeysFile, 0, 0};
    for (const auto& [index, key] : loaded.keys.keys) {
        // The parser has warned of crc.
        if (const std::string_view why = why_public(key);
            !why.empty() && key.method != AuthMethod::kCrc)
            diagnostics.warning(
                whole, fmt::format("key {} {}. To fix this, {}", index, why, kHowToGetAKey));
    }
    const SharedFile* const file = loaded.texts.find(kAuthkeysFile);
    if (file != nullptr && file->text.contains(kRotationMark))
        diagnostics.warning(whole,
                            "'hactl key rotate' was interrupted, and the old key is still "
                            "accepted: run the command again");
}

}  // namespace

void check_exposure(const Loaded& loaded, const std::string& config_dir, Diagnostics& diagnostics) {
    warn_of_open_keys(loaded, diagnostics);
    warn_of_refused_links(loaded.settings, diagnostics);
    std::error_code ignored;
    warn_of_roots_paths(loaded.settings, std::filesystem::absolute(config_dir, ignored),
                        diagnostics);
    warn_of_open_arguments(loaded.settings, config_dir + "/haresources", diagnostics);
}

}  // namespace hb::config
