#include "daemons/hb-comm/core/comm_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"
#include "common/base/limits.hpp"
#include "common/model/ping_times.hpp"
#include "daemons/hb-comm/core/comm_core_impl.hpp"

namespace hb::comm {
namespace {

// While frames are refused that is said every ten seconds.
constexpr Duration kRefusalCounts = 25s;

LinkWatchSettings link_settings(const CommSettings& s) {
    return {.self = s.self,
            .node_names = s.node_names,
            .interfaces = s.link_interfaces,
            .ports = s.link_ports,
            .deadtime = s.deadtime,
            .destinations = s.link_destinations};
}

std::vector<NodeId> peers_of(const CommSettings& s) {
    std::vector<NodeId> peers;
    for (std::size_t i = 0; i < s.nodes; ++i)
        if (node_id(i) != s.self) peers.push_back(node_id(i));
    return peers;
}

PingWatch::Settings ping_settings(const CommSettings& s) {
    std::size_t hosts = 0;
    for (const PingNodeSettings& node : s.ping_nodes)
        hosts += node.hosts;
    return {.nodes = s.ping_nodes,
            .interval = ping_interval(s.keepalive, s.deadtime, hosts),
            .deadping = s.deadping};
}

}  // namespace

CommCore::Impl::Impl(CommSettings s, MonoTime now)
    : settings(std::move(s)),
      announced(settings.deadtime, now),
      links(link_settings(settings), now),
      figures(peers_of(settings), settings.link_interfaces.size(), settings.deadtime,
              settings.link_paced),
      addresses(settings.self, settings.deadtime),
      pings(ping_settings(settings), now),
      old_heartbeats(settings.node_names, settings.deadtime),
      listens_since(now),
      timer(settings.keepalive, settings.random_seed, now),
      gap(settings.deadtime) {
    HB_ASSERT(settings.nodes <= limits::kNodes && settings.node_names.size() == settings.nodes);
    HB_ASSERT(settings.link_interfaces.size() <= limits::kMedia);
    if (settings.witness) witness.emplace();
    for (std::size_t i = 0; i < settings.nodes; ++i) {
        if (node_id(i) == settings.self) continue;
        const auto known = settings.known_generations.find(node_id(i));
        peers[node_id(i)].order =
            PeerOrder(known == settings.known_generations.end() ? 0 : known->second);
    }
}

// ---- neighbours

void CommCore::Impl::stood_still(Duration how_long, bool whole_host, MonoTime now, Out& out) {
    to_membership(ipc::CommGap{how_long}, out);
    to_resource(ipc::CommStoodStill{.gap = how_long, .whole_host = whole_host, .noticed = now},
                out);
    // What is held now is published before any frame leaves; hb-resource needs a moment for it.
    gap_noticed = now;
    expect_answers(now);
    timer.hold_until(now + settings.deadtime / 8);
    links.stood_still(now);
    old_heartbeats.stood_still(now);
    pings.stood_still(now);
    std::vector<AddressAction> actions;
    addresses.stood_still(now, actions);
    pass_on(actions, now, out);
    out.emplace_back(Event{
        "stood-still",
        Level::kCrit,
        whole_host ? fmt::format("the clock of this host stood still for {} ms", to_ms(how_long))
                   : fmt::format("hb-comm did not run for {} ms: the host was frozen or overloaded",
                                 to_ms(how_long)),
        {}});
}

// Who judges asks for it at the end of a peer's deadtime: it is said from the middle on, and all
// the time while a peer is not heard, or does not answer us.
MonoTime CommCore::Impl::say_due() const {
    if (!membership_here) return kForever;
    const Duration half = links.shortest_deadtime() / 2;
    MonoTime needed = kForever;
    for (const auto& [node, peer] : peers)
        needed = std::min(
            needed, peer.received == kNever || peer.unproven_since ? kNever : peer.received + half);
    if (witness)
        needed =
            std::min(needed, witness->received() == kNever ? kNever : witness->received() + half);
    return std::max(say_next, needed);
}

// Only when woken in time: after a pause frames may wait to be read, and whoever judges by them
// waits too.
void CommCore::Impl::say_that_we_listen(MonoTime now, Out& out) {
    const MonoTime due = say_due();
    if (now < due) return;
    const Duration interval = links.shortest_deadtime() / 8;
    const bool in_time = now - due < interval;
    say_next = now + (in_time ? interval : interval / 8);
    if (in_time) to_membership(ipc::CommListens{}, out);
}

void CommCore::Impl::settle_links(MonoTime now, bool timed, Out& out) {
    std::vector<LinkNews> news;
    links.settle(now, timed, news);
    for (LinkNews& n : news) {
        to_membership(std::move(n.change), out);
        for (Event& event : n.events)
            out.emplace_back(std::move(event));
    }
}

// `awake`: hb-membership is told something anyway. Figures alone wake it only after a while.
void CommCore::Impl::measure_links(bool awake, MonoTime now, Out& out) {
    const Duration interval = std::max<Duration>(settings.keepalive, 1s);
    if (!membership_here || now < measure_next + (awake ? 0s : interval)) return;
    measure_next = now + interval;
    for (const auto& [node, peer] : peers) {
        if (!peer.order.heard()) {
            tell_refused(node, now, out);
            continue;
        }
        for (std::size_t i = 0; i < settings.link_interfaces.size(); ++i) {
            const LinkId link = link_id(i);
            const LinkLoss loss = figures.loss(node, link, now);
            const auto there = figures.lost_there(node, link);
            std::optional<LossSeen> seen;
            if (links.up(node, link) && loss.judged >= LinkFigures::kJudged / 2 && there)
                seen = {loss.lost * 100 / loss.judged, *there};
            // A link that is going to be called dead is no bad cable.
            const auto newest = links.newest(node, link);
            const bool is_silent = seen && newest && now - *newest > 3 * settings.keepalive;
            auto event = is_silent ? std::nullopt
                                   : losses.see(node, link, name(node), settings.link_interfaces[i],
                                                seen, now);
            if (event) out.emplace_back(std::move(*event));
            to_membership(
                ipc::LinkMeasured{
                    .peer = node,
                    .link = link,
                    .heard = newest,
                    .quality = {.round_trip = figures.round_trip(node, link, peer.round_trip),
                                .judged = loss.judged,
                                .lost = loss.lost,
                                .lost_there = there},
                    .trouble = losses.detail(node, link),
                    .refused = links.up(node, link) ? std::string() : refused_on(node, link, now)},
                out);
        }
    }
}

// Such frames prove nothing, so only their address tells whose they are. Another cluster may share
// the network. A peer that was never heard on the link may be any sender.
void CommCore::Impl::take(const FramesRefused& m, MonoTime now, Out& out) {
    for (auto& [node, peer] : peers) {
        const auto known = peer.sends_from.find(m.link);
        if (known == peer.sends_from.end() || known->second.to_string() == m.from)
            peer.refused[m.link] = {
                fmt::format("packets from {} are rejected ({})", m.from, m.reason), now};
    }
    if (m.count > 0) to_membership(ipc::BadFramesSeen{m.reason, m.count}, out);
}

std::string CommCore::Impl::refused_on(NodeId peer, LinkId link, MonoTime now) const {
    const auto& refused = peers.at(peer).refused;
    const auto it = refused.find(link);
    const bool is_new = it != refused.end() && now - it->second.second < kRefusalCounts;
    return is_new ? it->second.first : std::string();
}

void CommCore::Impl::tell_refused(NodeId peer, MonoTime now, Out& out) {
    for (std::size_t i = 0; i < settings.link_interfaces.size(); ++i)
        if (std::string why = refused_on(peer, link_id(i), now); !why.empty())
            to_membership(
                ipc::LinkMeasured{.peer = peer, .link = link_id(i), .refused = std::move(why)},
                out);
}

void CommCore::Impl::pass_on(std::vector<AddressAction>& actions, MonoTime now, Out& out) {
    ipc::ProbeStatuses statuses;
    const auto tell_statuses = [&] {
        if (!statuses.probes.empty()) to_resource(std::exchange(statuses, {}), out);
    };
    for (AddressAction& action : actions) {
        if (auto* probe = std::get_if<SendArpProbe>(&action)) {
            out.emplace_back(std::move(*probe));
        } else if (auto* question = std::get_if<SendHolderQuestion>(&action)) {
            out.emplace_back(std::move(*question));
        } else if (auto* answer = std::get_if<SendArpAnswer>(&action)) {
            out.emplace_back(std::move(*answer));
        } else if (auto* ask = std::get_if<AskControl>(&action)) {
            out.emplace_back(std::move(*ask));
            pings.ask_soon(now);
        } else if (auto* status = std::get_if<ipc::ProbeStatus>(&action)) {
            statuses.probes.push_back(std::move(*status));
            if (statuses.probes.size() == limits::kProbesPerMessage) tell_statuses();
        } else if (auto* conflict = std::get_if<ipc::AddressConflict>(&action)) {
            to_resource(std::move(*conflict), out);
        } else if (const auto* seen = std::get_if<ipc::SuiteSeen>(&action)) {
            to_resource(*seen, out);
        }
    }
    tell_statuses();
}

void CommCore::Impl::pass_on(std::vector<PingAction>& actions, Out& out) const {
    for (PingAction& action : actions) {
        if (auto* ping = std::get_if<SendPing>(&action)) {
            out.emplace_back(*ping);
        } else if (auto* status = std::get_if<ipc::PingStatus>(&action)) {
            to_membership(std::move(*status), out);
        } else if (auto* answered = std::get_if<ipc::PingAnswered>(&action)) {
            to_resource(*answered, out);
        } else if (auto* answers = std::get_if<RememberPing>(&action)) {
            out.emplace_back(std::move(*answers));
        } else if (auto* event = std::get_if<Event>(&action)) {
            out.emplace_back(std::move(*event));
        }
    }
}

void CommCore::Impl::take(const StoodStill& stood, MonoTime now, Out& out) {
    if (gap.is_news(stood.gap)) stood_still(stood.gap, false, now, out);
}

void CommCore::Impl::take(const CarrierChanged& changed, MonoTime now, Out& out) {
    links.carrier(changed.interface, changed.carrier, changed.missing);
    std::vector<AddressAction> actions;
    addresses.carrier(changed.interface, changed.carrier, now, actions);
    pass_on(actions, now, out);
}

void CommCore::Impl::take(const ArpSeen& arp, MonoTime now, Out& out) {
    std::vector<AddressAction> actions;
    addresses.arp(arp, now, actions);
    pass_on(actions, now, out);
}

void CommCore::Impl::take(const ControlHeard& control, MonoTime, Out&) {
    addresses.ping_node_answers(control.interface);
}

void CommCore::Impl::take(const NoGateway& missing, MonoTime, Out&) {
    addresses.no_gateway(missing.interface);
}

void CommCore::Impl::take(const ProbeFailed& failed, MonoTime, Out&) {
    addresses.probe_failed(failed.where);
}

void CommCore::Impl::take(const ArpMissed&, MonoTime, Out&) {
    addresses.missed();
}

void CommCore::Impl::take(const ipc::MembershipHello&, MonoTime now, Out& out) {
    if (membership_here) return;  // its answer to our CommHello; whichever speaks first, it ends
    membership_here = true;
    say_next = measure_next = now;
    for (auto& [node, peer] : peers) {
        peer.topics.forget_deliveries();
        peer.news = {};
    }
    if (witness) witness->tell_anew();
    to_membership(ipc::CommHello{settings.session, settings.link_interfaces}, out);
    for (ipc::LinkChanged& change : links.state())
        to_membership(std::move(change), out);
    for (ipc::PingStatus& ping : pings.state())
        to_membership(std::move(ping), out);
}

// After a gap frames wait for hb-resource's word on it, not for a view, which may come of what the
// peers said meanwhile, nor for a report that was on its way before (L5).
void CommCore::Impl::take(const ipc::PublishTopics& topics, MonoTime now, Out&) {
    if (gap_noticed && topics.answers_gap && *topics.answers_gap >= *gap_noticed) timer.release();
    if (!own.publish(topics)) return;
    if (topics.only_starts)
        timer.after_a_pause(now);
    else if (!topics.may_wait)
        timer.at_once(now);
    expect_answers(now);
}

// Heartbeats go on with the last state: the peers hear from us, and nothing new.
void CommCore::Impl::take(const MembershipGone&, MonoTime, Out&) {
    membership_here = false;
}

// A newcomer judges at once who acknowledges us (L2, L3): it must not wait for the next frame of
// each peer, which may be lost.
void CommCore::Impl::take(const ResourceHere&, MonoTime now, Out& out) {
    resource_here = true;
    expect_answers(now);
    // A cut that comes now must not look like ping nodes that never answered (L3).
    if (const auto answered = pings.newest_answer()) to_resource(ipc::PingAnswered{*answered}, out);
    // Before the word that we listen, upon which the gate is asked (G11).
    for (const ipc::OldHeartbeatHeard& heard : old_heartbeats.state())
        to_resource(heard, out);
    to_resource(ipc::CommReady{settings.session, listens_since}, out);
    for (const auto& [node, peer] : peers)
        if (const auto sent = times.find(peer.acknowledged))
            to_resource(ipc::Acknowledged{node, *sent, announced.shortest_since(*sent)}, out);
}

void CommCore::Impl::take(const ipc::Watch& watch, MonoTime now, Out& out) {
    std::vector<AddressAction> actions;
    silent_until = watch.silent_until.value_or(kNever);
    addresses.watch(watch, now, actions);
    pass_on(actions, now, out);
}

void CommCore::Impl::take(const ResourceGone&, MonoTime now, Out&) {
    resource_here = false;
    addresses.resource_gone(now);
}

void CommCore::Impl::take(const PingReply& reply, MonoTime now, Out& out) {
    std::vector<PingAction> actions;
    pings.answered(reply.host, reply.sequence, now, actions);
    pass_on(actions, out);
}

void CommCore::Impl::take(const PingHostKnown& host, MonoTime now, Out&) {
    pings.host_known(host.host, host.known, now);
}

// Only while a peer lacks something: else the keepalives are enough.
void CommCore::Impl::take(const LinkHasRoom&, MonoTime now, Out&) {
    if (own.any_lacks(heard_peers(now))) timer.answer(now);
}

// ---- the witness

void CommCore::Impl::take(const ipc::AskWitness& ask, MonoTime now, Out&) {
    if (witness && witness->ask(ask)) timer.at_once(now);
}

void CommCore::Impl::take(const WitnessArrived& arrived, MonoTime now, Out& out) {
    if (!witness || arrived.header.sender != kWitness) return;
    auto seen = witness->heard(arrived.header, arrived.frame, settings.session, times, now);
    if (!seen) return;
    seen->is_by_group = arrived.is_by_group;
    // L5: it may be the only one left that tells of a pause of this host.
    if (const auto missing =
            gap.acknowledged(arrived.frame.sequence, arrived.frame.age, times, now))
        stood_still(*missing, true, now, out);
    if (seen->acknowledged_sent)
        seen->acknowledged_deadtime = announced.shortest_since(*seen->acknowledged_sent);
    if (witness->is_told(*seen, links.shortest_deadtime() / 8)) to_membership(*seen, out);
}

// L8. Frames announce the new deadtime from this instant on. A peer has heard one of them, or has
// called us silent, when the one before has passed.
void CommCore::Impl::take(const NewTimings& to, MonoTime now, Out& out) {
    const Duration before = std::exchange(settings.deadtime, to.deadtime);
    settings.keepalive = to.keepalive;
    settings.warntime = to.warntime;
    settings.deadping = to.deadping;
    timer.set_keepalive(to.keepalive, now);
    timer.at_once(now);  // peers learn at once by which key this node is heard now
    const PingWatch::Settings ping = ping_settings(settings);
    pings.set_times(ping.interval, ping.deadping, now);
    if (before == to.deadtime) return;
    announced.announce(to.deadtime, now);
    expect_answers(now);
    old_heartbeats.set_deadtime(to.deadtime);
    gap.change_deadtime(to.deadtime, now);
    say_next = std::min(say_next, now);
    figures.set_deadtime(to.deadtime);
    std::vector<AddressAction> actions;
    addresses.set_deadtime(to.deadtime, now, actions);
    pass_on(actions, now, out);
    timer.at_once(now);
}

// ----

CommCore::CommCore(CommSettings settings, MonoTime now)
    : impl_(std::make_unique<Impl>(std::move(settings), now)) {
    impl_->sleep(now);
}
CommCore::~CommCore() = default;
CommCore::CommCore(CommCore&&) noexcept = default;
CommCore& CommCore::operator=(CommCore&&) noexcept = default;

void CommCore::handle(const CommInput& input, MonoTime now, std::vector<CommAction>& out) {
    impl_->wake(now, out);
    std::visit([&](const auto& i) { impl_->take(i, now, out); }, input);
    impl_->settle_links(now, false, out);
    impl_->transmit(now, out);
    impl_->sleep(now);
}

bool CommCore::overhears(const ArpSeen& arp) {
    AddressWatch& addresses = impl_->addresses;
    if (addresses.knows({arp.sender, arp.interface}) ||
        addresses.knows({arp.target, arp.interface}))
        return false;
    if (!arp.from_this_host) addresses.control(arp.interface);
    return true;
}

bool CommCore::concludes(MonoTime now) const {
    // That we listen says that what came was read.
    return now >= std::min(impl_->silence_due(), impl_->say_due());
}

void CommCore::on_deadline(MonoTime now, std::vector<CommAction>& out) {
    impl_->wake(now, out);
    impl_->settle_links(now, true, out);
    std::vector<AddressAction> actions;
    impl_->addresses.on_deadline(now, actions);
    impl_->pass_on(actions, now, out);
    std::vector<PingAction> pings;
    impl_->pings.on_deadline(now, pings);
    impl_->pass_on(pings, out);
    impl_->old_heartbeats_due(now, out);
    impl_->say_that_we_listen(now, out);
    impl_->measure_links(/*awake=*/false, now, out);
    impl_->transmit(now, out);
    impl_->sleep(now);
}

MonoTime CommCore::next_deadline() const {
    return impl_->next_deadline();
}

MonoTime CommCore::lacking_since() const {
    MonoTime since = kForever;
    for (const auto& [node, peer] : impl_->peers)
        since = std::min(since, peer.lacking_since);
    return since == kForever ? kNever : since;
}

const CommStats& CommCore::stats() const {
    return impl_->stats;
}

}  // namespace hb::comm
