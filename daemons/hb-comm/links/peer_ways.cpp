#include "daemons/hb-comm/links/peer_ways.hpp"

#include <algorithm>
#include <string>

namespace hb::comm {

namespace {

// Whether this node, with `fresh`, still talks to a peer that has `old` and sends from `from`.
// Broadcasts and unicasts of one port arrive at the same socket.
bool keeps_the_way(const LinkPlan& old, const LinkPlan& fresh,
                   const std::optional<IpAddress>& from) {
    using config::MediumKind;
    if (old.interface != fresh.interface || old.port != fresh.port ||
        is_v6(old.kind) != is_v6(fresh.kind))
        return false;
    const auto is_plain = [](MediumKind kind) {
        return is_ucast(kind) || kind == MediumKind::kBcast;
    };
    if (!is_plain(old.kind) || !is_plain(fresh.kind))
        return old.kind == fresh.kind && old.group == fresh.group && old.baud == fresh.baud;
    if (!is_ucast(fresh.kind)) return true;
    // A peer may be reached at another address than it sends from, and names are not resolved here.
    const auto stays = [&](const std::string& host) {
        return std::ranges::contains(fresh.peers, host);
    };
    if (!old.peers.empty() && std::ranges::all_of(old.peers, stays)) return true;
    return std::ranges::any_of(fresh.peers, [&](const std::string& host) {
        const auto address = IpAddress::parse(host);
        return !address || address == from;
    });
}

}  // namespace

void PeerWays::heard(NodeId peer, LinkId link, const std::optional<IpAddress>& from) {
    peers_[peer][link].from = from;
}

void PeerWays::link_changed(NodeId peer, LinkId link, bool is_up) {
    peers_[peer][link].is_up = is_up;
}

std::vector<NodeId> PeerWays::cut_off(const std::vector<LinkPlan>& now,
                                      const std::vector<LinkPlan>& fresh) const {
    std::vector<NodeId> lost;
    for (const auto& [peer, ways] : peers_) {
        bool is_heard = false;
        bool is_kept = false;
        for (const auto& [link, way] : ways) {
            if (!way.is_up) continue;
            is_heard = true;
            for (const LinkPlan& plan : fresh)
                is_kept = is_kept || keeps_the_way(now.at(index(link)), plan, way.from);
        }
        if (is_heard && !is_kept) lost.push_back(peer);
    }
    return lost;
}

}  // namespace hb::comm
