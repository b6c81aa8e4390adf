// hb-resource <-> hb-connections, as values. The pages also pass between hb-resource and hb-comm.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/model/ids.hpp"

namespace hb::ipc {

// Sealed pages of a node's list of connections. Only hb-connections looks into them.
struct ConnectionPages {
    NodeId sender{};
    std::vector<std::string> pages;
    HB_MESSAGE(ConnectionPages, connection_pages, HB_F(sender),
               HB_F(pages, Most{limits::kPagesAtOnce}, Bytes{limits::kPageBytes}))
};

// ---- hb-resource to hb-connections

struct AddressesOfGroup {
    GroupName group;
    std::vector<IpAddress> addresses;
    HB_FIELDS(AddressesOfGroup, HB_F(group, Name{limits::kGroupNameBytes}),
              HB_F(addresses, Most{limits::kAddresses}))
};

// It is the first message, and comes again after a reload.
struct ConnectionsSetup {
    NodeId self{};
    std::vector<std::string> keys;  // the first one seals
    std::vector<AddressesOfGroup> groups;
    HB_MESSAGE(ConnectionsSetup, connections_setup, HB_F(self),
               HB_F(keys, Most{limits::kAuthKeys}, Bytes{limits::kPageKeyBytes}),
               HB_F(groups, Most{limits::kGroups}))
};

struct GroupHolder {
    GroupName group;
    NodeId node{};
    bool is_draining = false;  // the connections of its former holder are still alive
    bool is_unsure = false;    // L13: this node holds it, but its former holder may do so too
    HB_FIELDS(GroupHolder, HB_F(group, Name{limits::kGroupNameBytes}), HB_F(node),
              HB_F(is_draining), HB_F(is_unsure))
};

// The groups that run, as far as this node knows. A group that starts or stops is not listed.
struct GroupHolders {
    std::vector<GroupHolder> holders;
    HB_MESSAGE(GroupHolders, group_holders, HB_F(holders, Most{limits::kGroups}))
};

using ResourceToConnections = std::variant<ConnectionsSetup, GroupHolders, ConnectionPages>;

// ---- hb-connections to hb-resource

struct ConnectionsEvent {
    Event event;
    HB_MESSAGE(ConnectionsEvent, connections_event, HB_F(event))
};

struct ConnectionsTrouble {
    std::string text;  // empty when it is over
    HB_MESSAGE(ConnectionsTrouble, connections_trouble, HB_F(text))
};

using ConnectionsToResource = std::variant<ConnectionPages, ConnectionsEvent, ConnectionsTrouble>;

}  // namespace hb::ipc
