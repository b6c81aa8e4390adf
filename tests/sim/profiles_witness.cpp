// The profiles for a pair with a witness.
#include "tests/sim/profiles.hpp"
#include "tests/sim/scripts.hpp"

namespace hb::sim::profiles {

using F = FaultKind;

// Half of the groups have no address: only the vote keeps them from running twice.
Profile witness() {
    Profile p = base(2, 2, {{F::kWitnessOff, 6},   {F::kWitnessCut, 6},     {F::kWitnessFrozen, 3},
                            {F::kWitnessDisk, 3},  {F::kWitnessLine, 2},    {F::kMaintenance, 2},
                            {F::kUpgrade, 1},      {F::kStandby, 2},        {F::kCutPair, 8},
                            {F::kCutOneWay, 4},    {F::kCutNode, 4},        {F::kPowerOff, 4},
                            {F::kLoseDisk, 1},     {F::kOldFiles, 1},       {F::kOldState, 1},
                            {F::kOldNode, 1},      {F::kOldWitness, 2},     {F::kStopStart, 2},
                            {F::kKillComm, 1},     {F::kKillMembership, 1}, {F::kKillResource, 1},
                            {F::kFreezeMachine, 2}});
    p.adjust = [](ClusterConfig& c) {
        c.witness = true;
        c.keepalive = c.deadtime / 6;
        for (std::size_t g = 0; g < c.groups.size(); g++)
            c.groups[g].has_address = g % 2 == 1;
    };
    p.max_groups = 2;
    return p;
}

namespace {
Profile scripted_with_witness(void (*script)(Cluster&, Faults&)) {
    Profile p = scripted(script);
    p.adjust = [](ClusterConfig& c) {
        c.witness = true;
        c.keepalive = c.deadtime / 6;
        c.groups.front().has_address = false;
        c.groups.front().preferred = node_id(0);
    };
    return p;
}
}  // namespace

// Stops that take as long as `handover` allows.
Profile witness_and_slow_stops() {
    Profile p = witness();
    p.adjust = [before = p.adjust](ClusterConfig& c) {
        before(c);
        c.handover = c.deadtime * 2;
        c.agents.stop = {c.handover * 9 / 10, c.handover, 0ns, 0};
        c.agents.timeout = c.deadtime * 6;
        for (GroupSpec& g : c.groups)
            g.resources = 1;
    };
    return p;
}

// Only the witness keeps the group from running twice.
Profile verdicts_with_witness() {
    Profile p = verdicts();
    p.ping_nodes = false;
    p.adjust = [](ClusterConfig& c) {
        c.witness = true;
        c.keepalive = c.deadtime / 8;
        c.groups.front().has_address = false;
    };
    return p;
}

Profile reboots_while_witness_is_aside() {
    return scripted_with_witness(scripts::reboots_while_witness_is_aside);
}

Profile owner_is_slow_to_part() {
    return scripted_with_witness(scripts::owner_is_slow_to_part);
}

Profile voted_node_is_cut_off() {
    return scripted_with_witness(scripts::voted_node_is_cut_off);
}

Profile starts_as_the_nodes_part() {
    return scripted_with_witness(scripts::starts_as_the_nodes_part);
}

Profile group_is_back_before_the_word() {
    Profile p = scripted_with_witness(scripts::group_is_back_before_the_word);
    p.failback = true;
    return p;
}

namespace {
Profile always_safe_with_witness(void (*script)(Cluster&, Faults&), int keepalives) {
    Profile p = scripted_with_witness(script);
    p.adjust = [with_witness = p.adjust, keepalives](ClusterConfig& c) {
        with_witness(c);
        c.keepalive = c.deadtime / keepalives;
        c.always_one_owner = true;
    };
    return p;
}

void outlast_the_deadline(ClusterConfig& c) {
    c.agents.stop = {c.deadtime * 2, c.deadtime * 3, 0ns, 0};
    c.agents.timeout = c.deadtime * 6;
    c.groups.front().resources = 2;
}
}  // namespace

Profile cables_fail_again_and_again() {
    return always_safe_with_witness(scripts::cables_fail_again_and_again, 6);
}

Profile cut_is_followed_by_a_fault() {
    return always_safe_with_witness(scripts::cut_is_followed_by_a_fault, 10);
}

Profile vote_is_not_used() {
    return always_safe_with_witness(scripts::vote_is_not_used, 10);
}

Profile restored_node_boots_behind_a_cut() {
    return always_safe_with_witness(scripts::restored_node_boots_behind_a_cut, 10);
}

Profile witness_restarts_behind_a_cut() {
    return scripted_with_witness(scripts::witness_restarts_behind_a_cut);
}

Profile new_witness_hears_the_loser() {
    return scripted_with_witness(scripts::new_witness_hears_the_loser);
}

Profile owner_is_cut_off() {
    return scripted_with_witness(scripts::owner_is_cut_off);
}

Profile owner_needs_the_handover() {
    Profile p = owner_is_cut_off();
    p.adjust = witness_and_slow_stops().adjust;
    return p;
}

Profile service_outlasts_the_deadline() {
    Profile p = owner_is_cut_off();
    p.adjust = [with_witness = p.adjust](ClusterConfig& c) {
        with_witness(c);
        outlast_the_deadline(c);
        c.groups.front().has_address = true;
        if (c.links == 1) c.handover = c.deadtime;
    };
    return p;
}

Profile slow_stop_was_seen() {
    Profile p = scripted_with_witness(scripts::slow_stop_was_seen);
    p.adjust = [with_witness = p.adjust](ClusterConfig& c) {
        with_witness(c);
        outlast_the_deadline(c);
    };
    return p;
}

// With quorum, with ping nodes, or with a witness.
Profile slow_services() {
    Profile p = base(2, 3,
                     {{F::kAllCables, 8},
                      {F::kSplitAndCable, 4},
                      {F::kCutNode, 3},
                      {F::kWitnessCut, 3},
                      {F::kMove, 3},
                      {F::kDies, 2},
                      {F::kStopFails, 1},
                      {F::kReloadGroups, 2},
                      {F::kMaintenance, 1},
                      {F::kKillResource, 2},
                      {F::kFreezeMachine, 1}});
    p.quorum = true;
    p.ping_nodes.reset();
    p.adjust = [](ClusterConfig& c) {
        c.witness = c.nodes == 2 && !c.ping_nodes;
        c.keepalive = c.deadtime / 6;
        c.watchdog.reset();
        outlast_the_deadline(c);
        if (c.links == 1) c.handover = c.deadtime;
    };
    return p;
}

Profile preferred_node_returns() {
    Profile p = scripted_with_witness(scripts::preferred_node_returns);
    p.failback = true;
    return p;
}

Profile witness_is_far_away() {
    return scripted_with_witness(scripts::witness_is_far_away);
}

Profile witness_is_heard_by_one() {
    return scripted_with_witness(scripts::witness_is_heard_by_one);
}

Profile one_group_of_two_has_an_address() {
    Profile p = scripted(scripts::heartbeats_are_cut);
    p.adjust = [](ClusterConfig& c) {
        c.groups.resize(1);
        c.groups.front().has_address = true;
        GroupSpec service = c.groups.front();
        service.name = "service";
        service.has_address = false;
        c.groups.push_back(std::move(service));
        c.always_one_owner = true;
    };
    return p;
}

Profile vote_is_written_late() {
    return scripted_with_witness(scripts::vote_is_written_late);
}

Profile owner_dies_in_a_flood() {
    return scripted_with_witness(scripts::owner_dies_in_a_flood);
}

}  // namespace hb::sim::profiles
