#include "daemons/hb-comm/links/link_plan.hpp"

#include <algorithm>

namespace hb::comm {

using config::MediumKind;

bool is_ucast(MediumKind kind) {
    return kind == MediumKind::kUcast || kind == MediumKind::kUcast6;
}

bool is_v6(MediumKind kind) {
    return kind == MediumKind::kUcast6 || kind == MediumKind::kMcast6;
}

std::vector<LinkPlan> plan_links(const std::vector<config::Medium>& media) {
    std::vector<LinkPlan> links;
    for (const config::Medium& m : media) {
        if (is_ucast(m.kind)) {
            const auto same = std::find_if(links.begin(), links.end(), [&](const LinkPlan& l) {
                return l.kind == m.kind && l.interface == m.interface && l.port == m.port;
            });
            if (same != links.end()) {
                same->peers.push_back(m.peer);
                continue;
            }
        }
        links.push_back({m, {}});
        if (is_ucast(m.kind)) links.back().peers = {m.peer};
    }
    for (LinkPlan& link : links) {
        const auto has_its_port = [&](const LinkPlan& l) {
            return l.interface == link.interface && l.port == link.port;
        };
        link.shares_port = std::ranges::count_if(links, has_its_port) > 1;
    }
    return links;
}

std::vector<IpAddress> literal_destinations(const LinkPlan& link) {
    std::vector<IpAddress> all;
    for (const std::string& peer : link.peers) {
        const auto address = IpAddress::parse(peer);
        if (!address) return {};
        all.push_back(*address);
    }
    return all;
}

bool is_others_copy(const std::vector<LinkPlan>& links, SentTo to, LinkId& link) {
    const LinkPlan& by = links[index(link)];
    if (!by.shares_port) return false;
    const auto of_kind = [&](MediumKind kind) {
        const auto it = std::find_if(links.begin(), links.end(), [&](const LinkPlan& l) {
            return l.kind == kind && l.interface == by.interface && l.port == by.port;
        });
        return it == links.end() ? nullptr : &*it;
    };
    // A datagram never reaches a socket of the other family.
    const MediumKind ucast = is_v6(by.kind) ? MediumKind::kUcast6 : MediumKind::kUcast;
    const MediumKind mcast = is_v6(by.kind) ? MediumKind::kMcast6 : MediumKind::kMcast;
    switch (to) {
        case SentTo::kMulticast:  // only to sockets that joined its group
            return by.kind != mcast && of_kind(mcast) != nullptr;
        case SentTo::kBroadcast:
        case SentTo::kLimitedBroadcast:
            return by.kind != MediumKind::kBcast && of_kind(MediumKind::kBcast) != nullptr;
        case SentTo::kUnicast:
            if (by.kind != ucast)
                if (const LinkPlan* unicast = of_kind(ucast))
                    link = link_id(static_cast<std::size_t>(unicast - links.data()));
            return false;
    }
    return false;
}

}  // namespace hb::comm
