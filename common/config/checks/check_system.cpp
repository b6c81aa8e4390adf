#include "common/config/checks/check_system.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <grp.h>
#include <net/if.h>
#include <netdb.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <set>
#include <string>
#include <string_view>

#include "common/config/address_spec.hpp"
#include "common/config/built_in.hpp"
#include "common/config/check_target.hpp"
#include "common/config/checks/check_messages.hpp"
#include "common/config/command_words.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/fence_types.hpp"
#include "common/config/host/agent_needs.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/config/host/drbd_words.hpp"
#include "common/config/host/installed_data.hpp"
#include "common/config/host/interpreter.hpp"
#include "common/config/host/own_ucast.hpp"
#include "common/config/host/rc_scripts.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/package_manager.hpp"

namespace hb::config {
namespace {

constexpr std::string_view kServiceName = "ha-cluster";

bool has_user(const std::string& name) {
    std::array<char, 16384> buffer{};
    struct passwd entry{};
    struct passwd* found = nullptr;
    return ::getpwnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found) == 0 &&
           found != nullptr;
}

bool has_group(const std::string& name) {
    std::array<char, 65536> buffer{};
    struct group entry{};
    struct group* found = nullptr;
    return ::getgrnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found) == 0 &&
           found != nullptr;
}

// Heartbeat's samples name users that few hosts have: the line is of no use then, and harms nobody.
void check_access(const Settings& settings, Diagnostics& diagnostics) {
    for (const ApiClient& client : settings.apiauth) {
        for (const std::string& user : client.users)
            if (!has_user(user))
                diagnostics.warning(
                    client.position,
                    fmt::format("apiauth: the user '{}' does not exist on this host", user));
        for (const std::string& group : client.groups)
            if (!has_group(group))
                diagnostics.warning(
                    client.position,
                    fmt::format("apiauth: the group '{}' does not exist on this host", group));
    }
}

void check_clients(const Settings& settings, Diagnostics& diagnostics) {
    for (const RespawnLine& line : settings.respawn) {
        if (line.is_ipfail || line.is_heartbeat_client) continue;  // not started from this line
        if (!has_user(line.user))
            diagnostics.error(line.position,
                              fmt::format("Invalid uid [{}] specified for client child. The user "
                                          "on a 'respawn' line must exist on this host",
                                          line.user));
        const std::string program = line.command.substr(0, line.command.find_first_of(" \t"));
        if (!is_executable_file(program))
            diagnostics.error(
                line.position,
                fmt::format("Client child command [{}] is not executable. The program on a "
                            "'respawn' line must exist and have execute permission",
                            program));
    }
}

// What an agent of ours finds odd about this host: at the resource's word.
void check_host(const Resource& resource, Diagnostics& diagnostics) {
    const ResourceAgent agent = agent_of(resource);
    const BuiltInAgent* const own = find_built_in(agent.type);
    if (own == nullptr || !agent.is_own()) return;
    // Installed files may have such faults under the other spellings, and those must still start.
    const bool may_refuse = agent.spelling == AgentSpelling::kBuiltIn;
    for (const ParameterProblem& problem : problems_on_host(*own, agent.parameters))
        if (problem.is_error && may_refuse)
            diagnostics.error(resource.position, problem.text);
        else
            diagnostics.warning(resource.position, problem.text);
}

// Of other kinds of units, and for old init scripts, systemd makes files itself.
void check_health_unit(const HealthCheck& check, const AgentDirectories& directories,
                       Diagnostics& diagnostics) {
    const std::string unit = checked_unit(check);
    const std::string name = unit.substr(0, unit.rfind('.'));
    if (!unit.ends_with(".service") || find_unit(unit, directories) ||
        ::access(("/etc/init.d/" + name).c_str(), F_OK) == 0)
        return;
    diagnostics.warning(
        check.position,
        fmt::format("health: the systemd unit '{}' does not exist on this host yet", unit));
}

void check_program(std::string_view directive, const std::string& command, const Position& at,
                   Diagnostics& diagnostics) {
    const std::string program = first_program(command);
    if (is_executable_file(program)) return;
    const std::size_t blank = program.find_first_of(kBlanks);
    diagnostics.error(
        at, blank == std::string::npos
                ? fmt::format("{}: [{}] is not executable", directive, program)
                : fmt::format("{}: [{} ...] is not executable, because the quotes make the "
                              "arguments part of the program's name. Remove the quotes",
                              directive, program.substr(0, blank)));
}

