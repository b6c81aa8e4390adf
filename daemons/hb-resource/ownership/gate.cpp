#include "daemons/hb-resource/ownership/gate.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/model/probe_window.hpp"
#include "common/model/watchdog_times.hpp"

namespace hb::resource {

namespace {

GateVerdict closed(const char* rule, std::string reason) {
    return {.rule = rule, .reason = std::move(reason)};
}

bool says_stopped(const GatePeer& p) {
    return p.report && p.report->state == GroupState::kStopped;
}

// G2's exception: the peer does not hear this node, has had the time to, holds nothing and is
// alone.
bool counts_as_silent(const GatePeer& p, const TestOnlyRulesDropped& drop) {
    if (drop.g2_deaf_late) return !p.status.hears_us;
    return p.status.deaf && p.lease_over && says_stopped(p) && p.status.accepted &&
           p.status.accepted->members.size() == 1;
}

// G5, G13: the nodes outside the view have to let go, and are reset if they cannot.
bool watchdog_counts(const GateInput& in, const TestOnlyRulesDropped& drop) {
    if (!in.watchdog) return false;
    if (drop.g5_watchdog_bound) return true;
    if (in.quorum_applies) return !in.quorum_ignored && 2 * in.view.members.size() > in.nodes;
    return in.is_peer_armed && (in.is_peer_outvoted || (drop.g13_vote && in.witness_allows));
}

// A node that lost its majority feeds its watchdog for d + T more, unless it could stop all. Its
// own deadtime decides when its device fires; in.watchdog goes by the deadtime of this node.
Duration time_to_reset(const GatePeer& p, const GateInput& in) {
    const Duration longer = std::max<Duration>(
        watchdog_surely_fired(p.status.deadtime) - watchdog_surely_fired(in.deadtime), 0ns);
    return p.status.deadtime + in.handover + in.watchdog.value_or(0ns) + longer;
}

bool watchdog_fired(const GatePeer& p, const GateInput& in, const TestOnlyRulesDropped& drop) {
    if (!in.watchdog || !watchdog_counts(in, drop)) return false;
    // Nothing resets a deaf peer that has stopped the group, and without the vote it starts none.
    if (!in.quorum_applies && counts_as_silent(p, drop)) return true;
    std::optional<MonoTime> since = p.lost_since;
    if (drop.g5_watchdog_last && p.status.hearing == ipc::Hearing::kSilent) since = p.status.since;
    if (since && in.witness_vote) since = std::max(*since, *in.witness_vote);
    return since && in.now - *since >= time_to_reset(p, in);
}

bool is_off(const GatePeer& p, const GateInput& in, const TestOnlyRulesDropped& drop) {
    return p.fenced_generation == p.status.generation || watchdog_fired(p, in, drop);
}

// L4: a node that has to let go of the group (L2, L3) may need the handover time beyond a quarter
// of the deadtime to stop it. A peer that is heard and deaf says that it holds nothing.
bool is_still_stopping(const GatePeer& p, const GateInput& in, const TestOnlyRulesDropped& drop) {
    if (drop.l4 || in.handover == Duration::zero()) return false;
    if (!in.quorum_applies && !in.ping_nodes && !in.witness_vote)
        return false;  // no node has to let go
    if (p.status.hearing == ipc::Hearing::kHeard) return false;
    if (in.witness_vote && in.now - *in.witness_vote < in.handover) return true;
    return !p.lost_since || in.now - *p.lost_since < in.handover;
}

// L3, L4: what a holder that may be there needs beyond that, to stop what it has to let go of.
Duration letting_go(const GateInput& in, const TestOnlyRulesDropped& drop) {
    const bool all_off = std::ranges::all_of(in.peers, [&](const GatePeer& p) {
        return in.view.contains(p.status.peer) || p.fenced_generation == p.status.generation;
    });
    return in.ping_nodes && !all_off && !drop.l4 ? in.handover : Duration::zero();
}

// L6, G8: a holder knows after its own deadtime that it is gone.
Duration longest_deadtime(const GateInput& in) {
    Duration longest = std::max(in.deadtime, in.longest_deadtime);
    for (const GatePeer& p : in.peers)
        if (!in.view.contains(p.status.peer)) longest = std::max(longest, p.status.deadtime);
    return longest;
}

// G11: the node runs Heartbeat itself, does not say what it has, and may have any group.
GateVerdict ask_old_heartbeat(const GatePeer& p, const GateInput& in) {
    if (p.old_heartbeat) return closed("G11", fmt::format("{} still runs Heartbeat", p.name));
    if (in.listens_since && in.now - *in.listens_since < longest_deadtime(in))
        return closed(
            "G11",
            fmt::format("checking whether {} is running the old Heartbeat software", p.name));
    return {};
}

bool is_just_lost(const GatePeer& p, const GateInput& in) {
    return p.status.hearing == ipc::Hearing::kSilent &&
           in.now - p.status.since < probe_window(in.deadtime);
}

// G3. No two nodes lose a dead one at the same instant: at first it is no news who is last.
GateVerdict heard_by_another(const GatePeer& lost, const GatePeer& by, const GateInput& in) {
    if (!is_just_lost(lost, in))
        return closed("G3", fmt::format("{} can still reach {}", by.name, lost.name));
    GateVerdict moment =
        closed("G3", fmt::format("asking whether other nodes can reach {}", lost.name));
    moment.a_moment = true;
    return moment;
}

// G5, G13, G17. A proof that can come is waited for. In a pair, the watchdog's may be out of reach,
// and the table then says whether the group can do with less.
GateVerdict ask_for_proof(const GatePeer& p, const GateInput& in,
                          const TestOnlyRulesDropped& drop) {
    if (p.fence_covered)
        return closed("G5", fmt::format("fencing {}{}", p.name,
                                        p.fence_text.empty() ? std::string()
                                                             : fmt::format(" ({})", p.fence_text)));
    if (!in.watchdog) {
        if (in.kind != config::GroupKind::kSharedDisk || in.accepts_disk_risk ||
            in.are_missing_shut_out || drop.g17_proof ||
            config::suffice({.reservation = in.is_reservation_proof}, in.kind))
            return {};
        return closed(
            "G17",
            fmt::format("nothing proves that {} no longer writes to the shared disk", p.name));
    }
    if (in.quorum_applies || watchdog_counts(in, drop))
        return closed(in.quorum_applies ? "G5" : "G13",
                      fmt::format("waiting for the watchdog to reset {} (this takes up to {})",
                                  p.name, rounded(time_to_reset(p, in))));
    const bool awaits_vote = !in.witness_allows && !in.quorum_ignored;  // Q6 says so
    if (awaits_vote || config::suffice({.address = true, .majority = in.is_peer_outvoted}, in.kind))
        return {};
    return closed("G13",
                  fmt::format("nothing proves that {} has let go, because {}", p.name,
                              in.is_peer_outvoted ? "it has not reported a watchdog"
                                                  : "the witness has shown no vote for this node"));
}

// A last owner may start its group again without a word to this node.
bool has_let_go(const GatePeer& p) {
    return left_in_order(p) && !p.report->is_last_owner;
}

GateVerdict ask_peer(const GatePeer& p, const GateInput& in, const TestOnlyRulesDropped& drop) {
    if (GateVerdict v = ask_old_heartbeat(p, in); !v.open() && !drop.g11_old_heartbeat) return v;
    if (!p.status.judged) return closed("G1", fmt::format("waiting for {}", p.name));
    const bool left = left_in_order(p);
    const bool is_heard = p.status.hearing == ipc::Hearing::kHeard;
    if (!left && !drop.g2_heard) {
        if (is_heard && !counts_as_silent(p, drop)) {
            if (p.status.connected && p.status.accepted && p.status.accepted->members.size() > 1)
                return closed("G4", fmt::format("the cluster is split, and the partition that "
                                                "contains {} decides where groups run",
                                                p.name));
            return closed(
                "G2",
                p.status.hears_us
                    ? fmt::format("{} is reachable, but has not joined the cluster", p.name)
                    : fmt::format(
                          "heartbeats arrive from {0}, but heartbeats sent to {0} are not received",
                          p.name));
        }
        for (const GatePeer& y : in.peers) {
            if (y.status.peer == p.status.peer || y.status.hearing != ipc::Hearing::kHeard)
                continue;
            if (!is_heard && y.status.hears.contains(p.status.peer))
                return heard_by_another(p, y, in);
        }
    }
    // In maintenance no node has to let go, and an orderly stop stops nothing.
    if (p.keeps && p.fenced_generation != p.status.generation && !drop.m4_keepers)
        return closed("G10", fmt::format("{} left the cluster while it was running the group in "
                                         "maintenance mode, and has not come back",
                                         p.name));
    const bool off = is_off(p, in, drop);
    if (!has_let_go(p) && !drop.g5 && !off)
        if (GateVerdict v = ask_for_proof(p, in, drop); !v.open()) return v;
    if (!left && !off && is_still_stopping(p, in, drop))
        return closed("L4", fmt::format("waiting for {} to stop its groups (handover timeout: {})",
                                        p.name, hb::to_string(in.handover)));
    return {};
}

// Q6. The witness hears the same silence, and answers a moment later.
GateVerdict ask_witness(const GateInput& in) {
    const bool a_moment =
        std::ranges::any_of(in.peers, [&](const GatePeer& p) { return is_just_lost(p, in); });
    GateVerdict verdict = closed(
        "Q6", a_moment ? "asking the witness" : "the witness has not voted for the takeover");
    verdict.a_moment = a_moment;
    return verdict;
}

// G7: quorum, the witness (Q6), isolation.
GateVerdict ask_majority(const GateInput& in, const TestOnlyRulesDropped& drop) {
    if (!in.witness_allows && !in.quorum_ignored) return ask_witness(in);
    if (drop.g7) return {};
    if (in.quorum_applies && !in.quorum_ignored && 2 * in.view.members.size() <= in.nodes)
        return closed("G7", fmt::format("there is no quorum (only {} of {} nodes are connected)",
                                        in.view.members.size(), in.nodes));
    if (in.pings_count && (!in.ping_answered || in.now - *in.ping_answered >= in.deadtime))
        return closed("G7", "the node is isolated (no ping node answers)");
    return {};
}

// The same text whichever of a thousand addresses is still asked for.
std::string asking_for(const GateInput& in) {
    if (in.probes.empty()) return {};  // G18 has its own words
    const std::string first = in.probes.front().where.address.to_string();
    const std::size_t more = in.probes.size() - 1;
    return more == 0 ? fmt::format("checking whether another host uses {}", first)
                     : fmt::format(
                           "checking whether another host uses one of the group's addresses ({} "
                           "and {} more)",
                           first, more);
}

std::string holder_of(const ipc::ProbeStatus& probe, const GateInput& in) {
    if (!probe.by) return "a host with an unknown MAC address";
    const std::string node = in.node_with ? in.node_with(*probe.by) : std::string();
    return fmt::format("{} (MAC address {})", node.empty() ? std::string("another host") : node,
                       probe.by->to_string());
}

GateVerdict ask_address(const ipc::ProbeStatus& probe, const GateInput& in,
                        const TestOnlyRulesDropped& drop) {
    const std::string address = probe.where.address.to_string();
    const Duration hold =
        drop.g8_hold ? probe_window(in.deadtime) : longest_deadtime(in) + letting_go(in, drop);
    if (probe.answered && in.now - *probe.answered < hold)
        return closed("G8",
                      fmt::format("address {} is in use by {}", address, holder_of(probe, in)));
    if (!probe.carrier) return closed("G8", fmt::format("no carrier on {}", probe.where.interface));
    if (probe.crossed)
        return closed(
            "G8",
            fmt::format("another node is also checking whether the address {} is free", address));
    const bool fresh = probe.window_complete &&
                       in.now - *probe.window_complete <= 2 * probe_window(in.deadtime) &&
                       (!probe.answered || *probe.window_complete > *probe.answered);
    if (!fresh) return {.rule = "G8", .reason = asking_for(in), .is_asking = true};
    if (!probe.control_heard) {
        if (in.pings_count && !probe.no_control_expected)
            return closed("G8", fmt::format("no traffic at all arrives on {}, so this node cannot "
                                            "tell whether the address is free",
                                            probe.where.interface));
        return {.weak = true};
    }
    return {};
}

// Every node is in the view and says that it does not have the address. Then a host that answers
// for it is no node of this cluster, or a clone of one. To ask takes one window.
GateVerdict ask_strangers(const GateInput& in) {
    for (const ipc::ProbeStatus& probe : in.probes) {
        const std::string address = probe.where.address.to_string();
        if (probe.answered && in.now - *probe.answered < in.deadtime)
            return closed("G8", fmt::format("address {} is in use by {}, although no cluster node "
                                            "reports that it has this address",
                                            address, holder_of(probe, in)));
        const bool enough = in.asked_since && in.now - *in.asked_since >= probe_window(in.deadtime);
        if ((enough && !probe.is_in_doubt) || !probe.carrier) continue;
        GateVerdict moment = closed("G8", asking_for(in));
        moment.a_moment = true;
        return moment;
    }
    return {};
}

bool are_all_off(const GateInput& in, const TestOnlyRulesDropped& drop) {
    return std::ranges::all_of(in.peers, [&](const GatePeer& p) {
        return in.view.contains(p.status.peer) || is_off(p, in, drop);
    });
}

// G12. A node that is heard says what it runs, and one that has left or is off runs nothing.
GateVerdict ask_other_groups(const GateInput& in) {
    for (const GatePeer& p : in.peers) {
        if (in.view.contains(p.status.peer) || p.status.hearing == ipc::Hearing::kHeard ||
            left_in_order(p) || p.fenced_generation == p.status.generation)
            continue;
        if (const auto sign = in.signs.answered.find(p.status.peer);
            sign != in.signs.answered.end())
            return closed("G12", fmt::format("{} still answers on the network at the address {}",
                                             p.name, sign->second.to_string()));
        // A group with addresses of its own has just spent a window on them.
        if (!in.signs.is_asking || !in.probes.empty()) continue;
        GateVerdict moment =
            closed("G12", fmt::format("checking whether {} still answers on the network", p.name));
        moment.a_moment = true;
        return moment;
    }
    return {};
}

// G18. Without an arbiter, only the silence of a node's host shows that it has stopped a group that
// has no address. A direct cable loses its carrier with the host, so that is no reason to wait.
// Where ARP does not reach it, a node that has yet to add its addresses shows only in its replies
// to pings.
GateVerdict ask_hosts(const GateInput& in, const TestOnlyRulesDropped& drop) {
    if (in.witness_vote || in.quorum_applies || in.quorum_ignored || drop.g18_hosts) return {};
    for (const GatePeer& p : in.peers) {
        if (p.status.hearing == ipc::Hearing::kHeard || left_in_order(p) || is_off(p, in, drop))
            continue;
        if (p.hidden && !drop.g18_proxy)
            return closed("G18",
                          fmt::format("the network answers for other hosts on {0}, and this node "
                                      "cannot ask {1} whether it runs the group{2}",
                                      p.hidden->interface, p.name,
                                      p.hidden->lacks_ucast_line
                                          ? ", because no 'ucast' line has its address there"
                                          : ""));
        for (const ipc::ProbeStatus& probe : p.own_probes) {
            if (!probe.carrier || ask_address(probe, in, drop).open()) continue;
            const bool is_answered =
                probe.answered && in.now - *probe.answered < longest_deadtime(in);
            return {.rule = "G18",
                    .reason = is_answered
                                  ? fmt::format("{} still answers on the network at its address {}",
                                                p.name, probe.where.address.to_string())
                                  : fmt::format("checking whether {} still answers on the network",
                                                p.name),
                    .a_moment = !is_answered,
                    .is_answered = is_answered};
        }
    }
    return {};
}

// G15: why a node without a vote or a quorum does not fence these peers. It could not serve in
// their place, or it has only just come, and they serve.
GateVerdict ask_before_fencing(const std::vector<NodeId>& victims, const GateInput& in,
                               const TestOnlyRulesDropped& drop) {
    if (in.has_arbiter || victims.empty() || drop.g15_address) return {};
    for (const ipc::ProbeStatus& probe : in.probes)
        if (!probe.carrier)
            return closed("G8", fmt::format("no carrier on {}", probe.where.interface));
    const char* const rule = in.probes.empty() ? "G12" : "G8";
    for (const GatePeer& p : in.peers) {
        if (!p.is_unmet || !std::ranges::contains(victims, p.status.peer)) continue;
        if (const auto sign = in.signs.answered.find(p.status.peer);
            sign != in.signs.answered.end())
            return closed(rule, fmt::format("{} is not fenced, because this node has not met it "
                                            "yet, and the address {} answers",
                                            p.name, sign->second.to_string()));
        if (!in.signs.is_asking) continue;
        GateVerdict moment =
            closed(rule, fmt::format("checking whether {} answers on the network", p.name));
        moment.a_moment = true;
        return moment;
    }
    return {};
}

}  // namespace

bool left_in_order(const GatePeer& peer) {
    return peer.report && peer.report->leaving && says_stopped(peer) &&
           peer.report->generation >= peer.status.generation;
}

GateVerdict ask_gate(const GateInput& in, const TestOnlyRulesDropped& drop) {
    bool outside = false;
    bool only_left = true;
    GateVerdict unfenced;
    std::vector<NodeId> to_fence;
    for (const GatePeer& p : in.peers) {
        if (in.view.contains(p.status.peer)) continue;
        outside = true;
        only_left = only_left && left_in_order(p);
        GateVerdict v = ask_peer(p, in, drop);
        if (v.open()) continue;
        if (v.rule != "G5") return v;
        // Another node outside the view may forbid more than that: no node is fenced before all is
        // known.
        if (unfenced.open()) unfenced = std::move(v);
        if (p.fence_covered) to_fence.push_back(p.status.peer);
    }
    if (!outside)
        return in.first_owner && !drop.g8 && !drop.g8_strangers ? ask_strangers(in) : GateVerdict{};
    GateVerdict majority = ask_majority(in, drop);
    if (!unfenced.open()) {
        if (!majority.open()) {
            unfenced.reason += fmt::format(", but {}", majority.reason);
            return unfenced;
        }
        if (GateVerdict v = ask_before_fencing(to_fence, in, drop); !v.open()) return v;
        unfenced.fence = std::move(to_fence);
        return unfenced;
    }
    if (!majority.open()) return majority;
    // While this node was cut off it heard no answers: a holder that vanished in that time needs a
    // deadtime to know it (L6), as it does after its last answer (G8).
    if (!drop.g7 && !drop.g8_hold && in.ping_nodes && in.pings_whole_since &&
        in.now - *in.pings_whole_since < longest_deadtime(in) + letting_go(in, drop))
        return closed("G7", "the node was isolated until a moment ago");

    GateVerdict verdict;
    verdict.is_unproved = std::ranges::any_of(in.peers, [&](const GatePeer& p) {
        return !in.view.contains(p.status.peer) && !has_let_go(p) && !is_off(p, in, drop);
    });
    if (drop.g8 || (drop.g6_left_passes_g8 && only_left)) return verdict;
    // A holder behind a heartbeat cut that vanished before the first probe of this node may not
    // know it yet (L6).
    const Duration long_enough = 2 * ping_patience(longest_deadtime(in)) + letting_go(in, drop);
    const bool asked_enough = in.asked_since && in.now - *in.asked_since >= long_enough;
    const GateVerdict hosts = ask_hosts(in, drop);
    for (const ipc::ProbeStatus& probe : in.probes) {
        if (in.ping_nodes && !asked_enough && !drop.g8_hold) return closed("G8", asking_for(in));
        const GateVerdict v = ask_address(probe, in, drop);
        // The questions go on behind a proxy, and their state is no new reason.
        if (!v.open()) return (v.is_asking || probe.crossed) && !hosts.open() ? hosts : v;
        verdict.weak = verdict.weak || (v.weak && !are_all_off(in, drop));
    }
    if (GateVerdict v = ask_other_groups(in); !v.open() && !drop.g12_alive) return v;
    return hosts.open() ? verdict : hosts;
}

}  // namespace hb::resource
