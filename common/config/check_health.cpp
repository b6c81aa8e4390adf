#include "common/config/check_health.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/check_target.hpp"
#include "common/config/command_words.hpp"
#include "common/config/known_programs.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"
#include "common/config/suggest.hpp"
#include "common/config/values.hpp"

namespace hb::config {

namespace {

bool is_on_file_system(std::string_view path, const Resource& resource) {
    const std::optional<Mount> mount = mount_of(resource);
    return mount && mount->holds(path) && plain_path(path) != mount->directory;
}

// A check can ask systemd about a mount unit as it does about a service.
std::string checked_name_of(const Resource& resource) {
    return mount_of(resource) ? unit_of(resource) : service_name_of(resource);
}

// "/run/nginx.pid", "/run/nginx/ready"
bool is_run_file_of(std::string_view path, const std::string& service) {
    return (path.starts_with("/run/") || path.starts_with("/var/run/")) &&
           (path.contains(fmt::format("/{}/", service)) || path.contains("/" + service + ".pid") ||
            path.contains("/" + service + ".sock"));
}

// "systemctl is-active nginx", "pidof nginx", "/etc/init.d/nginx status"
bool is_command_about(const std::string& command, const std::string& service) {
    const CommandWords split = split_command(command);
    constexpr std::array<std::string_view, 7> kAskers = {
        "/systemctl", "/service", "/pidof", "/pgrep", "/killall", "/pkill", "/check_procs"};
    const std::string program = split.program();
    const bool is_asker =
        std::ranges::any_of(kAskers, [&](std::string_view one) { return program.ends_with(one); });
    return program == "/etc/init.d/" + service ||
           (is_asker && std::ranges::any_of(split.words, [&](const std::string& word) {
                return word == service || word == service + ".service";
            }));
}

bool is_usual_port_of(const HealthCheck& check, const std::string& service) {
    const auto server = server_of(check);
    if (!server || !server->is_loopback()) return false;
    return std::ranges::contains(known_program(service).usual_ports, server->port);
}

bool asks_resource(const HealthCheck& check, const Resource& resource) {
    const bool is_file = check.kind == CheckKind::kFile;
    if (is_file && is_on_file_system(unquoted(check.target), resource)) return true;
    if (check.runs_program() && is_on_file_system(first_program(check.target), resource))
        return true;
    const std::string service = checked_name_of(resource);
    if (service.empty()) return false;
    if (is_file) return is_run_file_of(unquoted(check.target), service);
    if (check.runs_program()) return is_command_about(check.target, service);
    if (check.kind == CheckKind::kService) return checked_unit(check) == service + ".service";
    return check.target == service || check.target == service + ".service" ||
           is_usual_port_of(check, service);
}

struct GroupResource {
    const Group* group = nullptr;
    const Resource* resource = nullptr;
};

template <typename Test>
GroupResource find_group_resource(const Settings& settings, const Test& is_wanted) {
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (is_wanted(group, resource)) return {&group, &resource};
    return {};
}

// With on=owner, such a check would no longer move the address, nor try the standby.
bool asks_service_on_all_hosts(const Settings& settings, const HealthCheck& check) {
    const auto server = server_of(check);
    return server && std::ranges::any_of(services_on_all_hosts(settings), [&](const Service& one) {
               return one.ports.contains(server->port);
           });
}

GroupResource asked_resource(const Settings& settings, const HealthCheck& check) {
    if (check.on_owner || asks_service_on_all_hosts(settings, check)) return {};
    return find_group_resource(settings, [&](const Group&, const Resource& resource) {
        return asks_resource(check, resource);
    });
}

std::string line_on_owner(HealthCheck check, const Group& group) {
    check.on_owner = true;
    check.groups = {group.label.empty() ? group.name : group.label};
    return suggested_line(check);
}

std::string name_of_server(const Resource& resource) {
    const std::string service = service_name_of(resource);
    return service.empty() ? agent_of(resource).type : service;
}

// Returns the first service that moves with this group, if the check is of that group.
const Resource* moving_server(const Settings& settings, const Group& group,
                              const HealthCheck& check) {
    if (!is_check_of(check, group)) return nullptr;
    for (const Service& service : services_of(settings, group))
        if (service.resource) return &group.resources.at(*service.resource);
    return nullptr;
}

// Empty: the check asks no virtual address, or asks it where it is.
std::string virtual_address_warning(const Settings& settings, const HealthCheck& check) {
    auto server = server_of(check);
    if (!server) return {};
    const Group* const group = find_group_resource(settings, [&](const Group&, const Resource& r) {
                                   const auto spec = address_of(r);
                                   return spec && spec->address == server->address;
                               }).group;
    if (group == nullptr || check.on_owner || check.probe != PortProbe::kConnect) return {};
    const std::string address = server->address.to_string();
    HealthCheck local = check;
    server->address = *IpAddress::parse(server->address.is_v4() ? "127.0.0.1" : "::1");
    // A service that binds the floating address does not answer on the loopback address.
    if (check.kind == CheckKind::kService)
        local.probe = PortProbe::kQueue;
    else
        local.target = target_at(check, *server);
    const bool is_managed = moving_server(settings, *group, check) != nullptr &&
                            !asks_service_on_all_hosts(settings, check);
    return fmt::format(
        "health: {} is a floating address, so all nodes would check the same server. They would "
        "all get the same result, and a failed check would never move the group. Use this line "
        "instead: {}",
        address, is_managed ? line_on_owner(check, *group) : suggested_line(local));
}

// "curl http://10.0.0.5/", "check_tcp -H 10.0.0.5"
std::string program_address_warning(const Settings& settings, const HealthCheck& check) {
    if (!check.runs_program() || check.on_owner) return {};
    const std::vector<std::string> words = split_command(check.target).words;
    const bool is_client = std::ranges::any_of(
        std::array{"/curl", "/wget", "/nc", "/ping", "/check_"},
        [&](const char* name) { return first_program(check.target).contains(name); });
    if (!is_client) return {};
    for (const AddressSpec& spec : group_addresses(settings)) {
        const std::string address = spec.address.to_string();
        const std::string host = spec.address.is_v4() ? address : "[" + address + "]";
        const auto asks_it = [&](const std::string& word) {
            return word == address || word.ends_with("://" + host) ||
                   word.contains("://" + host + "/") || word.contains("://" + host + ":");
        };
        if (std::ranges::any_of(words, asks_it))
            return fmt::format(
                "health: {} is a floating address, so all nodes would check the same server. They "
                "would all get the same result, and a failed check would never move the group. "
                "Check 127.0.0.1 instead, or add the option on=owner",
                address);
    }
    return {};
}

// Returns a warning if the exit code of this shell command does not depend on the service.
std::string constant_shell_warning(std::string_view script) {
    for (const std::string_view end :
         {"|| true", "|| /bin/true", "|| :", "|| exit 0", "; true", "; exit 0", "| wc -l"})
        // An earlier exit may fail, as in "[ -f down ] && exit 1 || exit 0".
        if (script.ends_with(end) &&
            !script.substr(0, script.size() - end.size()).contains("exit") &&
            !script.contains("set -e"))
            return fmt::format(
                "health: a command that ends with '{0}' can never fail; remove '{0}'", end);
    const bool greps_ps = (script.starts_with("ps ") || script.contains("/ps ")) &&
                          std::ranges::count(script, '|') == 1 && script.contains("grep ");
    const bool lists_arguments =
        script.contains("aux") || script.contains(" ax") || script.contains(" -ef");
    if (greps_ps && lists_arguments && !script.contains('['))
        return "health: this check can never fail, because grep finds its own command line in the "
               "output of ps. Use a 'process NAME' check instead";
    return {};
}

// Empty: the program's exit code can vary.
std::string constant_program_warning(const HealthCheck& check) {
    if (!check.runs_program()) return {};
    const CommandWords command = split_command(check.target);
    const auto is_called = [](std::string_view word, std::string_view name) {
        return word.substr(word.rfind('/') + 1) == name;
    };
    const bool is_nagios = check.kind == CheckKind::kNagios;
    if (command.words.size() == 3 && command.program().ends_with("sh") && command.words[1] == "-c")
        return constant_shell_warning(command.words[2]);
    if (!command.needs_shell()) {
        const bool is_false = is_called(command.program(), "false");
        if (!is_false && !is_called(command.program(), "true")) return {};
        return fmt::format(
            "health: a check that runs {} can never {}. Use a program that really tests the "
            "service",
            command.program(), is_false && !is_nagios ? "pass" : "fail");
    }
    return constant_shell_warning(check.target);
}

std::string misused_program_warning(const HealthCheck& check) {
    if (!check.runs_program()) return {};
    const CommandWords command = split_command(check.target);
    const std::string program = command.program();
    const std::string name = program.substr(program.rfind('/') + 1);
    const auto is_one_of = [&](std::initializer_list<std::string_view> names) {
        return std::ranges::contains(names, name);
    };
    if (check.kind == CheckKind::kNagios &&
        is_one_of({"pgrep", "pidof", "killall", "grep", "test"}))
        return fmt::format(
            "health: this check can never fail. {} reports a failure with exit code 1, but a "
            "'nagios' check treats that code as only a warning. Write 'script' instead of 'nagios'",
            name);
    if (check.user.empty() &&
        is_one_of({"ping", "ping6", "fping", "arping", "check_icmp", "sudo", "su"}))
        return fmt::format(
            "health: {} needs extra privileges, but a check can gain privileges only if it has a "
            "user= option. Add user=root or user=hacluster",
            name);
    if (check.user.empty() && name == "killall")
        return "health: killall cannot signal the processes of other users, because this check "
               "does not run as root. Use a 'process NAME' check instead";
    for (const std::string& word : command.words)
        for (const std::string_view option : {"interval=", "fall=", "rise=", "user=", "on=owner"})
            if (word.starts_with(option))
                return fmt::format(
                    "health: '{}' is passed to the program as an argument. If you meant it as an "
                    "option of the health check, move it before the word '{}'",
                    option, check.kind == CheckKind::kNagios ? "nagios" : "script");
    return {};
}

std::string idle_word_warning(const HealthCheck& check) {
    if (check.word.empty() || check.asks_http()) return {};
    HealthCheck better = check;
    if (check.kind == CheckKind::kTcp) {
        better.kind = CheckKind::kHttp;
        better.target = fmt::format("http://{}/", check.target);
    } else {
        better.word.clear();
    }
    return fmt::format(
        "health: the option word= works only for http and https checks, so this check passes even "
        "if the expected text is missing. Use this line instead: {}",
        suggested_line(better));
}

void check_groups_exist(const Settings& settings, const HealthCheck& check,
                        Diagnostics& diagnostics) {
    std::vector<std::string_view> known;
    for (const Group& group : settings.groups) {
        known.emplace_back(group.name);
        if (!group.label.empty()) known.emplace_back(group.label);
    }
    for (const std::string& name : check.groups)
        if (!std::ranges::contains(known, name))
            diagnostics.error(check.position,
                              fmt::format("health: haresources has no group '{}'{}",
                                          printable(name), did_you_mean(name, known)));
    if (const std::size_t groups = settings.groups_of(check).size(); check.on_owner && groups > 1)
        diagnostics.error(
            check.position,
            fmt::format("health: a check with on=owner must apply to a single group, but this "
                        "check applies to {} groups. Write a separate line for each group",
                        groups));
}

void check_managed_service(const Settings& settings, const HealthCheck& check,
                           Diagnostics& diagnostics) {
    if (const Group* const group = asked_resource(settings, check).group)
        return diagnostics.warning(
            check.position,
            fmt::format("health: every node runs this check, but {} is listed in haresources and "
                        "runs on only one node. The check will therefore fail on all other nodes. "
                        "Use this line instead: {}",
                        printable(managed_resource_of(settings, check)),
                        line_on_owner(check, *group)));
    // The files do not say on which port a service listens, so this is no more than a note.
    const auto server = server_of(check);
    if (check.on_owner || check.kind == CheckKind::kService || !server || !server->is_loopback() ||
        asks_service_on_all_hosts(settings, check))
        return;
    for (const Group& group : settings.groups)
        if (const Resource* const resource = moving_server(settings, group, check))
            return diagnostics.note(
                check.position,
                fmt::format(
                    "health: every node runs this check, but {} is listed in haresources and runs "
                    "on only one node. If the check tests that service, it will fail on the "
                    "standby nodes. In that case, use this line instead: {}",
                    printable(name_of_server(*resource)), line_on_owner(check, group)));
}

}  // namespace

void check_health_lines(const Settings& settings, Diagnostics& diagnostics) {
    for (const HealthCheck& check : settings.health) {
        check_groups_exist(settings, check, diagnostics);
        check_managed_service(settings, check, diagnostics);
        for (const std::string& warning :
             {virtual_address_warning(settings, check), program_address_warning(settings, check),
              constant_program_warning(check), misused_program_warning(check),
              idle_word_warning(check)})
            if (!warning.empty()) diagnostics.warning(check.position, warning);
    }
}

std::string managed_resource_of(const Settings& settings, const HealthCheck& check) {
    const Resource* const resource = asked_resource(settings, check).resource;
    return resource == nullptr ? std::string() : name_of_server(*resource);
}

}  // namespace hb::config
