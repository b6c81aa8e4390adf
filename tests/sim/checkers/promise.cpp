#include "tests/sim/checkers/promise.hpp"

#include <algorithm>

#include "common/model/group_change.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

std::optional<Excuse> why_not_promised(const PromiseFacts& f) {
    if (f.always || f.fencing || f.same_view || f.remembered || f.heartbeat_heard) return {};
    if (f.either_stood_still) return Excuse::kPausedNode;
    const bool speaks =
        (f.arp_reaches || f.ip_reaches) && (f.holder_kernel_speaks || f.holder_claim_speaks);
    const bool answers = f.has_address && f.service_whole && speaks;
    if (answers) return {};
    if (f.may_keep) return Excuse::kKeptInMaintenance;
    // It notices by itself that it must let go (L2, L3), before others may start.
    if (!f.quorum && !(f.ping_nodes && f.has_address && !f.holder_in_touch))
        return Excuse::kNoArbiter;
    return excuse_if(!f.holder_can_let_go || !f.stops_in_time, Excuse::kSlowRelease);
}

bool address_promised(PromiseFacts f) {
    f.stops_in_time = f.removes_address;
    return !why_not_promised(f);
}

namespace {

// A machine that stood still may have lost what it holds; it has one loop, one keepalive and one
// stop to notice.
bool stood_still(Cluster& cluster, Node& node) {
    if (node.freeze_state() != Freeze::kNone) return true;
    const ClusterConfig& config = cluster.config();
    const Duration bound = config.deadtime + config.longest_start() + config.longest_stop();
    return cluster.world().now() - node.thawed_at() < bound;
}

bool has_forgotten_votes(Cluster& cluster, const Node& starter, const Node& holder) {
    return cluster.witness() != nullptr && std::min(starter.witness_word(), holder.witness_word()) <
                                               cluster.witness()->promised_from();
}

// Both count the witness, or the starter has its vote: then the holder has let go. Else they have
// set it aside together, and are two nodes like any other two.
bool witness_counts(Cluster& cluster, const Node& starter, const Node& holder) {
    // With no word, and no line in ha.cf that its daemons have heard of.
    const auto knows_of_none = [&](const Node& node) {
        const WorldTime told = node.witness_line_since() + cluster.config().channel.longest() * 4;
        return node.witness_word().number == 0 &&
               (!node.timings().witness_line || cluster.world().now() < told);
    };
    if (knows_of_none(starter) || knows_of_none(holder)) return false;
    const WitnessWord word = starter.witness_word();
    if (has_forgotten_votes(cluster, starter, holder)) return false;
    // A holder whose admin has removed the witness never follows into the round of a claim (Q14).
    if (word.step() == WitnessWord::Step::kWithout && !holder.timings().witness_line &&
        holder.witness_word().step() == WitnessWord::Step::kWithout)
        return false;
    return word.step() != WitnessWord::Step::kWithout || holder.witness_word() < word ||
           starter.has_vote();
}

// What repaired itself since is not tried again by itself.
bool stop_failed(Node& node, const GroupName& group) {
    return node.resource() != nullptr && node.resource()->state(group) == GroupState::kFailed;
}

// Of so many frames some reached its hb-resource, whoever was killed meanwhile; not counted are
// those that may be on their way, and those that may be a deadtime old by the starter's clock.
bool hears_heartbeat(Cluster& cluster, Node& starter, NodeId holder) {
    const ClusterConfig& config = cluster.config();
    const WorldTime now = cluster.world().now();
    return std::ranges::count_if(starter.old_heartbeats_of(holder), [&](WorldTime when) {
               return when > now - config.deadtime * 9 / 10 &&
                      when < now - config.channel.longest() * 4;
           }) >= 2;
}

}  // namespace

