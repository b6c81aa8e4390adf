// What nodes publish to each other, as values: views, reports, tables (docs/internals/protocol.md).
//
// Only the latest value of each topic of each node matters; a receiver drops what is older than
// what it has. Codecs in proto/ turn these into bytes and refuse what is out of bounds.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/model/cause.hpp"
#include "common/model/cluster_files.hpp"
#include "common/model/condition.hpp"
#include "common/model/data_record.hpp"
#include "common/model/drain.hpp"
#include "common/model/group_map.hpp"
#include "common/model/ids.hpp"
#include "common/model/passed_request.hpp"
#include "common/model/release.hpp"
#include "common/model/reservation.hpp"
#include "common/model/routing.hpp"
#include "common/model/witness.hpp"

namespace hb {

// Ordered by number, coordinator, coordinator's incarnation. One coordinator incarnation never uses
// a number twice, so the id alone names the members too.
struct ViewId {
    std::uint64_t number = 0;
    NodeId coordinator{};
    Incarnation coordinator_incarnation;
    auto operator<=>(const ViewId&) const = default;
    HB_FIELDS(ViewId, HB_F(number, Given{}), HB_F(coordinator), HB_F(coordinator_incarnation))
};

struct Member {
    NodeId node{};
    Incarnation incarnation;  // of its hb-membership
    auto operator<=>(const Member&) const = default;
    HB_FIELDS(Member, HB_F(node), HB_F(incarnation))
};

struct View {
    ViewId id;
    std::vector<Member> members;  // by rank, never empty, contains the coordinator
    [[nodiscard]] const Member* find(NodeId n) const {
        for (const Member& m : members)
            if (m.node == n) return &m;
        return nullptr;
    }
    [[nodiscard]] bool contains(NodeId n) const { return find(n) != nullptr; }
    HB_FIELDS(View, HB_F(id), HB_F(members, Most{limits::kNodes}))
};
inline std::string_view fault(const View& view) {
    for (std::size_t i = 1; i < view.members.size(); ++i)
        if (view.members[i - 1].node >= view.members[i].node)
            return "members: the list is not sorted, or has duplicates";
    const Member* coordinator = view.find(view.id.coordinator);
    const bool is_whole =
        coordinator != nullptr && coordinator->incarnation == view.id.coordinator_incarnation;
    return is_whole ? "" : "view: the coordinator is not in the list of members";
}

// Node states as Heartbeat names them.
enum class NodeStatus : std::uint8_t { kInit, kUp, kActive, kDead };
HB_VALUES(NodeStatus, kInit, kDead)

// Of a ping node: not judged yet, answers (Heartbeat's word), does not.
enum class PingState : std::uint8_t { kInit, kPing, kDead };
HB_VALUES(PingState, kInit, kDead)

// Of what has to be the same on all nodes (common/config/compare.hpp). 0: not said.
struct ConfigDigests {
    std::uint64_t ha_cf = 0;
    std::uint64_t haresources = 0;
    HB_FIELDS(ConfigDigests, HB_F(ha_cf), HB_F(haresources))
};
// Which files differ, of two nodes that both said.
struct ConfigDifference {
    bool ha_cf = false;
    bool haresources = false;
    [[nodiscard]] bool any() const { return ha_cf || haresources; }
    HB_FIELDS(ConfigDifference, HB_F(ha_cf), HB_F(haresources))
};
[[nodiscard]] constexpr ConfigDifference difference(const ConfigDigests& a,
                                                    const ConfigDigests& b) {
    const auto differs = [](std::uint64_t x, std::uint64_t y) {
        return x != 0 && y != 0 && x != y;
    };
    return {differs(a.ha_cf, b.ha_cf), differs(a.haresources, b.haresources)};
}

// Topic `view`, by hb-membership.
struct ViewTopic {
    Incarnation incarnation;
    NodeId follows{};
    std::optional<View> accepted;
    bool installed = false;  // said by the coordinator of `accepted` only
    Duration deadtime{};     // announced; peers judge us by it
    NodeStatus status = NodeStatus::kInit;
    ConfigDigests config;
    WitnessWord witness;  // Q2
    FilesNumber files;    // in force here
    Release release;
    std::optional<bool> hears_witness = {};  // in time (Q12); none: it has none
    DataEntries data = {};                   // on disk here (D1)
    bool writes_data = false;                // other entries are on their way to the disk
    HB_FIELDS(ViewTopic, HB_F(incarnation), HB_F(follows), HB_F(accepted), HB_F(installed),
              HB_F(deadtime, Deadtime{}), HB_F(status), HB_F(config, Spread{}),
              HB_F(witness, Spread{}), HB_F(files, OrNone{}), HB_F(release, Spread{}),
              HB_F(hears_witness, YesOrNo{}), HB_F(data, Most{limits::kDataSets}),
              HB_F(writes_data))
};
inline std::string_view fault(const ViewTopic& topic) {
    return topic.installed && !topic.accepted ? "installed: without a view" : "";
}

enum class GroupState : std::uint8_t {
    kUnknown,
    kStopped,
    kStarting,
    kRunning,
    kStopping,
    kFailed
};
HB_VALUES(GroupState, kUnknown, kFailed)

// A transition of one group: the row that began it, named alike on every node (T6). Rows that leave
// the group where it runs carry it on, also from view to view.
struct TransitionId {
    std::uint64_t view = 0;  // number of the view; 0: none known
    std::uint64_t row = 0;   // version of the row in it
    std::uint32_t mark = 0;  // of the whole view id and the group: view numbers are used again
    [[nodiscard]] explicit operator bool() const { return view != 0; }
    auto operator<=>(const TransitionId&) const = default;
    HB_FIELDS(TransitionId, HB_F(view, Given{}), HB_F(row, Given{}),
              HB_F(mark, Within{0, (1 << 24) - 1}))
};

// Maintenance of one group: one value for the whole cluster (M1). Of two, the greater is valid.
struct Maintenance {
    std::uint64_t counter = 0;  // 0: never asked for
    NodeId by{};                // where it was asked for
    bool on = false;
    // N9: no change ends it. The flag has no part in the order.
    bool by_admin = false;
    std::weak_ordering operator<=>(const Maintenance& other) const {
        return std::tie(counter, by, on) <=> std::tie(other.counter, other.by, other.on);
    }
    HB_FIELDS(Maintenance, HB_F(counter, Given{}), HB_F(by), HB_F(on), HB_F(by_admin))
};

// O1: whether an admin has stopped a group. Of two values, the greater is valid.
struct RunOrder {
    std::uint64_t counter = 0;  // 0: the group was never stopped
    bool is_stopped = false;
    auto operator<=>(const RunOrder&) const = default;
    HB_FIELDS(RunOrder, HB_F(counter, Given{}), HB_F(is_stopped))
};

// That a node held a group in maintenance, and whether it still may (M4). Of two of the same node
// the greater is newer.
struct Keeper {
    std::uint64_t generation = 0;  // of that node's life
    std::uint64_t step = 0;        // counted by itself
    bool released = false;         // it let go, or is known to be off
    auto operator<=>(const Keeper&) const = default;
    HB_FIELDS(Keeper, HB_F(generation), HB_F(step), HB_F(released))
};

// H7: what the nodes have learned about the TCP ports of a group. Of two values, the one with more
// resets counts; equal ones are merged.
struct LearnedPorts {
    static constexpr std::size_t kMost = 16;

