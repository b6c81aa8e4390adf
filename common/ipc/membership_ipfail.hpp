// hb-membership <-> hb-ipfail, as values. After the Hello of both hb-membership tells what it knows
// and then what changes: which ping nodes answer, what the peers published, how the peers are. What
// hb-ipfail itself published last comes first (PeerPings of this node). hb-ipfail publishes; what
// it said stands until it says something else, over its death too. No message ever: no opinion.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "common/base/fields.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"

namespace hb::ipc {

// ---- hb-ipfail to hb-membership

struct IpfailPublish {
    PingReport ping;
    HB_MESSAGE(IpfailPublish, publish, HB_F(ping))
};
using IpfailToMembership = std::variant<IpfailPublish>;

// ---- hb-membership to hb-ipfail

struct PeerPings {
    NodeId peer{};
    PingReport ping;
    HB_MESSAGE(PeerPings, peer_pings, HB_F(peer), HB_F(ping))
};
// What this node knows of a ping node.
struct PingSeen {
    std::uint32_t node = 0;  // place in Settings.pings
    PingState state = PingState::kInit;
    bool late = false;
    HB_MESSAGE(PingSeen, ping_seen, HB_F(node, Place{limits::kPingNodes}), HB_F(state), HB_F(late))
};
struct PeerSeen {
    NodeId peer{};
    NodeStatus status = NodeStatus::kInit;
    HB_MESSAGE(PeerSeen, peer_seen, HB_F(peer), HB_F(status))
};
struct PeerLinkSeen {  // changes only
    NodeId peer{};
    std::string link;
    bool up = false;
    HB_MESSAGE(PeerLinkSeen, peer_link_seen, HB_F(peer), HB_F(link, Name{limits::kLinkNameBytes}),
               HB_F(up))
};
using MembershipToIpfail = std::variant<PeerPings, PingSeen, PeerSeen, PeerLinkSeen>;

}  // namespace hb::ipc