// Returns the fault in the first line of the command's program, or nothing if it has none.
std::string why_not_runnable(const std::string& command) {
    const std::string program = first_program(command);
    if (!is_executable_file(program) || ::access(program.c_str(), R_OK) != 0) return {};
    const Interpreter interpreter = interpreter_of(program);
    const bool lacks_first_line = interpreter.is_shell && !split_command(command).needs_shell();
    return lacks_first_line
               ? "it does not name an interpreter. Begin the script with the line #!/bin/sh"
               : interpreter.problem;
}

void check_health(const Settings& settings, const AgentDirectories& directories,
                  Diagnostics& diagnostics) {
    for (const HealthCheck& check : settings.health) {
        check_health_unit(check, directories, diagnostics);
        if (!check.user.empty() && !has_user(check.user))
            diagnostics.error(
                check.position,
                fmt::format("health: the user '{}' does not exist on this host", check.user));
        if (!check.runs_program()) continue;
        check_program("health", check.target, check.position, diagnostics);
        if (const std::string problem = why_not_runnable(check.target); !problem.empty())
            diagnostics.warning(
                check.position,
                fmt::format(
                    "this health check can never pass, because the program {} cannot be run: {}",
                    first_program(check.target), problem));
    }
}

void check_files_users(const Settings& settings, Diagnostics& diagnostics) {
    for (const FilesLine& line : settings.files)
        if (!line.user.empty() && !has_user(line.user))
            diagnostics.error(line.position,
                              fmt::format("files: the user '{}' does not exist on this host",
                                          printable(line.user)));
}

void check_hooks(const Settings& settings, const std::string& rc_directory,
                 Diagnostics& diagnostics) {
    for (const NotifyLine& line : settings.notify) {
        if (!line.user.empty() && !has_user(line.user))
            diagnostics.error(
                line.position,
                fmt::format("notify: the user '{}' does not exist on this host", line.user));
        check_program("notify", line.command, line.position, diagnostics);
        if (const std::string problem = why_not_runnable(line.command); !problem.empty())
            diagnostics.warning(line.position,
                                fmt::format("the notify program {} cannot be run: {}",
                                            first_program(line.command), problem));
        check_message_line(line, diagnostics);
        check_role_line(line, settings, diagnostics);
    }
    for (const RcScript& script : find_rc_scripts(rc_directory))
        if (!script.moves_resources.empty())
            diagnostics.warning({script.path, 0, 0}, refusal_of(script, /*names_path=*/false));
}

// A script of one's own in the place of Heartbeat's IPaddr: it did more than to add an address.
void check_own_address(const Resource& resource, const AgentDirectories& directories,
                       Diagnostics& diagnostics) {
    const std::string path = directories.resource_d + "/" + resource.type;
    if (is_executable_file(path) && !is_heartbeat_wrapper(script_text(path)))
        diagnostics.warning(resource.position,
                            fmt::format("{} is built into ha-suite, so the script {} is not used",
                                        resource.type, path));
}

std::string su_warning(const std::string& script) {
    return fmt::format(
        "{} starts programs with 'su'. At shutdown, systemd kills such programs before ha-suite "
        "can stop them cleanly. Use 'runuser' instead, or run 'hactl standby' before each shutdown",
        script);
}

void check_driver(const Resource& resource, const Settings& settings,
                  const AgentDirectories& directories, Diagnostics& diagnostics) {
    const Result<DataSpec> spec = parse_data_spec(resource, settings);
    if (!spec) return;  // the parser has said why
    const std::string path = driver_path(spec->driver, directories);
    std::vector<std::string_view> built_in;
    for (const DriverRow* const row : kBuiltInDrivers)
        built_in.push_back(row->name);
    if (!is_executable_file(path))
        diagnostics.error(resource.position,
                          fmt::format("the driver '{}' is missing: {} is not an executable file. "
                                      "Only '{}' are built in",
                                      spec->driver, path, fmt::join(built_in, "' and '")));
    const auto warn = [&](const std::string& text) {
        diagnostics.warning(resource.position, text);
    };
    if (!spec->link.empty() && ::if_nametoindex(spec->link.c_str()) == 0)
        warn(fmt::format(
            "the option link={} refers to an interface that does not exist on this host",
            spec->link));
    if (const auto warnings = installed_data(spec->driver).warnings)
        std::ranges::for_each(warnings(*spec), warn);
}

