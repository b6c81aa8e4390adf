#include "common/config/checks/roots_paths.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <sstream>
#include <type_traits>

#include "common/config/command_words.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/config/host/rc_scripts.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/trusted_path.hpp"

namespace hb::config {
namespace {

// ---- the exceptions

// Leaves out the paths of data, which root only writes or looks at, and spells the users out.
Settings without_harmless_paths(const Settings& given) {
    Settings rest = given;
    rest.raw.clear();
    rest.media.clear();
    rest.local_data.clear();
    rest.logfile = rest.debugfile = rest.bgp_socket = "";
    rest.fencing = {};  // hb-fence does not run as root
    std::erase_if(rest.respawn, [](const RespawnLine& line) {
        return line.is_ipfail || line.is_heartbeat_client;
    });
    std::erase_if(rest.health, [](const HealthCheck& check) { return !check.runs_program(); });
    const auto complete = [](auto& line) {
        if (line.user.empty()) line.user = "hacluster";
        for (auto& [path, secret] : line.secrets)
            secret.clear();
    };
    std::ranges::for_each(rest.health, complete);
    std::ranges::for_each(rest.notify, complete);
    for (auto& [name, value] : rest.env)
        value.insert(0, name + "=");
    rest.files.clear();
    for (const Group& group : given.groups)
        for (FilesLine& line : files_of(given, group, nearby_driver)) {
            line.paths.clear();  // hb-files refuses these if they have other writers
            line.exceptions.clear();
            line.driver_files.clear();
            rest.files.push_back(std::move(line));
        }
    return rest;
}

bool is_harmless_parameter(const FoundAgent& agent, std::string_view name) {
    return agent.role == ResourceRole::kFileSystem &&
           (name == "device" || name == "directory" || name == "statusfile_prefix");
}

// ---- the arguments of other people's programs, most of which are data

bool looks_like_orders(const std::filesystem::path& file, const std::filesystem::path& before) {
    constexpr auto kEndings = std::to_array<std::string_view>(
        {".sh", ".py", ".pl", ".rb", ".php", ".so", ".conf", ".cfg", ".yml", ".yaml"});
    constexpr auto kInterpreters =
        std::to_array<std::string_view>({".", "source", "sh", "bash", "python3", "perl"});
    return std::ranges::contains(kEndings, file.extension().string()) ||
           std::ranges::contains(kInterpreters, before.filename().string()) ||
           is_executable_file(file);
}

// Such an agent hands its files to a server that does not run as root.
bool names_another_user(const FoundAgent& agent) {
    return agent.type == "pgsql" || std::ranges::any_of(agent.parameters, [](const auto& given) {
               return given.first == "user" && given.second != "root";
           });
}

std::vector<std::string> pieces_of(std::string text) {
    std::ranges::replace_if(
        text, [](char c) { return std::string_view(";&|()<>`'\"=,").contains(c); }, ' ');
    std::istringstream in(text);
    std::vector<std::string> all;
    for (std::string piece; in >> piece;)
        all.push_back(piece);
    return all;
}

// Each weak file or directory is named once.
class RootsPaths {
  public:
    RootsPaths(const Settings& settings, const AgentDirectories& directories, Diagnostics& to)
        : settings_(settings), in_(directories), diagnostics_(to) {}

    void check(const std::string& path, const Position& at) {
        const auto weak = path.starts_with('/') ? runtime::weak_part_of(path) : std::nullopt;
        if (!weak || !named_.insert(weak->path).second) return;
        diagnostics_.warning(
            at, fmt::format("a user other than root can change {}, and so can make ha-suite run "
                            "arbitrary commands as root. Run: {} {}",
                            path, weak->remedy, weak->path));
    }

    // With the interpreter of a script, and the files that it includes.
    void check_program(const std::string& path, const Position& at) {
        if (!path.starts_with('/')) return;
        check(path, at);
        const std::string text = is_executable_file(path) ? script_text(path) : "";
        if (!text.starts_with("#!")) return;
        for (const std::string& word : pieces_of(text.substr(2, text.find('\n') - 2)))
            check(word, at);
        for (const std::string& file : files_read(text))
            check(file, at);
    }

    // A struct with a `position` or a `user` says these for all its members.
    template <typename T>
    void walk(const T& value, const Position& at, bool as_root) {
        if constexpr (std::is_same_v<T, std::string>) {
            check_text(value, at, as_root);
        } else if constexpr (std::is_same_v<T, Resource>) {
            check_resource(value);
        } else if constexpr (requires { value.has_value(); }) {
            if (value) walk(*value, at, as_root);
        } else if constexpr (requires { value.second; }) {
            walk(value.first, at, as_root);
            walk(value.second, at, as_root);
        } else if constexpr (std::ranges::range<T>) {
            for (const auto& element : value)
                walk(element, at, as_root);
        } else if constexpr (HasFields<T>) {
            walk_members(value, &at, as_root);
        }
    }

