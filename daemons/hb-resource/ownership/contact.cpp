#include "daemons/hb-resource/ownership/contact.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <vector>

#include "common/model/probe_window.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

Contact::Contact(const Situation& known, Outbox& outbox)
    : known_(known),
      outbox_(outbox),
      leases_(known.s.config.deadtime),
      straight_(known.s.config.deadtime),
      pings_(known.s.pings_known),
      witness_(known) {}

// ---- what the neighbours say

void Contact::acknowledged(const ipc::Lease& lease, MonoTime now) {
    if (lease.sent > now) return;
    leases_.acknowledged(lease.peer, lease.sent, announced(lease.deadtime));
    straight_.acknowledged(lease.peer, lease.sent, announced(lease.deadtime));
}

void Contact::acknowledged(const ipc::Acknowledged& lease, MonoTime now) {
    if (lease.sent <= now)
        straight_.acknowledged(lease.peer, lease.sent, announced(lease.deadtime));
}

void Contact::comm_is_there(const ipc::CommReady& m, MonoTime now) {
    comm_since_ = now;
    // A later hb-comm was away for a moment only. But which peers ran Heartbeat before that, only
    // this process knows, and it may have ended meanwhile.
    if (!listens_since_) listens_since_ = m.listens_since;
}

void Contact::no_carrier(const std::set<std::string>& interfaces, MonoTime now) {
    std::erase_if(no_carrier_, [&](const auto& dark) { return !interfaces.contains(dark.first); });
    for (const std::string& name : interfaces)
        no_carrier_.try_emplace(name, now);
}

bool Contact::paused(Duration gap, MonoTime now) {
    leases_.forget();
    witness_.forget_lease();
    paused_at_ = now;  // `straight_` is judged again when what waits in the channel has been read
    outbox_.say(Level::kWarn, "stood-still",
                fmt::format("hb-resource paused for {} ms", to_ms(gap)));
    return comm_paused_at_ && now - *comm_paused_at_ <= gap + known_.long_deadtime(now);
}

bool Contact::comm_paused(const ipc::CommStoodStill& m, MonoTime now) {
    leases_.forget();
    witness_.forget_lease();
    comm_paused_at_ = now;
    return m.whole_host || (paused_at_ && now - *paused_at_ <= m.gap + known_.long_deadtime(now));
}

void Contact::deadtime_changes(Duration to) {
    witness_.set_deadtime(to);
    for (LeaseBook* book : {&leases_, &straight_}) {
        if (known_.s.dropped.l8_announced)
            book->forget_what_was_announced(to);
        else
            book->set_deadtime(to);
    }
}

void Contact::ping_nodes_change(const OwnershipSettings& to, MonoTime now) {
    // A node in touch with a peer loses that after 3/4 of deadtime only (L3), which is time enough.
    // A node that is alone already delays no other while the new ones are asked.
    const MonoTime from = has_a_peer(now) ? pings_.judged_from()
                                          : now + std::max(to.config.deadping, to.config.deadtime);
    pings_.replaced(to.pings_known, from);
}

// ---- conclusions

bool Contact::has_majority(MonoTime now) const {
    const auto counts = [&](const auto& peer) {
        // A node that left in order is absent: it may have been started again behind a cut.
        const bool has_left = peer.second.report && peer.second.report->leaving;
        return !has_left && straight_.good(peer.first, now);
    };
    const std::ptrdiff_t good = 1 + std::ranges::count_if(known_.peers, counts);
    return 2 * good > std::ssize(known_.s.config.nodes);
}

bool Contact::has_a_peer(MonoTime now) const {
    return std::ranges::any_of(known_.peers, [&](const auto& peer) {
        return known_.s.dropped.l3_heard_is_enough ? peer.second.is_heard()
                                                   : straight_.good(peer.first, now);
    });
}

MonoTime Contact::no_carrier_since(const Group& g) const {
    MonoTime since = kForever;
    if (!g.settings.has_only_addresses || g.state() != GroupState::kRunning) return since;
    for (const auto& [name, when] : no_carrier_)
        if (g.addresses.interfaces.contains(name)) since = std::min(since, when);
    return since;
}

bool Contact::is_unplugged_from(NodeId peer, const Group& g) const {
    const MonoTime since = no_carrier_since(g);
    return since != kForever && straight_.newest(peer) < since;
}

// A peer counts its deadtime from the last heartbeat before the loss. While a lease lasts, the
// group would be started again at once.
MonoTime Contact::unplugged_until(const Group& g, MonoTime now) const {
    const MonoTime since = no_carrier_since(g);
    if (since == kForever || !known_.view || known_.s.dropped.l14_releases) return kForever;
    const Duration deadtime = known_.short_deadtime(now);
    MonoTime until = since + deadtime - known_.s.config.keepalive - probe_window(deadtime);
    bool may_be_taken = false;
    for (const Member& member : known_.view->members) {
        if (member.node == known_.s.self || !known_.peers.at(member.node).is_heard()) continue;
        if (!is_unplugged_from(member.node, g)) return kForever;
        may_be_taken = true;
        until = std::max(until, straight_.until(member.node));
    }
    return may_be_taken ? until : kForever;
}

bool Contact::is_unplugged() const {
    return !no_carrier_.empty() && std::ranges::any_of(known_.groups, [&](const auto& group) {
        return std::ranges::any_of(known_.peers, [&](const auto& peer) {
            return known_.in_view(peer.first) && is_unplugged_from(peer.first, group.second);
        });
    });
}

// Q7
bool Contact::is_unsupported(MonoTime now) const {
    return !has_a_peer(now) && !witness_.lets_go_on(now);
}