    std::uint32_t resets = 0;
    std::set<std::uint32_t> listened;
    std::set<std::uint32_t> reached;  // from a node that did not run the group
    HB_FIELDS(LearnedPorts, HB_F(resets), HB_F(listened, Most{kMost}), HB_F(reached, Most{kMost}))
};

// What a node says of one group. `bar`: "never again shall I start this group under a row of this
// view with version <= bar, nor under any row of an earlier view".
struct GroupReport {
    std::uint64_t bar = 0;
    GroupState state = GroupState::kUnknown;
    Conditions conditions;                // the detail of kStartFailed is in `reason`
    bool move_away = false;               // standby as Heartbeat means it: one-shot
    bool wanted = false;                  // takeover asked for here: one-shot
    bool pinned = false;                  // the owner repeats its row's pin
    std::uint64_t pinned_generation = 0;  // generation of the preferred node when it was pinned
    std::string reason;                   // why it is in this state, for people
    std::string gate_reason;     // while we own the row and may not start it: why, for people
    std::string gate_rule;       // ... and the rule of the gate; empty: one of T9
    bool weak_evidence = false;  // started without a control on its interface (G8)
    bool given_up = false;       // with kStartFailed: so often that the group counts as failed
    unsigned failures = 0;       // starts that failed here in a row, for our own successor
    // A move asked for at this node: one-shot. `move_back`: and pinned no longer.
    std::optional<NodeId> move_to;
    bool move_back = false;
    Maintenance maintenance;
    std::map<NodeId, Keeper> keepers;
    bool port_silent = false;  // the owner has not answered yet on an interface of the group
    // That brought it into this state here, as far as a row did, or answers it.
    TransitionId transition;
    // Fingerprints of its resources (L9). They are sent only while a peer has another haresources.
    std::vector<std::uint64_t> resources;
    bool no_arp = false;       // it has addresses, and no peer can ask the network for any of them
    Duration longest_stop{};   // on this node (L12); 0: none is known
    bool is_unsteady = false;  // H8: the group does not fail back to this node yet
    LearnedPorts ports;
    RunOrder order;
    bool is_restarting = false;  // O3
    bool has_recovered = false;  // T10: a failure has ended by itself, so nothing fails back
    bool reads_disks = false;    // H9: the last read of each shared disk has succeeded
    // The owner tells the spare nodes what a start needs. These are the ports that the group has
    // opened at all addresses, and the images that it runs (hb-resource/groups/start_needs.hpp).
    static constexpr std::size_t kMostNeeds = 32;
    std::set<std::uint32_t> wide_ports;
    std::vector<std::uint64_t> images;
    std::vector<std::uint64_t> accounts;  // of its services, if it has a disk; in the same manner
    std::optional<DrainReport> drain;
    // H7: a spare node names the ports that it tries in vain. The owner names those of them on
    // which it accepts connections from other hosts all the same.
    std::set<std::uint32_t> missed_ports;
    std::set<std::uint32_t> visited_ports;
    bool times_out = false;      // T4: kIll says only that a server takes no connection
    bool is_latched = false;     // T4: such a timeout is only reported, and nothing fails back
    bool is_answered = false;    // it waits here, and an unreachable node answers for its address
    bool is_last_owner = false;  // G17: of its shared disk, which no other node has had since
    std::optional<ReservationReport> reservation;
    std::string no_reservation;  // G19: what is wrong with the disk on this node, for people
    HB_FIELDS(GroupReport, HB_F(bar), HB_F(state), HB_F(conditions, Translated{}), HB_F(move_away),
              HB_F(wanted), HB_F(pinned), HB_F(pinned_generation), HB_F(reason, Shared{}),
              HB_F(gate_reason, Shared{}), HB_F(weak_evidence), HB_F(given_up), HB_F(failures),
              HB_F(move_to), HB_F(move_back), HB_F(maintenance, OrNone{}),
              HB_F(keepers, Most{limits::kNodes}, Given{}), HB_F(port_silent),
              HB_F(transition, OrNone{}), HB_F(gate_rule, Shared{}),
              HB_F(resources, Most{limits::kResourcesPerGroup}), HB_F(no_arp), HB_F(longest_stop),
              HB_F(is_unsteady), HB_F(ports, OrNone{}), HB_F(order, OrNone{}), HB_F(is_restarting),
              HB_F(has_recovered), HB_F(reads_disks), HB_F(wide_ports, Most{kMostNeeds}),
              HB_F(images, Most{kMostNeeds}), HB_F(accounts, Most{kMostNeeds}), HB_F(drain),
              HB_F(missed_ports, Most{LearnedPorts::kMost}),
              HB_F(visited_ports, Most{LearnedPorts::kMost}), HB_F(times_out), HB_F(is_latched),
              HB_F(is_answered), HB_F(is_last_owner), HB_F(reservation),
              HB_F(no_reservation, Shared{}))
};

// G13: what a node of a pair says about the watchdogs.
struct PairWatchdogReport {
    bool is_armed = false;        // its own resets it if it cannot let go without the witness
    bool trusts_peer = false;     // the peer has said the same, and that is on this node's disk
    bool relies_on_vote = false;  // Q15: it counts on the peer to need the witness still
    HB_FIELDS(PairWatchdogReport, HB_F(is_armed), HB_F(trusts_peer), HB_F(relies_on_vote))
};

// Topic `report`, by hb-resource.
struct Report {
    Incarnation incarnation;     // of the hb-resource process
    std::optional<ViewId> view;  // accepted by this process; none: no view yet
    bool standby = false;        // lasting: hactl standby --stay
    bool leaving = false;
    bool isolated = false;
    // Counts gaps of the host (L5): a new value makes a new publication, for which hb-comm waits
    // before its first frame after a gap.
    std::uint64_t thaws = 0;
    bool quorum_ignored = false;  // by an admin, for this view: for our own successor
    std::string fence_trouble;    // its fence devices do not answer, for people
    // Which groups there are here, of which resources (L9). 0: what a reload took out is not gone
    // yet, or this node is older than that.
    std::uint64_t haresources = 0;
    std::set<MacAddress> macs;  // with which this node answers for addresses of groups
    GroupMap<GroupReport> groups;
    bool is_removing = false;      // what a reload took out is being stopped, or has failed to stop
    std::string leftover;          // which of that has failed to stop or is left alone, for people
    bool no_ping_answers = false;  // so this node would take nothing over (G7)
    std::vector<DataReport> data;
    RoutingReport routing;
    bool tests_itself = false;      // only 0.5.0 reads it
    std::uint32_t lost_routes = 0;  // H6: 1 stands for IPv4, and 2 for IPv6
    bool takes_orders = false;      // only 0.5.0 reads it
    bool has_unsaved_orders = false;
    bool standby_persists = false;
    NodeSet lost;                       // O5: off, by an admin's word
    std::optional<PassedRequest> asks;  // O4
    std::vector<PassedAnswer> answers;
    std::optional<std::uint32_t> working_routes;  // H6
    bool has_false_device = false;                // G14: `fence_trouble` is about a lie
    bool has_slow_device = false;                 // G16: it is only about a slow device
    NodeSet ordered_off;  // G16: heard, but an order to switch them off may still take effect
    PairWatchdogReport watchdog;
    bool drains = false;            // K4: it has a `drain` line
    bool is_host_stopping = false;  // it leaves because its host is being shut down
    // G18: the host's own addresses, if a group has none. `macs` then has their MAC addresses too.
    static constexpr std::size_t kMostOwnAddresses = 16;
    std::vector<IpAddress> own_addresses;
    NodeSet remembered;  // H8: members that this host has known in an earlier generation
    HB_FIELDS(Report, HB_F(incarnation), HB_F(view), HB_F(standby), HB_F(leaving), HB_F(isolated),
              HB_F(thaws), HB_F(quorum_ignored), HB_F(fence_trouble, Shared{}), HB_F(haresources),
              HB_F(macs, Most{limits::kMacs}), HB_F(is_removing), HB_F(leftover, Shared{}),
              HB_F(no_ping_answers), HB_F(data, Most{limits::kDataSets}), HB_F(routing, OrNone{}),
              HB_F(tests_itself), HB_F(lost_routes), HB_F(takes_orders), HB_F(has_unsaved_orders),
              HB_F(standby_persists), HB_F(lost), HB_F(asks), HB_F(answers, Most{limits::kNodes}),
              HB_F(working_routes), HB_F(has_false_device), HB_F(has_slow_device),
              HB_F(ordered_off), HB_F(watchdog, OrNone{}), HB_F(drains), HB_F(is_host_stopping),
              HB_F(own_addresses, Most{kMostOwnAddresses}), HB_F(remembered),
              HB_F(groups, Most{limits::kGroups}, Name{limits::kGroupNameBytes}))
};

// These add the conditions that follow from the other members of a report.
[[nodiscard]] Conditions conditions_in(const GroupReport& group);
[[nodiscard]] Conditions conditions_in(const Report& node, const GroupName& group);

// How an owner was connected when somebody wanted the group there (T4).
struct AsWanted {
    bool no_carrier = false;
    std::optional<std::uint32_t> reached;  // ping nodes; not known then: the first opinion tells
    HB_FIELDS(AsWanted, HB_F(no_carrier), HB_F(reached))
};

struct Row {
    std::uint64_t version = 0;  // counts per group within a view, from 1
    NodeId owner{};
    std::uint64_t pred = 0;  // version of the row that this one replaces, 0 in a new view
    bool pinned = false;
    std::uint64_t pinned_generation = 0;
    std::string reason;  // why it changed last
    // What T4 compares with, for the author's next life and for whoever coordinates then.
    std::optional<AsWanted> as_wanted;
    std::uint32_t reach_moves = 0;        // for hb-ipfail's sake, in a row
    std::optional<MonoTime> reach_moved;  // the newest, by the clock of the author's host
    TransitionId transition;              // that it begins, or carries on
    Cause cause;                          // of `reason`
    Duration hold{};                      // the next move for connectivity or health waits so long
    bool follows_timeout = false;         // the owner before lost the group for `times_out`
    HB_FIELDS(Row, HB_F(version, Given{}), HB_F(owner), HB_F(pred), HB_F(pinned),
              HB_F(pinned_generation), HB_F(reason, Shared{}), HB_F(as_wanted), HB_F(reach_moves),
              HB_F(reach_moved), HB_F(transition, OrNone{}), HB_F(cause, Spread{}), HB_F(hold),
              HB_F(follows_timeout))
};
inline std::string_view fault(const Row& row) {
    return row.pred >= row.version ? "row: its version is not newer than the previous version" : "";
}

// Topic `table`, by hb-resource of the coordinator.
struct Table {
    ViewId view;
    GroupMap<Row> rows;
    HB_FIELDS(Table, HB_F(view), HB_F(rows, Most{limits::kGroups}, Name{limits::kGroupNameBytes}))
};

// Topic `ipfail`, by hb-ipfail.
struct PingReport {
    std::vector<std::string> reachable;  // names of the ping nodes and groups that answer
    // Those of them that are late, or came back a moment ago: a reason to keep, none to move here.
    std::vector<std::string> unsure;
    [[nodiscard]] std::size_t sure() const { return reachable.size() - unsure.size(); }
    HB_FIELDS(PingReport, HB_F(reachable, Most{limits::kPingNodes}, Name{limits::kPingNameBytes}),
              HB_F(unsure, Reachable{}))
};
inline std::string_view fault(const PingReport& report) {
    for (auto at = report.reachable.begin(); at != report.reachable.end(); ++at)
        if (std::find(report.reachable.begin(), at, *at) != at) return "reachable: one twice";
    return "";
}

[[nodiscard]] std::string to_string(const ConfigDifference& d);  // "ha.cf and haresources"
[[nodiscard]] const char* to_string(GroupState s);
[[nodiscard]] const char* to_string(NodeStatus s);
[[nodiscard]] const char* to_string(PingState s);  // "init", "ping", "dead"
// Of the transition that this row begins.
[[nodiscard]] TransitionId transition_id(const ViewId& view, const GroupName& group,
                                         std::uint64_t version);
[[nodiscard]] std::string to_string(const TransitionId& id);  // "8.2-9c41e0"
[[nodiscard]] std::string to_string(const ViewId& id);        // "5/node-rank/gen.respawn" for logs

}  // namespace hb
