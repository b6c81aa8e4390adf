#include "tests/sim/checkers/verdict_trial.hpp"

#include <algorithm>

#include "common/status/verdict.hpp"
#include "tests/sim/membership_process.hpp"

namespace hb::sim {

namespace {

constexpr const char* kVerdictProperty = "all well is true";

enum class Lasting : std::uint8_t {
    kOff,
    kStopped,
    kStandby,
    kMaintenance,
    kNoCarrier,
    kIll,
    kNoPing,
    kStartFails,
    kStopFails,
    kCallHangs,
    kCopyStays,
    kRemovedStays,
    kWitnessFails
};
constexpr std::size_t kLastingKinds = static_cast<std::size_t>(Lasting::kWitnessFails) + 1;

}  // namespace

void VerdictTrial::run() {
    const ClusterConfig& c = cluster_.config();
    if (c.service.proxy) return;  // docs/reference/promises.md: such a host blocks takeovers
    if (c.drop_resource.g8_told) return;  // docs/guide/networks.md: so may a peer of 0.5.0
    const WorldTime begun = world_.now();
    const Duration settled =
        c.deadtime * 5 + (c.longest_start() + c.longest_stop()) * 2 + c.handover + kStepTime;
    for (std::uint64_t faults = world_.prng().below(3); faults > 0; faults--) {
        add_lasting_fault();
        wait(settled);
    }
    forget_hidden_faults(begun);
    if (world_.stopped() || world_.now() - cluster_.last_disturbance() < c.deadtime * 3) return;
    const Node* const node = says_all_well();
    if (node == nullptr) return;
    const std::string claim = node->name() + " says that all is well";
    world_.say("world", "{}", claim);
    if (const auto wrong = unserved())
        return cluster_.violated(kVerdictProperty, claim + ", but " + *wrong);
    deal_a_blow(claim);
}

void VerdictTrial::add_lasting_fault() {
    const ClusterConfig& c = cluster_.config();
    Node& node = any_node();
    const auto kind = static_cast<Lasting>(world_.prng().index(kLastingKinds));
    if (!node.all_work()) return;
    switch (kind) {
        case Lasting::kOff:
            return node.power_off();
        case Lasting::kStopped:
            // docs/reference/promises.md: a service that does not stop with its suite may run
            // twice.
            if (c.always_one_owner && node.kernel().any_fault()) return;
            return node.stop_suite();
        case Lasting::kStandby:
            return cluster_.wish(node.id(), ipc::RequestKind::kStandby, ipc::Scope::kAll, {}, true);
        case Lasting::kMaintenance:
            return cluster_.wish(node.id(), ipc::RequestKind::kMaintenanceOn);
        case Lasting::kNoCarrier:
            return cluster_.set_service_cable(node.id(), false, false, true);
        case Lasting::kIll:
            if (c.health) cluster_.set_ill(node.id(), true);
            return;
        case Lasting::kNoPing:
            for (std::uint32_t host = 0; c.ping_nodes && host < c.ping_hosts; host++)
                cluster_.set_ping_host(node.id(), host, false);
            return;
        case Lasting::kStartFails:
        case Lasting::kStopFails:
            return break_agents(node, kind == Lasting::kStartFails);
        case Lasting::kCallHangs:
            return hang_agents(node);
        case Lasting::kCopyStays:
            return start_stubborn_copy(node);
        case Lasting::kRemovedStays:
            return remove_stubborn_group(node);
        case Lasting::kWitnessFails:
            if (cluster_.witness() == nullptr) return;
            if (world_.prng().below(2) == 0) return cluster_.witness()->fill_disk(true);
            return cluster_.witness()->power_off();
    }
}

// An admin's request then shows the fault to the suite.
void VerdictTrial::break_agents(Node& node, bool at_start) {
    const std::size_t group = any_group();
    AgentFaults& faults = node.kernel().faults(group);
    (at_start ? faults.start_fails : faults.stop_fails) = true;
    const GroupName& name = cluster_.config().groups[group].name;
    const bool is_here = node.kernel().holds(group);
    if (at_start && is_here) {
        node.kernel().dies(group, 0);
        return cluster_.disturbed();
    }
    cluster_.wish(node.id(), is_here ? ipc::RequestKind::kStandby : ipc::RequestKind::kTakeover,
                  ipc::Scope::kGroup, name);
}

void VerdictTrial::hang_agents(Node& node) {
    const std::size_t group = any_group();
    node.kernel().faults(group).hangs = true;
    cluster_.wish(
        node.id(),
        node.kernel().holds(group) ? ipc::RequestKind::kStandby : ipc::RequestKind::kTakeover,
        ipc::Scope::kGroup, cluster_.config().groups[group].name);
}

void VerdictTrial::start_stubborn_copy(Node& node) {
    const std::size_t group = any_group();
    const ClusterConfig& c = cluster_.config();
    if (!c.agents.copies_are_watched || c.agents.have_no_status || node.kernel().holds(group))
        return;
    node.kernel().faults(group).stop_fails = true;
    node.kernel().start_copy(group, c.groups[group].resources - 1);
    cluster_.disturbed();
    wait(c.agents.monitor * 6);  // docs/reference/resources.md: a script is asked that seldom
}

void VerdictTrial::remove_stubborn_group(Node& node) {
    const std::size_t group = any_group();
    if (!node.kernel().holds(group) || !is_configured(group)) return;
    node.kernel().faults(group).stop_fails = true;
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        Node& each = cluster_.node(r);
        each.write_groups({cluster_.config().groups[group].name});
        each.reload();
    }
}