MonoTime Contact::leased_until(std::size_t peers) const {
    std::vector<MonoTime> ends;
    for (const auto& [id, p] : known_.peers)
        ends.push_back(straight_.until(id));
    std::ranges::sort(ends, std::greater<>{});
    return peers == 0 || ends.size() < peers ? kNever : ends[peers - 1];
}

// L11. The time counts from the end of the lease, because a new process learns of that late. Half
// of the last quarter of the deadtime is left for the removal, and the peer's clock may run faster.
void Contact::begin_letting_go(MonoTime since, Duration handover, MonoTime now) {
    const Duration in_order = known_.short_deadtime(now) / 8 + handover - handover / 100;
    addresses_due_ = std::min(addresses_due_, std::min(since, now) + in_order);
}

// A new process learns the end of the leases from hb-comm, and so does not get the time again. A
// whole new suite knows of none, and where peers count on a reset, the time may be over already.
void Contact::lose_majority(MonoTime now) {
    const config::Settings& config = known_.s.config;
    const MonoTime ended =
        std::min(now, std::max(leased_until(config.nodes.size() / 2), witness_.supported_until()));
    begin_letting_go(ended, witness_.is_parting() ? Duration::zero() : config.handover, now);
    reset_due_ =
        (ended == kNever && !known_.s.watchdog ? now : ended) + config.deadtime + config.handover;
}

// M3
static std::string what_is_let_go(const Situation& known) {
    const bool has_maintenance = std::ranges::any_of(known.groups, [](const auto& g) {
        return g.second.is_active() && g.second.maintenance.on;
    });
    return has_maintenance
               ? "stopping only the groups that the peers do not know to be in maintenance"
               : "stopping all resources";
}

void Contact::tell_of_majority(bool lost, bool holds_anything) {
    const bool by_witness = !known_.s.config.has_quorum();
    if (lost && holds_anything)
        outbox_.say(Level::kWarn, "majority-lost",
                    by_witness ? what_is_let_go(known_) +
                                     ", because this node has lost contact with its peer and the "
                                     "witness has not voted for this node"
                               : "this node has lost contact with the majority of the nodes: " +
                                     what_is_let_go(known_));
    else if (!lost)
        outbox_.say(Level::kInfo, "majority-back",
                    by_witness ? "this node is allowed to run resources again, because it has "
                                 "regained contact with its peer or has received the witness's vote"
                               : "this node has contact with a majority of the nodes again");
}

MonoTime Contact::pings_expected() const {
    return known_.born + std::max(known_.s.config.deadping, known_.s.config.deadtime);
}

void Contact::tell_of_mute_pings(MonoTime now) {
    if (!known_.s.has_ping_nodes() || pings_count() || now < pings_expected() ||
        !pings_.tell_mute())
        return;
    outbox_.say(
        Level::kWarn, "pings-mute",
        "no ping node has ever answered this host, so pings cannot be used to detect a network "
        "outage. Check the ping addresses in ha.cf, and make sure that ICMP is not blocked");
}

void Contact::judge(bool holds_anything, MonoTime now) {
    const MonoTime listening = comm_since_.value_or(known_.born) + grace(now);
    const bool just_woke = (paused_at_ && now < *paused_at_ + grace(now)) ||
                           (comm_paused_at_ && now < *comm_paused_at_ + grace(now));
    if (now >= listening && !just_woke) {
        const bool lost =
            !quorum_ignored_ &&
            ((known_.s.config.has_quorum() && !has_majority(now)) || is_unsupported(now));
        if (lost != no_majority_) tell_of_majority(lost, holds_anything);
        if (lost && !no_majority_) lose_majority(now);
        if (!lost) reset_due_ = kForever;
        no_majority_ = lost;

        const bool alone =
            pings_count() && known_.s.config.isolation_stop && now >= pings_.judged_from() &&
            !pings_.answers(now, ping_patience(known_.short_deadtime(now))) && !has_a_peer(now);
        if (alone && !isolated_ && holds_anything)
            outbox_.say(Level::kWarn, "isolated",
                        "this node cannot reach any peer or ping node: " + what_is_let_go(known_));
        else if (!alone && isolated_)
            outbox_.say(Level::kInfo, "not-isolated", "this node is no longer isolated");
        if (alone && !isolated_)
            begin_letting_go(
                std::max(leased_until(1), pings_.newest().value_or(kNever) +
                                              ping_patience(known_.short_deadtime(now))),
                known_.s.config.handover, now);
        isolated_ = alone;
        if (!is_lost()) addresses_due_ = kForever;
    }
    tell_of_mute_pings(now);
}

MonoTime Contact::next_deadline(MonoTime from) const {
    Soonest next(from);
    next.at(pings_.judged_from());
    next.at(witness_.next_deadline());
    next.at(addresses_due_);
    if (!no_carrier_.empty())
        for (const auto& [name, g] : known_.groups)
            next.at(unplugged_until(g, from));
    if (!known_.s.config.has_quorum() && !known_.s.has_ping_nodes() && !witness_.counts())
        return next.get();
    for (const auto& [id, p] : known_.peers)
        if (straight_.newest(id) != kNever) next.at(straight_.until(id));
    if (pings_.newest()) next.at(*pings_.newest() + ping_patience(known_.short_deadtime(from)));
    if (pings_.newest()) next.at(*pings_.newest() + known_.s.config.deadtime);
    if (!pings_count() || !pings_.newest()) next.at(pings_expected());
    next.at(comm_since_.value_or(known_.born) + grace(from));
    if (paused_at_) next.at(*paused_at_ + grace(from));
    if (comm_paused_at_) next.at(*comm_paused_at_ + grace(from));
    return next.get();
}

}  // namespace hb::resource
