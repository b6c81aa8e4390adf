// CommCore: frames in and out.
#include <fmt/format.h>

#include "daemons/hb-comm/core/comm_core_impl.hpp"

namespace hb::comm {
namespace {

// What was on its way to our predecessor has come by then.
constexpr Duration kPredecessorHears = 500ms;
// A round trip longer than this is no measure for repeats.
constexpr Duration kLongestRoundTrip = 1s;

// What the frame says of its hearing us in our present session, if it does.
const Heard* echo_of_us(const FrameBody& body, NodeId self, Session session) {
    for (const Heard& heard : body.head.heard)
        if (heard.peer == self && heard.session == session) return &heard;
    return nullptr;
}

std::string from_where(const FrameArrived& arrived) {
    return arrived.from ? fmt::format(" (at {})", arrived.from->to_string()) : "";
}

}  // namespace

// ---- frames in

Peer* CommCore::Impl::sender_of(LinkId link, const FrameHeader& header, MonoTime now, Out& out) {
    if (index(link) >= settings.link_interfaces.size() || rank(header.sender) >= settings.nodes) {
        ++stats.malformed;
        return nullptr;
    }
    const std::string& interface = settings.link_interfaces[index(link)];
    if (header.cluster != settings.cluster) {
        ++stats.foreign_cluster;
        if (complaints.allow("foreign-cluster", now)) {
            out.emplace_back(Event{
                "foreign-cluster",
                Level::kWarn,
                fmt::format(
                    "{}: received correctly signed packets from a host that has a different list "
                    "of nodes. Check that the 'node' lines in ha.cf are the same on all hosts",
                    interface),
                {{"HB_LINK", interface}}});
        }
        return nullptr;
    }
    if (header.sender == settings.self) {
        ++stats.own_echo;
        // Of a life that is not ours and was not.
        if (life_of(header) > Life{settings.generation, settings.session})
            complain_of_twin(now, out);
        return nullptr;
    }
    Peer& peer = peers.at(header.sender);
    const Duration fresh = std::max(settings.keepalive * 3 / 2, settings.deadtime / 2);
    if (!silence.drops(link, peer.received > now - fresh, now)) return &peer;
    // The link has brought the frame. If it counted as lost, the status would report a bad cable
    // after an interrupted rehearsal.
    if (life_of(header) == peer.order.life())
        figures.arrived(header.sender, link, header.sequence, now);
    return nullptr;
}

void CommCore::Impl::take(const ipc::SilenceLink& wanted, MonoTime now, Out& out) {
    if (wanted.link >= settings.link_interfaces.size()) return;
    silence.begin(wanted, now);
    if (wanted.lasts == Duration::zero()) return;
    const std::string& interface = settings.link_interfaces[wanted.link];
    out.emplace_back(Event{
        "link-silenced",
        Level::kNotice,
        fmt::format("ignoring heartbeats on {} to simulate a link failure for 'hactl rehearse'",
                    interface),
        {{"HB_LINK", interface}}});
}

void CommCore::Impl::complain_of_twin(MonoTime now, Out& out) {
    if (!complaints.allow("node-name-twice", now)) return;
    out.emplace_back(
        Event{"node-name-twice",
              Level::kError,
              fmt::format("another host is also using the node name {}", name(settings.self)),
              {{"HB_NODE", name(settings.self)}}});
}

// A frame with our name that this process did not send is of our own past, or of another host with
// our name: a clone. A host that heard what peers sent only after we came is alive.
bool CommCore::Impl::is_of_a_twin(const FrameArrived& arrived) const {
    if (arrived.header.sender != settings.self || arrived.header.cluster != settings.cluster ||
        arrived.header.session == settings.session)
        return false;
    return std::ranges::any_of(arrived.body.head.heard, [&](const Heard& heard) {
        const auto peer = peers.find(heard.peer);
        return peer != peers.end() && peer->second.heard_by_us_alone != 0 &&
               heard.session == peer->second.order.life().session &&
               heard.sequence >= peer->second.heard_by_us_alone;
    });
}

// So long it takes at most to hear of a twin that was there before. Generations say nothing of who
// came first: a clone made of a backup has a low one, a new one the time of its first start.
bool CommCore::Impl::has_just_started(MonoTime now) const {
    return settings.session.start <= 1 &&
           now - listens_since <= kPredecessorHears + 5 * settings.keepalive;
}

void CommCore::Impl::take(const FrameArrived& arrived, MonoTime now, Out& out) {
    ++stats.received;
    const bool is_of_twin = is_of_a_twin(arrived);
    if (is_of_twin && has_just_started(now)) {
        out.emplace_back(Event{
            "node-name-taken",
            Level::kCrit,
            fmt::format(
                "another host already uses the name {}{}, so this host will not run any groups. If "
                "this host is a clone, rename it and add the new name to ha.cf on all nodes",
                name(settings.self), from_where(arrived)),
            {{"HB_NODE", name(settings.self)}}});
        out.emplace_back(NameTaken{});
        return;
    }
    if (is_of_twin) complain_of_twin(now, out);
    if (arrived.header.cluster != settings.cluster)
        take(FramesRefused{.link = arrived.link,
                           .from = arrived.from ? arrived.from->to_string() : "the other end",
                           .reason = "the sender has other 'node' lines in ha.cf"},
             now, out);
    Peer* peer = sender_of(arrived.link, arrived.header, now, out);
    if (peer == nullptr) return;
    addresses.control(settings.link_interfaces[index(arrived.link)]);

    const Heard* echo = echo_of_us(arrived.body, settings.self, settings.session);
    if (echo != nullptr && echo->sequence > times.newest()) {
        ++stats.malformed;  // it heard what we never said
        return;
    }
    const NodeId node = arrived.header.sender;
    const auto judgement = peer->order.judge(arrived.header, arrived.link,
                                             echo ? std::optional(echo->sequence) : std::nullopt);
    if (judgement.good() && judgement.verdict != PeerOrder::Verdict::kNewest) {
        figures.new_life(node);
        links.new_life(node);
    }
    if (judgement.good() || judgement.link_works) {
        figures.arrived(node, arrived.link, arrived.header.sequence, now);
        if (arrived.from) {
            peer->sends_from[arrived.link] = *arrived.from;
            links.see_source(node, arrived.link, *arrived.from, now);
        }
        peer->refused.erase(arrived.link);  // or its next silence would get the old reason
    }
    if (!judgement.good()) {
        count_refused(arrived, judgement.verdict, now, out);
        if (judgement.link_works) link_heard(node, arrived.link, now);
        return;
    }
    if (judgement.verdict != PeerOrder::Verdict::kNewest) {  // another life: it has nothing
        peer->heard_by_us_alone = 0;
        peer->topics.clear();
        own.peer_has_nothing(node);
        timer.at_once(now);
    }
    if (judgement.verdict == PeerOrder::Verdict::kLostDisk)
        complain(
            node, "generation-fell",
            fmt::format(
                "the generation number of {0}{2} should grow at every start, but has gone "
                "down from {3} to {1}. Its heartbeats are still accepted. Check whether {0} "
                "has a new disk, had its clock set back, or shares its name with another host. "
                "If it does not join the cluster, correct its clock and restart ha-suite there",
                name(node), arrived.header.generation, from_where(arrived),
                peer->order.highest_generation()),
            now, out);
    good_frame(node, arrived, echo, now, out);
}

void CommCore::Impl::count_refused(const FrameArrived& arrived, PeerOrder::Verdict verdict,
                                   MonoTime now, Out& out) {
    using Verdict = PeerOrder::Verdict;
    if (verdict == Verdict::kCopy) ++stats.duplicates;
    if (verdict == Verdict::kLate || verdict == Verdict::kOldLife) ++stats.stale;
    if (verdict == Verdict::kReplayed || verdict == Verdict::kRefused) ++stats.replayed;
    const NodeId node = arrived.header.sender;
    const std::string& interface = settings.link_interfaces[index(arrived.link)];
    if (verdict == Verdict::kReplayed)
        complain(node, "frame-repeated",
                 fmt::format("{}: dropped duplicate packets from {}{}. Either someone is replaying "
                             "old packets, or the network duplicates them",
                             interface, name(node), from_where(arrived)),
                 now, out);
    if (verdict == Verdict::kRefused)
        complain(node, "generation-refused",
                 fmt::format(
                     "{0}: dropped a packet from {1}{2}, because the packet looks old (generation "
                     "number {3}, expected at least {4}). Either someone replayed it, or {1} has "
                     "lost its saved state and is not yet receiving this node's heartbeats",
                     interface, name(node), from_where(arrived), arrived.header.generation,
                     peers.at(node).order.highest_generation()),
                 now, out);
}

void CommCore::Impl::complain(NodeId of, const char* id, std::string text, MonoTime now, Out& out) {
    if (!complaints.allow(name(of) + " " + id, now)) return;
    out.emplace_back(Event{id, Level::kWarn, std::move(text), {{"HB_NODE", name(of)}}});
}

void CommCore::Impl::good_frame(NodeId node, const FrameArrived& arrived, const Heard* echo,
                                MonoTime now, Out& out) {
    Peer& peer = peers.at(node);
    const bool was_heard = heard_on(node, now) != 0;
    peer.received = now;
    if (peer.heard_by_us_alone == 0 && now - listens_since >= kPredecessorHears)
        peer.heard_by_us_alone = arrived.header.sequence;
    std::uint64_t& known = settings.known_generations[node];
    if (arrived.header.generation > known) {
        known = arrived.header.generation;
        out.emplace_back(RememberGeneration{node, known});
    }

    ipc::FrameSeen seen{.peer = node,
                        .generation = arrived.header.generation,
                        .session = arrived.header.session,
                        .sequence = arrived.header.sequence,
                        .link = arrived.link,
                        .received = now,
                        .fresh = echo != nullptr};
    if (echo != nullptr) {
        // L5: before anything else that the frame says, and before any frame leaves.
        if (const auto missing = gap.acknowledged(echo->sequence, echo->age, times, now))
            stood_still(*missing, true, now, out);
        if (arrived.body.head.deadtime > 0s)
            links.announced_deadtime(node, arrived.body.head.deadtime);
        links.hears_us(node, echo->links, now);
        figures.told(node, echo->by_link);
        if (own.peer_has(node, echo->has, arrived.body.head.later_topics))
            peer.lacking_since = kForever;
        seen.acknowledged_sent = acknowledge(peer, *echo, now);
        if (seen.acknowledged_sent)
            seen.acknowledged_deadtime = announced.shortest_since(*seen.acknowledged_sent);
        bool newer = keep_topics(peer, arrived.body.topics);
        if (arrived.body.slice) newer = peer.topics.keep(*arrived.body.slice) || newer;
        if (newer) timer.answer(now);
        if (membership_here) seen.topics = peer.topics.take_undelivered();
        peer.topics.keep_later(arrived.body.head.own);
        if (std::optional<Parcel> parcel = arrived.body.parcel;
            parcel && std::exchange(parcel->node, node) == settings.self)
            out.emplace_back(std::move(*parcel));
        if (!arrived.body.page.empty()) {
            to_resource(ipc::ConnectionPages{node, {arrived.body.page}}, out);
            timer.answer(now);  // the sender waits for that before it sends more
        }
        if (may_send_pages(now)) timer.answer(now);
    }
    link_heard(node, arrived.link, now);
    timer.join(now);
    prove(peer, seen.fresh, now);
    if (!was_heard && may_count(peer, now)) timer.at_once(now);
    settle_links(now, false, out);
    if (may_count(peer, now)) {
        // What brings news is answered a moment later (TransmitTimer::answer).
        std::vector<ipc::FrameSeen> told;
        const FrameHead no_head;
        peer.news.see(std::move(seen), echo != nullptr ? arrived.body.head : no_head, pace(), told);
        tell(told, out);
        if (!told.empty()) measure_links(/*awake=*/true, now, out);
        return;
    }
    ++stats.unproven;
    complain(
        node, "frames-unproven",
        fmt::format("{}: {}{} is treated as unreachable because it does not acknowledge this "
                    "node's heartbeats. Either the link works in only one direction, or old "
                    "packets are being replayed",
                    settings.link_interfaces[index(arrived.link)], name(node), from_where(arrived)),
        now, out);
}

// Section 8: what may be a recording counts as heard for at most d, of however many lives it is.
// Only an answer to our present session ends that; a new life, which a recording has too, does not.
void CommCore::Impl::prove(Peer& peer, bool fresh, MonoTime now) {
    if (fresh)
        peer.unproven_since.reset();
    else if (!peer.unproven_since)
        peer.unproven_since = now;
}

bool CommCore::Impl::may_count(const Peer& peer, MonoTime now) const {
    return !peer.unproven_since || now - *peer.unproven_since < settings.deadtime;
}

// What the others are told (G3: who hears x keeps their gates closed) is what we ourselves believe;
// the state of the link is another matter: frames do come in there.
std::uint32_t CommCore::Impl::heard_on(NodeId node, MonoTime now) const {
    return may_count(peers.at(node), now) ? links.heard_links(node, now) : 0;
}

bool CommCore::Impl::keep_topics(Peer& peer, const std::vector<TopicUpdate>& topics) {
    bool newer = false;
    for (const TopicUpdate& update : topics)
        newer = peer.topics.keep(update) || newer;
    return newer;
}

std::optional<MonoTime> CommCore::Impl::acknowledge(Peer& peer, const Heard& echo, MonoTime now) {
    if (echo.sequence <= peer.acknowledged) return std::nullopt;
    peer.acknowledged = echo.sequence;
    const auto sent = times.find(echo.sequence);
    if (!sent) return std::nullopt;
    const Duration sample =
        std::clamp<Duration>(now - *sent - echo.age, Duration::zero(), kLongestRoundTrip);
    peer.round_trip =
        peer.round_trip == 0s ? sample : (7 * peer.round_trip + sample) / std::int64_t{8};
    return sent;
}

// ---- what neighbours are told of them

// Before hb-membership calls a peer late, or wakes up to see whether it stood still itself; before
// a lease ends, or hb-resource begins to ask for the addresses of who is late. With a witness,
// hb-membership counts every acknowledged frame (Q3).
FrameNews::Pace CommCore::Impl::pace() const {
    const Duration shortest = links.shortest_deadtime();
    return {.keepalive = settings.keepalive,
            .received_within = std::min(shortest * 3 / 8, settings.warntime * 3 / 4),
            .acknowledged_within = shortest / 2,
            .every_frame = !settings.ping_nodes.empty() || witness.has_value()};
}

// L2 and L3 want to hear it without hb-membership. Where neither applies its word is enough, while
// it is there.
bool CommCore::Impl::tells_resource_itself() const {
    return settings.lets_go || !membership_here;
}

void CommCore::Impl::tell(std::vector<ipc::FrameSeen>& seen, Out& out) const {
    for (ipc::FrameSeen& s : seen) {
        if (s.acknowledged_sent && tells_resource_itself())
            to_resource(ipc::Acknowledged{s.peer, *s.acknowledged_sent, s.acknowledged_deadtime},
                        out);
        to_membership(std::move(s), out);
    }
}

void CommCore::Impl::tell_what_waited(MonoTime now, Out& out) {
    std::vector<ipc::FrameSeen> told;
    const FrameNews::Pace pace = this->pace();
    for (auto& [node, peer] : peers)
        peer.news.on_deadline(pace, now, told);
    tell(told, out);
}

void CommCore::Impl::expect_answers(MonoTime now) {
    for (auto& [node, peer] : peers)
        peer.news.expect(now);
}

void CommCore::Impl::take(const PartHeard& part, MonoTime now, Out& out) {
    Peer* peer = sender_of(part.link, part.header, now, out);
    if (peer == nullptr) return;
    addresses.control(settings.link_interfaces[index(part.link)]);
    if (!peer->order.part_shows_link(part.header, part.link)) return;
    // Of a large frame only one link, that of the last part, brings the whole.
    figures.arrived(part.header.sender, part.link, part.header.sequence, now);
    link_heard(part.header.sender, part.link, now);
}

// By a frame that the figures have seen.
void CommCore::Impl::link_heard(NodeId node, LinkId link, MonoTime now) {
    if (links.heard(node, link, now)) figures.begins(node, link);
}

// ---- frames of Heartbeat itself

void CommCore::Impl::take(const OldHeartbeatSeen& seen, MonoTime now, Out& out) {
    if (index(seen.link) >= settings.link_interfaces.size() ||
        rank(seen.frame.node) >= settings.nodes) {
        ++stats.malformed;
        return;
    }
    const std::string& interface = settings.link_interfaces[index(seen.link)];
    const std::string where =
        fmt::format("its packets arrive{} on {}",
                    seen.from ? fmt::format(" from {}", seen.from->to_string()) : "", interface);
    if (seen.frame.node == settings.self) {
        if (!complaints.allow("old-heartbeat-here", now)) return;
        out.emplace_back(Event{
            "old-heartbeat-here",
            Level::kError,
            fmt::format("the old Heartbeat software is running under this node's name, {} ({}). "
                        "Stop Heartbeat, because it must not run at the same time as ha-suite",
                        name(settings.self), where),
            {{"HB_NODE", name(settings.self)}}});
        return;
    }
    addresses.control(interface);
    std::vector<Event> events;
    const auto heard = old_heartbeats.heard(seen.frame, where, now, events);
    if (heard) to_resource(*heard, out);
    for (Event& event : events)
        out.emplace_back(std::move(event));
}

void CommCore::Impl::old_heartbeats_due(MonoTime now, Out& out) {
    std::vector<Event> events;
    for (const ipc::OldHeartbeatHeard& gone : old_heartbeats.on_deadline(now, events))
        to_resource(gone, out);
    for (Event& event : events)
        out.emplace_back(std::move(event));
}

// ---- frames out

FrameHead CommCore::Impl::head(MonoTime now) const {
    FrameHead head{.incarnation = own.incarnation(),
                   .deadtime = settings.deadtime,
                   .own = own.versions(),
                   .heard = {},
                   .later_topics = kLaterTopics};
    for (const auto& [node, peer] : peers) {
        if (!peer.order.heard()) continue;
        head.heard.push_back({.peer = node,
                              .links = heard_on(node, now),
                              .session = peer.order.life().session,
                              .sequence = peer.order.newest(),
                              .age = now - peer.received,
                              .has = peer.topics.has(),
                              .by_link = figures.heard(node, now)});
    }
    return head;
}

NodeSet CommCore::Impl::heard_peers(MonoTime now) const {
    NodeSet heard;
    for (const auto& [node, peer] : peers)
        if (heard_on(node, now) != 0) heard.insert(node);
    return heard;
}

void CommCore::Impl::update_lacking(const NodeSet& heard, MonoTime now) {
    bool lacking = false;
    Duration round_trip{};
    timer.set_peers(heard.size());
    for (auto& [node, peer] : peers) {
        const bool lacks = heard.contains(node) && own.lacks(node);
        peer.lacking_since = lacks ? std::min(peer.lacking_since, now) : kForever;
        if (!lacks) continue;
        lacking = true;
        round_trip = std::max(round_trip, peer.round_trip);
    }
    timer.set_lacking(lacking, round_trip);
}

// hb-master has one piece and one receipt under way for each peer, and repeats what is lost.
void CommCore::Impl::take(const Parcel& parcel, MonoTime now, Out&) {
    if (!heard_peers(now).contains(parcel.node) || parcels.size() >= 2 * settings.nodes) return;
    parcels.push_back(parcel);
    timer.at_once(now);
}

void CommCore::Impl::take(const ipc::ConnectionPages& fresh, MonoTime now, Out&) {
    if (!heard_peers(now).empty()) pages.add(fresh.pages);
    if (may_send_pages(now)) timer.answer(now);
}

// A peer that does not hear this node acknowledges nothing, and must not hold up the others.
bool CommCore::Impl::may_send_pages(MonoTime now) const {
    if (pages.is_empty()) return false;
    std::uint64_t acknowledged = times.newest();
    for (const auto& [node, peer] : peers)
        if (const auto sent = times.find(peer.acknowledged);
            sent && now - *sent < settings.deadtime)
            acknowledged = std::min(acknowledged, peer.acknowledged);
    return pages.may_send(acknowledged);
}

void CommCore::Impl::transmit(MonoTime now, Out& out) {
    const NodeSet heard = heard_peers(now);
    update_lacking(heard, now);
    for (const auto& [node, peer] : peers)
        if (peer.named_as_heard && !heard.contains(node) && !heard.empty())
            timer.peer_lost(peer.received, now);
    const auto due = timer.due(now);
    if (due == TransmitTimer::Due::kNothing) return;

    NodeSet unheard;
    for (auto& [node, peer] : peers) {
        peer.named_as_heard = heard.contains(node);
        if (!peer.named_as_heard) unheard.insert(node);
    }

    if (heard.empty()) pages.clear();
    own.forget_empty(heard);
    SendFrame frame;
    frame.header = {.cluster = settings.cluster,
                    .sender = settings.self,
                    .generation = settings.generation,
                    .session = settings.session,
                    .sequence = times.newest() + 1};
    frame.body.head = head(now);
    frame.body.topics = own.riding(heard, unheard, due == TransmitTimer::Due::kKeepalive,
                                   timer.repeat_interval(), now);
    times.sent(frame.header.sequence, now);
    timer.sent(now, !frame.body.topics.empty());
    std::vector<Parcel> following = std::exchange(parcels, {});
    if (now < silent_until) return;  // to every rule, this frame was lost on its way
    ++stats.sent;
    if (witness)
        out.emplace_back(SendToWitness{frame.header, witness->frame(settings.deadtime, now)});
    FrameHeader header = frame.header;
    const bool has_pages = may_send_pages(now);
    const FrameHead same_head = following.empty() && !has_pages ? FrameHead{} : frame.body.head;
    out.emplace_back(std::move(frame));
    for (Parcel& parcel : following) {
        times.sent(++header.sequence, now);
        ++stats.sent;
        out.emplace_back(SendFrame{header, {same_head, {}, {}, std::move(parcel)}});
    }
    if (!has_pages) return;
    for (std::string& page : pages.take(header.sequence)) {
        times.sent(++header.sequence, now);
        ++stats.sent;
        out.emplace_back(SendFrame{header, {.head = same_head, .page = std::move(page)}});
    }
}

}  // namespace hb::comm
