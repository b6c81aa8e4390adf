#include "common/config/checks/assess.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <set>

#include "common/config/agents/routing.hpp"
#include "common/config/checks/boot_links.hpp"
#include "common/config/checks/check_addresses.hpp"
#include "common/config/checks/check_system.hpp"
#include "common/config/checks/check_traps.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/groups_file.hpp"
#include "common/config/host/mount_units.hpp"
#include "common/config/lexer.hpp"
#include "common/config/regroup.hpp"
#include "common/config/reload_plan.hpp"
#include "common/config/resolved.hpp"
#include "common/config/web_servers.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::config {
namespace {

struct Subject {
    const Inquiry& inquiry;
    const Loaded& fresh;
    Settings before;  // with the groups that this host runs, or has run last
    HostFacts host;
};

std::set<IpAddress> floating_addresses(const Settings& settings) {
    std::set<IpAddress> all;
    for (const AddressSpec& spec : group_addresses(settings))
        all.insert(spec.address);
    return all;
}

struct BadAddress {
    Resource resource;
    AddressProblem problem;
};

std::vector<BadAddress> bad_new_addresses(const Subject& subject) {
    const Settings& fresh = subject.fresh.settings;
    const std::set<IpAddress> known = floating_addresses(subject.before);
    std::set<IpAddress> floating = floating_addresses(fresh);
    floating.insert(known.begin(), known.end());
    std::vector<BadAddress> all;
    for (const Group& group : fresh.groups)
        for (const Resource& resource : group.resources)
            if (const auto spec = address_of(resource); spec && !known.contains(spec->address))
                for (AddressProblem& problem : address_problems(*spec, subject.host, floating))
                    all.push_back({resource, std::move(problem)});
    return all;
}

// ---- the checks

void assess_programs(const Subject& subject, Diagnostics& to) {
    const AgentDirectories directories = agent_directories(subject.inquiry.config_dir);
    if (!subject.inquiry.texts.is_checkout)
        return check_system(subject.fresh.settings, directories, to);
    to.note({"ha.cf", 0, 0},
            "this machine is no node, so the users, programs, units and devices that the files "
            "name are not checked");
    for (const Group& group : subject.fresh.settings.groups)
        for (const Resource& resource : group.resources)
            if (const BuiltInAgent* const own = find_built_in(resource.type);
                own != nullptr && !own->gives_way)
                if (const Result<FoundAgent> found = find_agent(resource, directories); !found)
                    to.error(resource.position, found.error().text);
}

// A node that has no link now must still be able to change something else.
void assess_links(const Subject& subject, Diagnostics& to) {
    Diagnostics now;
    if (subject.inquiry.running != nullptr) check_any_medium(subject.before, now);
    if (!now.has_errors()) check_any_medium(subject.fresh.settings, to);
}

void assess_addresses(const Subject& subject, Diagnostics& to) {
    for (const BadAddress& bad : bad_new_addresses(subject))
        if (bad.problem.kind != AddressProblem::Kind::kDoubtful)
            to.error(bad.resource.position, bad.problem.text);
}

// `hactl apply` takes these only with --force. Before the first start, the software that the suite
// replaces may still have the address.
void assess_doubts(const Subject& subject, Diagnostics& to) {
    if (subject.before.groups.empty()) return;
    for (const BadAddress& bad : bad_new_addresses(subject))
        if (bad.problem.kind == AddressProblem::Kind::kDoubtful)
            to.error(bad.resource.position, bad.problem.text);
}

// A new group can wait for its interface, but one that runs would lose its address.
void assess_interfaces(const Subject& subject, Diagnostics& to) {
    for (const Group& group : subject.fresh.settings.groups) {
        if (under_other_name(group, subject.fresh.settings, subject.before) == nullptr) continue;
        for (const Resource& resource : group.resources)
            if (const auto spec = address_of(resource);
                spec && !spec->interface.empty() && interface_for(*spec, subject.host) == nullptr)
                to.error(resource.position,
                         fmt::format(
                             "this host has no interface {}, which a new address in group {} needs",
                             spec->interface, group.label));
    }
}

void assess_data(const Subject& subject, Diagnostics& to) {
    if (const Loaded* const running = subject.inquiry.running)
        check_data_changes(*running, subject.fresh, to);
    else if (subject.fresh.ok())
        check_instances(subject.before, subject.fresh.settings, to);
}

void assess_traps(const Subject& subject, Diagnostics& to) {
    if (!subject.fresh.ok()) return;
    const Settings& fresh = subject.fresh.settings;
    check_other_software(fresh, read_host_texts(), to);
    check_outsiders(fresh, subject.before, subject.fresh.places, subject.host, to);
    check_unfenced_disks(fresh, to);
    check_fence_traps(fresh, subject.before, to);
    for (const BootStart& start : boot_starts(fresh, agent_directories(subject.inquiry.config_dir)))
        to.warning(start.at, start.warning);
}

void assess_failback(const Subject& subject, Diagnostics& to) {
    const Settings& fresh = subject.fresh.settings;
    if (subject.inquiry.texts.lacks_haresources) return;
    for (const std::string& word : fresh.failing_back)
        if (std::ranges::none_of(fresh.groups, std::bind_front(is_named_by, word)))
            to.error(subject.fresh.places.directives.at("auto_failback"),
                     fmt::format("auto_failback: haresources has no group '{}'", printable(word)));
}

void assess_order(const Subject& subject, Diagnostics& to) {
    check_start_order(subject.fresh.settings, subject.before, to);
}

// A start finds this out by opening the device, and has an exit code of its own for it.
void assess_watchdog(const Subject& subject, Diagnostics& to) {
    const std::string& device = subject.fresh.settings.watchdog;
    if (device.empty() || (subject.inquiry.running != nullptr && device == subject.before.watchdog))
        return;
    check_watchdog_device(device, subject.fresh.places.directives.at("watchdog"), to);
}

// An optional route that has never worked must not block another change.
void assess_routes(const Subject& subject, Diagnostics& to) {
    const AgentDirectories directories = agent_directories(subject.inquiry.config_dir);
    for (const Group& group : subject.fresh.settings.groups)
        for (const Resource& resource : group.resources) {
            const ResourceRole role = role_of(resource);
            if (role != ResourceRole::kRoute && role != ResourceRole::kRule) continue;
            const std::string mistake = misspelt_keyword(value_of(
                agent_of(resource).parameters, role == ResourceRole::kRoute ? "route" : "rule"));
            if (mistake.empty() || find_script(resource.type, directories)) continue;
            const auto has_it = [&](const Group& old) {
                return std::ranges::contains(old.resources, resource.word, &Resource::word);
            };
            if (std::ranges::any_of(subject.before.groups, has_it))
                to.warning(resource.position, mistake);
            else
                to.error(resource.position, mistake);
        }
}

void assess_by_probe(const Subject& subject, Diagnostics& to) {
    if (subject.inquiry.probe) subject.inquiry.probe(subject.fresh, to);
}

// What an error of a check counts for.
enum class Weight : std::uint8_t { kSkipped, kWarns, kRefuses };

struct CheckRow {
    void (*check)(const Subject&, Diagnostics&);
    std::array<Weight, 4> by_purpose;  // start, change, check, check for another node
};

constexpr auto kCheckTable = [] {
    using enum Weight;
    return std::to_array<CheckRow>({
        {assess_programs, {kRefuses, kRefuses, kRefuses, kRefuses}},
        {assess_links, {kWarns, kRefuses, kRefuses, kSkipped}},
        {assess_addresses, {kWarns, kRefuses, kRefuses, kSkipped}},
        {assess_doubts, {kSkipped, kWarns, kWarns, kSkipped}},
        {assess_interfaces, {kWarns, kRefuses, kRefuses, kSkipped}},
        {assess_data, {kWarns, kRefuses, kRefuses, kSkipped}},
        {assess_traps, {kWarns, kRefuses, kRefuses, kSkipped}},
        {assess_order, {kSkipped, kWarns, kWarns, kSkipped}},
        {assess_failback, {kWarns, kRefuses, kRefuses, kRefuses}},
        {assess_watchdog, {kSkipped, kRefuses, kRefuses, kSkipped}},
        {assess_routes, {kWarns, kRefuses, kRefuses, kWarns}},
        {assess_by_probe, {kRefuses, kRefuses, kRefuses, kRefuses}},
    });
}();

// The nodes know a group by its first resource, so the group cannot stay without it.
void leave_out_own_addresses(const std::vector<BadAddress>& all, Settings& settings,
                             Diagnostics& to) {
    for (const BadAddress& bad : all) {
        if (bad.problem.kind != AddressProblem::Kind::kReachesHost) continue;
        const bool was_first =
            std::erase_if(settings.groups, [&](const Group& group) {
                return !group.resources.empty() && group.resources.front() == bad.resource;
            }) > 0;
        for (Group& group : settings.groups)
            std::erase(group.resources, bad.resource);
        to.warning(bad.resource.position,
                   fmt::format("ha-suite ignores this {}, so that the host stays reachable",
                               was_first ? "line" : "address"));
    }
}

}  // namespace