  private:
    template <typename T>
    void walk_members(const T& value, const Position* at, bool as_root) {
        if constexpr (requires { value.position; }) at = &value.position;
        if constexpr (requires { value.user; })
            as_root = value.user.empty() || value.user == "root";
        each_field(&value, value,
                   [&](const auto& member, auto&&...) { this->walk(member, *at, as_root); });
    }

    void check_text(const std::string& text, const Position& at, bool as_root) {
        const std::string program = first_program(text);
        if (!as_root) return check_program_of_user(program, at);
        check_program(program, at);
        // A shell looks here first, and these are not the package manager's.
        for (const char* directory : {"/usr/local/sbin/", "/usr/local/bin/"})
            if (is_executable_file(directory + program)) check_program(directory + program, at);
        for (const std::string& word : split_command(text).words)
            if (is_executable_file(word)) check_program(word, at);  // its name may have blanks
        check_arguments(text, at);
    }

    void check_arguments(const std::string& text, const Position& at) {
        std::filesystem::path directory;
        std::string before;
        for (const std::string& piece : pieces_of(text)) {
            if (before == "cd")
                directory /= piece;
            else if (looks_like_orders(directory / piece, before))
                check_program(directory / piece, at);
            before = piece;
        }
    }

    void check_program_of_user(const std::string& path, const Position& at) {
        struct stat status{};
        if (!path.starts_with('/') || ::stat(path.c_str(), &status) != 0 ||
            !S_ISREG(status.st_mode) || (status.st_mode & S_IWOTH) == 0)
            return;
        diagnostics_.warning(at, fmt::format("{0} is world-writable, so any user can make ha-suite "
                                             "run arbitrary commands. Run: chmod o-w {0}",
                                             path));
    }

    void check_unit(const std::string& name, const Position& at) {
        const auto unit = find_unit(name, in_);
        if (!unit) return;
        check(unit->path, at);
        const std::string drop_ins = fmt::format("{}/{}.d", in_.units.front(), unit->name);
        check(drop_ins, at);
        std::error_code none;
        for (const auto& file : std::filesystem::directory_iterator(drop_ins, none))
            if (file.path().extension() == ".conf") check(file.path(), at);
    }

    void check_resource(const Resource& resource) {
        const Position& at = resource.position;
        if (is_replicated(resource)) {
            if (const auto spec = parse_data_spec(resource, settings_))
                check_program(driver_path(spec->driver, in_), at);
            return;
        }
        const auto agent = find_agent(resource, in_);
        if (!agent) return;
        check_program(agent->path, at);
        if (agent->kind == AgentKind::kUnit || is_init_script(*agent, in_))
            check_unit(resource.type, at);
        if (const std::string file = agent_of(resource).file; !file.empty())
            check(in_.ocf_instances + "/" + file, at);
        for (const std::string& argument : agent->args)
            check_arguments(argument, at);
        check_parameters_of(*agent, at);
    }

    void check_parameters_of(const FoundAgent& agent, const Position& at) {
        for (const auto& [name, value] : agent.parameters)
            if (agent.provider != kOwnProvider) {
                if (!names_another_user(agent)) check_arguments(value, at);
            } else if (!is_harmless_parameter(agent, name)) {
                for (const std::string& piece : pieces_of(value))
                    check_program(piece, at);
            }
        for (const std::string& file : files_of_stack(agent))
            check(file, at);
    }

    const Settings& settings_;
    const AgentDirectories& in_;
    Diagnostics& diagnostics_;
    std::set<std::string> named_;
};

}  // namespace

void check_roots_paths(const Loaded& loaded, const std::string& config_dir,
                       const AgentDirectories& directories, Diagnostics& diagnostics) {
    RootsPaths paths(loaded.settings, directories, diagnostics);
    const Position of_ha_cf{"ha.cf", 0, 0};
    const Position of_haresources{"haresources", 0, 0};
    paths.check(config_dir + "/ha.cf", of_ha_cf);
    paths.check(config_dir + "/nodeinfo", of_ha_cf);
    paths.check(config_dir + "/haresources", of_haresources);
    if (const auto& file = loaded.places.fence_file) paths.check(file->path, file->path_at);
    paths.check(directories.resource_d, of_haresources);  // a new script there replaces a unit
    paths.check(directories.rc_d, of_ha_cf);
    for (const RcScript& hook : find_rc_scripts(directories.rc_d))
        paths.check_program(hook.path, of_ha_cf);
    paths.walk(without_harmless_paths(loaded.settings), of_ha_cf, /*as_root=*/true);
}

}  // namespace hb::config