void check_agents(const Settings& settings, const AgentDirectories& directories,
                  Diagnostics& diagnostics) {
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            if (is_replicated(resource)) {
                check_driver(resource, settings, directories, diagnostics);
                continue;
            }
            const Result<FoundAgent> found = find_agent(resource, directories);
            if (!found) {
                diagnostics.error(resource.position, found.error().text);
                continue;
            }
            if (!found->warning.empty()) diagnostics.warning(resource.position, found->warning);
            const std::string wraps = wrapping_unit_warning(*found, directories);
            if (!wraps.empty()) diagnostics.warning(resource.position, wraps);
            if (found->kind == AgentKind::kScript)
                for (const std::string& warning : script_warnings(*found, directories))
                    diagnostics.warning(resource.position, warning);
            const bool has_text =
                (found->kind == AgentKind::kScript || found->kind == AgentKind::kOcf) &&
                found->path != directories.hb_agent;
            const std::string text = has_text ? script_text(found->path) : "";
            if (::access(directories.systemd_runs.c_str(), F_OK) == 0 && starts_by_su(text))
                diagnostics.warning(resource.position, su_warning(found->path));
            if (needs_resource_agents(text) && !has_resource_agents(directories))
                diagnostics.warning(
                    resource.position,
                    fmt::format("{} needs the OCF shell functions, which are not installed: {}",
                                found->path, kInstallResourceAgents));
            if (found->kind == AgentKind::kBuiltIn)
                check_own_address(resource, directories, diagnostics);
            if (!has_text && found->kind != AgentKind::kUnit) check_host(resource, diagnostics);
        }
}

void check_fence_agents(const Settings& settings, Diagnostics& diagnostics) {
    for (const FenceDevice& device : settings.fencing.devices)
        if (!device.is_human() && find_fence_agent(device.agent).empty())
            diagnostics.error(
                device.position,
                fmt::format("fence agent [{}] is missing, or not executable{}", device.agent,
                            device.agent.starts_with('/') ? ""
                            : runtime::uses_dnf()         ? ": install the package fence-agents-all"
                                                          : ": install the package fence-agents"));
}

// A USB adapter may be plugged in later; something else of that name never becomes a line.
void check_lines(const Settings& settings, Diagnostics& diagnostics) {
    for (const Medium& medium : settings.media) {
        if (medium.kind != MediumKind::kSerial) continue;
        struct stat status{};
        if (::stat(medium.interface.c_str(), &status) != 0)
            diagnostics.warning(
                medium.position,
                fmt::format(
                    "serial: '{}' does not exist on this host; ha-suite will wait for it to appear",
                    medium.interface));
        else if (!S_ISCHR(status.st_mode))
            diagnostics.error(medium.position, fmt::format("serial: '{}' is not a character device",
                                                           medium.interface));
    }
}

// Without lo, which is no way to anybody.
std::set<std::string> interfaces_here() {
    std::set<std::string> names;
    struct if_nameindex* const all = ::if_nameindex();
    if (all == nullptr) return names;
    for (const struct if_nameindex* one = all; one->if_index != 0; one++)
        names.insert(one->if_name);
    ::if_freenameindex(all);
    names.erase("lo");
    return names;
}

// What people put around a name, or between two.
std::string without_marks(std::string name) {
    std::erase_if(name,
                  [](char c) { return std::string_view("\"',;").find(c) != std::string::npos; });
    return name;
}