// If that is not known, nothing counts as new. An address of a group that was taken for the host's
// own would never be removed.
Settings settings_before(const Inquiry& inquiry, const Settings& fresh) {
    if (inquiry.running != nullptr) return inquiry.running->settings;
    Settings before = fresh;
    if (inquiry.run_dir.empty() || fresh.nodes.empty()) return before;
    if (const auto text = runtime::read_state_file(state_path(inquiry.run_dir, StateFile::kGroups)))
        before.groups =
            *text ? parse_groups(**text, fresh.nodes).value_or(fresh.groups) : std::vector<Group>();
    read_mount_units(before, agent_directories(inquiry.config_dir));
    return before;
}

Assessment assess(const Inquiry& inquiry) {
    Assessment result{load_directory(inquiry.config_dir, inquiry.node, inquiry.texts), {}};
    Loaded& loaded = result.loaded;
    const Subject subject{
        inquiry,
        loaded,
        settings_before(inquiry, loaded.settings),
        {loaded.own_node, read_local_interfaces().value_or(std::vector<LocalInterface>())}};
    // The checks also see files with errors, so that one run names all that is wrong.
    Diagnostics all;
    for (const CheckRow& row : kCheckTable) {
        const Weight weight = row.by_purpose.at(static_cast<std::size_t>(inquiry.purpose));
        Diagnostics warned;
        if (weight != Weight::kSkipped)
            row.check(subject, weight == Weight::kRefuses ? all : warned);
        for (Diagnostic& finding : warned.sorted())
            all.warning(finding.at, std::move(finding.text));
    }
    if (inquiry.purpose == Purpose::kStart)
        leave_out_own_addresses(bad_new_addresses(subject), loaded.settings, all);
    std::ranges::move(all.sorted(), std::back_inserter(loaded.diagnostics));
    if (inquiry.running != nullptr && loaded.ok())
        result.changes = plan_reload(*inquiry.running, loaded);
    return result;
}

}  // namespace hb::config