bool VerdictTrial::is_configured(std::size_t group) {
    for (std::size_t r = 0; r < cluster_.size(); r++)
        if (!cluster_.node(r).timings().without.contains(cluster_.config().groups[group].name))
            return true;
    return false;
}

void VerdictTrial::forget_hidden_faults(WorldTime since) {
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        SimKernel& kernel = cluster_.node(r).kernel();
        for (std::size_t g = 0; g < cluster_.config().groups.size(); g++) {
            if (kernel.last_bad_call(g) >= since && kernel.has_failed_since_boot(g)) continue;
            if (kernel.faulty(g)) cluster_.note_excuse(Excuse::kHiddenFault);
            kernel.faults(g) = {};
        }
    }
}

Node* VerdictTrial::says_all_well() {
    const std::set<std::string>& dropped = cluster_.config().drop_world.findings;
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        Node& node = cluster_.node(r);
        if (!node.all_work()) continue;
        // Any finding, also a step of a change, replaces "All well".
        const auto is_dropped = [&](const Problem& finding) {
            return dropped.contains(finding.id);
        };
        if (std::ranges::all_of(all_findings(node.membership()->status()), is_dropped))
            return &node;
    }
    return nullptr;
}

std::optional<std::string> VerdictTrial::unserved() {
    const std::vector<GroupSpec>& groups = cluster_.config().groups;
    for (std::size_t g = 0; g < groups.size(); g++) {
        const std::string holders = cluster_.holders(g);
        std::size_t holding = 0;
        bool is_served = false;
        for (std::size_t r = 0; r < cluster_.size(); r++) {
            Node& node = cluster_.node(r);
            if (!node.powered() || !(node.kernel().holds(g) || node.kernel().has_copy(g))) continue;
            holding++;
            is_served = node.kernel().all_up(g) && !node.is_ill() &&
                        (node.carrier() || !(groups[g].has_address || groups[g].is_routed));
        }
        if (!is_configured(g)) {
            if (holding > 0) return groups[g].name + " was removed, and still runs";
        } else if (holding != 1 || !is_served) {
            return fmt::format("{} is not served by one node (it is on {{{}}})", groups[g].name,
                               holders);
        }
    }
    return std::nullopt;
}

void VerdictTrial::deal_a_blow(const std::string& claim) {
    const ClusterConfig& c = cluster_.config();
    Node& node = any_node();
    const std::size_t group = any_group();
    const std::uint64_t kind = world_.prng().below(4);
    std::string blow = node.name() + " lost its power";
    if (kind == 0) {
        blow = "the heartbeats of " + node.name() + " were cut";
        for (std::size_t r = 0; r < cluster_.size(); r++)
            if (node_id(r) != node.id()) cluster_.network().cut_both(node.id(), node_id(r));
    } else if (kind == 1 && c.owner_check && node.kernel().all_up(0)) {
        blow = "a service hung on " + node.name();
        node.kernel().hang_service(0);
    } else if (kind == 1 && node.kernel().all_up(group)) {
        blow = "a resource died on " + node.name();
        node.kernel().dies(group, c.groups[group].resources - 1);
    } else {
        node.power_off();
    }
    cluster_.disturbed();
    world_.say("world", "{}", blow);
    // After a cut the groups may be safe and yet run nowhere, because the gate is closed.
    wait(c.deadtime * 4 + c.longest_start() + c.longest_stop() + c.handover);
    const auto wrong = [&]() -> std::optional<std::string> {
        if (kind != 0) return unserved();
        for (std::size_t g = 0; g < c.groups.size(); g++)
            if (cluster_.holders(g).size() > 1) return c.groups[g].name + " runs twice";
        return std::nullopt;
    };
    const WorldTime limit = world_.now() + c.deadtime * 30 + c.agents.monitor * 2;
    while (!world_.stopped() && wrong() && world_.now() < limit)
        wait(c.deadtime);
    if (const auto still = world_.stopped() ? std::nullopt : wrong())
        cluster_.violated(kVerdictProperty,
                          fmt::format("{}; then {}, and {}", claim, blow, *still));
}

}  // namespace hb::sim