class InterfaceCheck {
  public:
    explicit InterfaceCheck(Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    void look_up(const std::string& name, const Position& at, std::string_view effect) {
        // Also by an alternative name.
        if (name.empty() || name == "lo" || ::if_nametoindex(name.c_str()) != 0) return;
        if (!said_.insert(name).second) return;
        const std::string meant = without_marks(name);
        const std::string others =
            here_.empty() ? std::string("none") : fmt::format("{}", fmt::join(here_, ", "));
        diagnostics_.warning(
            at, fmt::format(
                    "there is no interface '{}' on this host (available interfaces: {}), so {}{}",
                    printable(name), others, effect,
                    meant == name || meant.empty()
                        ? std::string()
                        : fmt::format(". Write {}, without quotes or commas", meant)));
    }

  private:
    Diagnostics& diagnostics_;
    std::set<std::string> here_ = interfaces_here();
    std::set<std::string> said_;
};

void check_interfaces(const Settings& settings, Diagnostics& diagnostics) {
    InterfaceCheck check(diagnostics);
    for (const Medium& medium : settings.media)
        if (medium.kind != MediumKind::kSerial)
            check.look_up(medium.interface, medium.position,
                          "this link cannot carry heartbeats until the interface exists");
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (const auto address = address_of(resource))
                check.look_up(address->interface, resource.position,
                              "the group cannot run on this node until the interface exists");
}

// A port that belongs to somebody else is legal, and a surprise when that one is installed.
void check_port(const Settings& settings, Diagnostics& diagnostics) {
    std::set<std::uint16_t> seen;
    for (const Medium& medium : settings.media) {
        if (medium.kind == MediumKind::kSerial) continue;
        if (!seen.insert(medium.port).second) continue;
        std::array<char, 4096> buffer{};
        struct servent entry{};
        struct servent* found = nullptr;
        const int rc = ::getservbyport_r(htons(medium.port), "udp", &entry, buffer.data(),
                                         buffer.size(), &found);
        if (rc != 0 || found == nullptr || found->s_name == kServiceName) continue;
        diagnostics.warning(medium.position, fmt::format("udp port {} reserved for service \"{}\".",
                                                         medium.port, found->s_name));
    }
}

// The unit loads softdog if the device is missing, and softdog takes the first free number.
bool softdog_would_be(const std::string& device) {
    unsigned number = 0;
    while (::access(fmt::format("/dev/watchdog{}", number).c_str(), F_OK) == 0)
        ++number;
    if (device != "/dev/watchdog" && device != fmt::format("/dev/watchdog{}", number)) return false;
    utsname kernel{};
    if (::access("/sys/module/softdog", F_OK) == 0 || ::uname(&kernel) != 0) return false;
    std::ifstream modules(fmt::format("/lib/modules/{}/modules.dep", kernel.release));
    for (std::string line; std::getline(modules, line);)
        if (line.contains("/softdog.ko")) return true;
    return false;
}

}  // namespace

void check_system(const Settings& settings, const AgentDirectories& directories,
                  Diagnostics& diagnostics) {
    check_clients(settings, diagnostics);
    check_drbd_words(settings, directories, diagnostics);
    check_access(settings, diagnostics);
    check_hooks(settings, directories.rc_d, diagnostics);
    check_health(settings, directories, diagnostics);
    check_files_users(settings, diagnostics);
    check_agents(settings, directories, diagnostics);
    check_fence_agents(settings, diagnostics);
    check_lines(settings, diagnostics);
    check_interfaces(settings, diagnostics);
    check_port(settings, diagnostics);
}

void check_watchdog_device(const std::string& device, const Position& at,
                           Diagnostics& diagnostics) {
    if (::access(device.c_str(), F_OK) == 0 || softdog_would_be(device)) return;
    diagnostics.error(at, fmt::format("watchdog: the device {} does not exist, and ha-suite does "
                                      "not start without it. Load its driver, or remove this line",
                                      printable(device)));
}

void check_any_medium(const Settings& settings, Diagnostics& diagnostics) {
    const auto may_work = [](const Medium& medium) {
        return medium.kind == MediumKind::kSerial ||
               (medium.interface != "lo" && ::if_nametoindex(medium.interface.c_str()) != 0);
    };
    if (settings.media.empty()) return;
    if (std::ranges::none_of(settings.media, may_work))
        return diagnostics.error(
            settings.media[0].position,
            fmt::format("none of the heartbeat links in ha.cf exists on this host. Without a link "
                        "to its peers, this node would start groups that already run elsewhere. If "
                        "the interface has another name here, run 'ip link property add dev NAME "
                        "altname {}', also at every boot",
                        printable(settings.media[0].interface)));
    for (const Diagnostic& doubt : links_past_this_host(
             settings, read_local_interfaces().value_or(std::vector<LocalInterface>())))
        diagnostics.warning(doubt.at, doubt.text);
    const std::vector<const Medium*> futile = lines_to_itself(settings, look_at_this_host());
    const bool reaches_a_peer = std::ranges::any_of(settings.media, [&](const Medium& medium) {
        return may_work(medium) && std::ranges::find(futile, &medium) == futile.end();
    });
    for (const Medium* line : futile) {
        const std::string text = fmt::format(
            "{} is this host's own address, so heartbeats {}. Add a ucast line with the address of "
            "each node. You can then use the same ha.cf on all nodes",
            printable(line->peer),
            reaches_a_peer ? fmt::format("on {} would reach no other node", line->interface)
                           : "would reach no other node, and groups would run on two nodes");
        if (reaches_a_peer)
            diagnostics.warning(line->position, text);
        else
            diagnostics.error(line->position, text);
    }
}

}  // namespace hb::config
