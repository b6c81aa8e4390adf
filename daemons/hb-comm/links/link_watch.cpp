#include "daemons/hb-comm/links/link_watch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

namespace hb::comm {

using ipc::LinkFault;

LinkWatch::LinkWatch(LinkWatchSettings settings, MonoTime now)
    : settings_(std::move(settings)),
      started_(now),
      listening_since_(now),
      carrier_(settings_.interfaces.size(), true),
      missing_(settings_.interfaces.size(), false) {
    for (std::size_t i = 0; i < settings_.node_names.size(); ++i) {
        if (node_id(i) == settings_.self) continue;
        peers_[node_id(i)] = {settings_.deadtime, std::vector<Pair>(settings_.interfaces.size())};
    }
}

void LinkWatch::new_life(NodeId peer) {
    Peer& p = peers_.at(peer);
    MonoTime heard = kNever;
    for (const Pair& pair : p.links)
        heard = std::max(heard, pair.newest);
    for (Pair& pair : p.links)
        pair.flaps.take_back(heard);
}

Duration LinkWatch::shortest_deadtime() const {
    Duration shortest = settings_.deadtime;
    for (const auto& [node, peer] : peers_)
        shortest = std::min(shortest, peer.deadtime);
    return shortest;
}

void LinkWatch::announced_deadtime(NodeId peer, Duration deadtime) {
    peers_.at(peer).deadtime = deadtime;
}

bool LinkWatch::heard(NodeId peer, LinkId link, MonoTime now) {
    Peer& p = peers_.at(peer);
    Pair& pair = p.links.at(index(link));
    const bool begins = pair.heard == kNever || now - pair.heard >= p.deadtime;
    if (begins) pair.since = now;
    pair.heard = pair.newest = now;
    return begins;
}

void LinkWatch::see_source(NodeId peer, LinkId link, const IpAddress& from, MonoTime now) {
    Pair& pair = peers_.at(peer).links.at(index(link));
    if (std::exchange(pair.from, from) != from) pair.from_since = now;
}

bool LinkWatch::up(NodeId peer, LinkId link) const {
    return peers_.at(peer).links.at(index(link)).up();
}

std::optional<MonoTime> LinkWatch::newest(NodeId peer, LinkId link) const {
    const MonoTime newest = peers_.at(peer).links.at(index(link)).newest;
    return newest == kNever ? std::nullopt : std::optional(newest);
}

void LinkWatch::hears_us(NodeId peer, std::uint32_t links, MonoTime now) {
    auto& pairs = peers_.at(peer).links;
    for (std::size_t i = 0; i < pairs.size(); ++i)
        if ((links >> i & 1U) != 0) pairs[i].hears_us = now;
}

void LinkWatch::carrier(const std::string& interface, bool carrier, bool missing) {
    for (std::size_t i = 0; i < carrier_.size(); ++i) {
        if (settings_.interfaces[i] != interface) continue;
        carrier_[i] = carrier;
        missing_[i] = missing;
        if (carrier) continue;
        for (auto& [node, peer] : peers_)
            peer.links[i].heard = kNever;
    }
}

LinkFault LinkWatch::fault_of(const Peer& peer, std::size_t link, MonoTime now) const {
    const Pair& pair = peer.links[link];
    if (!carrier_[link]) return LinkFault::kNoCarrier;
    if (pair.heard == kNever) return LinkFault::kSilent;
    if (now - pair.heard >= peer.deadtime) {
        const bool worked = pair.told && pair.fault != LinkFault::kSilent;
        return worked && now - listening_since_ < peer.deadtime ? pair.fault : LinkFault::kSilent;
    }
    // Its newest frame came a whole deadtime after it last said so: it had the time to hear us.
    if (pair.heard - std::max(pair.since, pair.hears_us) >= peer.deadtime)
        return LinkFault::kOneWayOut;
    return LinkFault::kNone;
}

// A peer with several addresses may send from another one than it is reached at. If the link has
// worked like that, the address is not to blame. After a change of its address, the peer goes on
// saying for a deadtime that it hears this node.
std::string LinkWatch::why_one_way(NodeId peer, std::size_t link) const {
    const Pair& pair = peers_.at(peer).links[link];
    const std::string& name = settings_.node_names[rank(peer)];
    const std::string& interface = settings_.interfaces[link];
    const bool has_worked = pair.hears_us > pair.from_since + 2 * settings_.deadtime;
    if (pair.from && !has_worked && link < settings_.destinations.size() &&
        !settings_.destinations[link].empty() &&
        std::ranges::count(settings_.destinations[link], *pair.from) == 0)
        return fmt::format(
            "{} sends from {}, which no ucast line for {} has. If it has a new address, correct "
            "ha.cf on {}, and run 'hactl reload' and 'hactl apply' there",
            name, pair.from->to_string(), interface, settings_.node_names[rank(settings_.self)]);
    const unsigned port = link < settings_.ports.size() ? settings_.ports[link] : 694;
    return fmt::format(
        "{} does not receive this node's heartbeats on {}. Check {}", name, interface,
        port == 0 ? "the cable"
                  : fmt::format("that udp/{} is open in the firewall on {}", port, name));
}

ipc::LinkChanged LinkWatch::change(NodeId peer, std::size_t link) const {
    const Pair& pair = peers_.at(peer).links[link];
    const std::string& name = settings_.node_names[rank(peer)];
    const std::string& interface = settings_.interfaces[link];
    ipc::LinkChanged c{
        .peer = peer,
        .link = link_id(link),
        .state = {.up = pair.up(), .fault = pair.fault, .flaps = pair.flaps.count()}};
    if (pair.heard != kNever) c.heard = pair.heard;
    const unsigned port = link < settings_.ports.size() ? settings_.ports[link] : 694;
    switch (pair.fault) {
        case LinkFault::kNone:
            break;
        case LinkFault::kSilent:
            c.state.detail = fmt::format("nothing received from {} on {}", name, interface);
            break;
        case LinkFault::kNoCarrier:
            c.state.detail =
                port == 0 ? fmt::format("{} could not be opened, or has disappeared", interface)
                : missing_[link] ? fmt::format("there is no interface {} on this host", interface)
                                 : fmt::format("{} detects no signal. Check its cable", interface);
            break;
        case LinkFault::kOneWayOut:
            c.state.detail = why_one_way(peer, link);
            break;
    }
    return c;
}

LinkNews LinkWatch::news(NodeId peer, Turn turn, bool begins_to_flap, MonoTime now) const {
    const auto [link, was_up] = turn;
    LinkNews n{change(peer, link), {}};
    const std::string& name = settings_.node_names[rank(peer)];
    const std::string& interface = settings_.interfaces[link];
    const std::vector<std::pair<std::string, std::string>> fields = {{"HB_NODE", name},
                                                                     {"HB_LINK", interface}};
    const Pair& pair = peers_.at(peer).links[link];
    const bool died = was_up && !n.change.state.up;
    if (begins_to_flap) {
        n.events.push_back(
            {"link-flaps", Level::kWarn,
             fmt::format(
                 "Link {}:{} flaps: it has gone down for the {}rd time in {} minutes. Further "
                 "state changes will not be logged until the link has been steady for {} minutes.",
                 name, interface, ipc::kLinkFlaps, LinkFlaps::kWindow / 1min,
                 LinkFlaps::kSteady / 1min),
             fields});
        return n;
    }
    if (pair.flaps.flaps()) return n;
    if (n.change.state.up)
        n.events.push_back(
            {"link-up", Level::kInfo, fmt::format("Link {}:{} up.", name, interface), fields});
    else if (was_up)
        n.events.push_back(
            {"link-dead", Level::kInfo, fmt::format("Link {}:{} dead.", name, interface), fields});
    if (n.change.state.fault == LinkFault::kOneWayOut)
        n.events.push_back({"link-one-way", Level::kWarn, n.change.state.detail, fields});
    if (n.change.state.fault == LinkFault::kNoCarrier && was_up)
        n.events.push_back({"link-no-carrier", Level::kWarn, n.change.state.detail, fields});
    if (died)
        if (auto fewer = fewer_links(peer, link, now)) n.events.push_back(std::move(*fewer));
    return n;
}

// Up, and not about to die: of a peer that stops, or dies, the links die one after the other.
bool LinkWatch::works(const Peer& peer, std::size_t link, MonoTime now) {
    const Pair& pair = peer.links[link];
    return pair.up() && now - pair.heard < peer.deadtime / 2 &&
           now - std::max(pair.since, pair.hears_us) < peer.deadtime / 2;
}

// All its links were lost within a moment: it is the peer that died, or froze.
bool LinkWatch::died_with_the_others(const Peer& peer, std::size_t link, MonoTime now) {
    bool others = false;
    for (std::size_t i = 0; i < peer.links.size(); ++i) {
        if (i == link) continue;
        if (works(peer, i, now)) return false;
        const MonoTime newest = peer.links[i].newest;
        others = others || (newest != kNever && now - newest < 2 * peer.deadtime);
    }
    return others;
}

// One of several links is lost: nothing moves for it, but the next loss may count.
std::optional<Event> LinkWatch::fewer_links(NodeId peer, std::size_t link, MonoTime now) const {
    const Peer& p = peers_.at(peer);
    std::set<std::string> working;
    for (std::size_t i = 0; i < p.links.size(); ++i)
        if (works(p, i, now)) working.insert(settings_.interfaces[i]);
    // Another medium of the same interface may work.
    if (working.empty() || working.contains(settings_.interfaces[link])) return std::nullopt;
    const std::string& name = settings_.node_names[rank(peer)];
    return Event{"links-fewer",
                 Level::kWarn,
                 fmt::format("{} is reachable only over {}; the heartbeat link on {} does not work",
                             name, fmt::join(working, ", "), settings_.interfaces[link]),
                 {{"HB_NODE", name}, {"HB_LINK", settings_.interfaces[link]}}};
}

void LinkWatch::settle_flaps(NodeId peer, std::size_t link, MonoTime now,
                             std::vector<LinkNews>& out) {
    Pair& pair = peers_.at(peer).links[link];
    if (!pair.flaps.settle(now)) return;
    const std::string& name = settings_.node_names[rank(peer)];
    const std::string& interface = settings_.interfaces[link];
    out.push_back(
        {change(peer, link),
         {{"link-steady",
           Level::kInfo,
           fmt::format("Link {}:{} has not changed state for {} minutes, and is {}.", name,
                       interface, LinkFlaps::kSteady / 1min, pair.up() ? "up" : "dead"),
           {{"HB_NODE", name}, {"HB_LINK", interface}}}}});
}

// One cable, many peers: that it has no carrier is said once.
void LinkWatch::say_once(std::vector<LinkNews>& out, std::size_t from) {
    std::set<LinkId> said;
    for (std::size_t i = from; i < out.size(); ++i)
        std::erase_if(out[i].events, [&](const Event& event) {
            return event.id == "link-no-carrier" && !said.insert(out[i].change.link).second;
        });
}

std::optional<LinkWatch::Turn> LinkWatch::turn(Peer& peer, std::size_t link, MonoTime now,
                                               bool timed) const {
    Pair& pair = peer.links[link];
    const LinkFault fault = fault_of(peer, link, now);
    if (pair.told && fault == pair.fault) return std::nullopt;
    if (!timed && fault == LinkFault::kSilent) return std::nullopt;
    // Nothing is said of a link that had no time to be heard.
    if (!pair.told && fault == LinkFault::kSilent && now - started_ < peer.deadtime)
        return std::nullopt;
    const bool was_up = pair.up();
    pair.told = true;
    pair.fault = fault;
    return Turn{link, was_up};
}

void LinkWatch::settle(MonoTime now, bool timed, std::vector<LinkNews>& out) {
    const std::size_t before = out.size();
    for (auto& [node, peer] : peers_) {
        // All links of the peer first: what is said of one depends on the others.
        std::vector<Turn> turns;
        for (std::size_t i = 0; i < peer.links.size(); ++i) {
            if (timed) settle_flaps(node, i, now, out);
            if (const auto turned = turn(peer, i, now, timed)) turns.push_back(*turned);
        }
        for (const Turn& turned : turns) {
            Pair& pair = peer.links[turned.link];
            const bool its_own =
                turned.was_up && !pair.up() && !died_with_the_others(peer, turned.link, now);
            const bool begins_to_flap = its_own && pair.flaps.died(now);
            out.push_back(news(node, turned, begins_to_flap, now));
        }
    }
    if (out.size() > before) say_once(out, before);
}

MonoTime LinkWatch::next_deadline() const {
    MonoTime next = kForever;
    for (const auto& [node, peer] : peers_) {
        for (const Pair& pair : peer.links) {
            if (!pair.told) next = std::min(next, started_ + peer.deadtime);
            next = std::min(next, pair.flaps.steady_at());
            if (pair.told && pair.heard != kNever && pair.fault != LinkFault::kSilent &&
                pair.fault != LinkFault::kNoCarrier)
                next = std::min(next, std::max(pair.heard, listening_since_) + peer.deadtime);
        }
    }
    return next;
}

std::uint32_t LinkWatch::heard_links(NodeId peer, MonoTime now) const {
    const Peer& p = peers_.at(peer);
    std::uint32_t mask = 0;
    for (std::size_t i = 0; i < p.links.size(); ++i)
        if (carrier_[i] && p.links[i].heard != kNever && now - p.links[i].heard < p.deadtime)
            mask |= 1U << i;
    return mask;
}

std::vector<ipc::LinkChanged> LinkWatch::state() const {
    std::vector<ipc::LinkChanged> all;
    for (const auto& [node, peer] : peers_)
        for (std::size_t i = 0; i < peer.links.size(); ++i)
            if (peer.links[i].told) all.push_back(change(node, i));
    return all;
}

}  // namespace hb::comm