PromiseFacts promise_facts(Cluster& cluster, NodeId starter, NodeId holder, std::size_t group) {
    const ClusterConfig& config = cluster.config();
    Node& i = cluster.node(starter);
    Node& j = cluster.node(holder);
    const WorldTime now = cluster.world().now();
    const Duration window = config.window() * 3 / 2;
    const Duration d = config.deadtime;
    const auto since = [&](WorldTime when, Duration length) { return now - when >= length; };

    PromiseFacts f;
    // G17: without a watchdog, a shared disk waits for a proof, whatever has happened. Where the
    // storage refuses the holder (G19), the rest of the group has the promises of any other.
    const GroupSpec& spec = config.groups.at(group);
    const bool mounts = spec.disk && (spec.disk != spec.resources - 1 ||
                                      !i.timings().without.contains(removed_part(spec.name)));
    f.always =
        config.always_one_owner || (mounts && !(config.watchdog && config.watchdog_evidence) &&
                                    !cluster.storage().refuses(holder, group));
    f.in_maintenance = j.in_maintenance(config.groups.at(group).name);
    // G13: in a pair, only a shared disk waits for the watchdog whatever has become of the witness.
    const bool needs_watchdog =
        config.quorum || (config.groups.at(group).disk && !has_forgotten_votes(cluster, i, j));
    f.fencing = config.fencing || (config.watchdog && config.watchdog_evidence && needs_watchdog &&
                                   !f.in_maintenance);
    f.quorum = config.quorum || (config.witness && witness_counts(cluster, i, j));
    f.ping_nodes = config.ping_nodes && i.pings_known() && j.pings_known();
    f.has_address = config.groups.at(group).has_address;
    const Duration least = config.least_deadtime();
    const Duration budget = least / 4 - least / 50 + config.handover;
    const AgentFaults& faults = j.kernel().faults(group);
    // A start is ended (L10), and the answers of that call and of the stops take their time.
    const Duration start = std::min(config.longest_start(), config.channel.longest() * 5);
    f.stops_in_time = start + config.longest_stop() + config.channel.longest() * 4 <= budget &&
                      !faults.stop_fails && !faults.hangs &&
                      !stop_failed(j, config.groups.at(group).name) &&
                      since(j.kernel().last_bad_call(group), config.agents.stop_retry + d);
    f.removes_address =
        since(j.kernel().address_call_ends(group), config.agents.stop_retry + d / 8) &&
        since(j.kernel().last_bad_status(group), d / 4);
    if (i.membership() != nullptr && j.membership() != nullptr) {
        const auto& mine = i.membership()->accepted();
        f.same_view = mine && mine == j.membership()->accepted() && i.resource() != nullptr &&
                      i.resource()->seen().view && i.resource()->seen().view->id == mine->id;
    }
    f.either_stood_still = stood_still(cluster, i) || stood_still(cluster, j);
    f.holder_kernel_speaks = j.kernel().address_up(group) && j.kernel_answers() &&
                             since(j.kernel().address_changed(group), window);
    f.holder_claim_speaks = j.works(Kind::kComm) && since(j.works_since(Kind::kComm), window) &&
                            (j.works(Kind::kResource) || j.kernel().start_under_way(group));
    f.holder_can_let_go = j.works(Kind::kResource) &&
                          since(j.works_since(Kind::kResource), d * 5 / 4) &&
                          since(j.works_since(Kind::kComm), d / 2);
    for (std::size_t r = 0; r < cluster.size(); r++)
        if (node_id(r) != starter && node_id(r) != holder && cluster.node(r).alive(Kind::kComm))
            f.holder_in_touch = true;
    // A ping node behind another interface answers although the service cable is out.
    if (config.far_host) f.holder_in_touch = true;
    f.heartbeat_heard = hears_heartbeat(cluster, i, holder);
    const ServiceNet& service = cluster.service();
    f.arp_reaches = service.quality().passes_arp();
    f.ip_reaches = !service.quality().drops_ip;
    f.service_whole = service.connected(starter) && service.connected(holder) &&
                      since(service.whole_since(starter), d + window) &&
                      since(service.whole_since(holder), d + window);
    return f;
}

}  // namespace hb::sim
