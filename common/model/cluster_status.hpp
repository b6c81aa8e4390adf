// The state of the cluster as people and scripts read it: every group with its owner, its state and
// the reason. Composed in one place, by hb-membership of the node that was asked, from what it
// knows; hactl only prints it. Pure functions of their arguments.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/checks_topic.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"
#include "common/model/link_state.hpp"
#include "common/model/outage_record.hpp"
#include "common/model/readiness.hpp"
#include "common/model/status_view.hpp"
#include "common/model/witness.hpp"

namespace hb {

// One link to a peer.
struct LinkStatus {
    std::string name;  // "eth1"
    ipc::LinkState state;
    std::optional<Duration> heard_ago;   // while nothing is heard; none: never heard on it
    std::optional<Duration> newest_ago;  // since anything came on it
    ipc::LinkQuality quality;            // about a second old
    std::string refused;                 // frames that come on it and are not taken, and why
    HB_FIELDS(LinkStatus, HB_F(name, Name{limits::kLinkNameBytes}), HB_F(state, Spread{}),
              HB_F(heard_ago), HB_F(newest_ago), HB_F(quality, Spread{}), HB_F(refused))
};

struct NodeSummary {
    std::string name;
    NodeStatus status = NodeStatus::kInit;
    bool in_view = false;
    bool standby = false;  // lasting
    bool leaving = false;
    bool isolated = false;
    std::optional<Duration> heard_ago;
    std::vector<LinkStatus> links;
    std::string fence_trouble;        // what is wrong with the fence devices that it uses
    ConfigDifference config_differs;  // from that of the node that was asked
    std::vector<CheckState> checks;   // of health; none of a node that is not heard
    Release release;                  // not known of a node that is dead
    // These three as in Report.
    bool is_removing = false;
    std::string leftover = {};
    bool no_ping_answers = false;
    std::vector<HostTrouble> troubles = {};  // none of a node that is not heard
    HostRecord record = {};                  // empty for a node that is not heard
    RoutingReport routing = {};              // the same
    bool takes_orders = false;               // these three as in Report
    bool has_unsaved_orders = false;
    bool standby_persists = false;
    bool is_lost = false;  // an admin has told the node that was asked that this one is off (O5)
    bool has_false_device = false;  // G14
    bool has_slow_device = false;   // G16
    bool is_shut_down = false;      // its host, in order; also while that is under way
    HB_FIELDS(NodeSummary, HB_F(name, Name{limits::kNodeNameBytes}), HB_F(status), HB_F(in_view),
              HB_F(standby), HB_F(leaving), HB_F(isolated), HB_F(heard_ago),
              HB_F(links, Most{limits::kMedia}), HB_F(fence_trouble),
              HB_F(config_differs, Spread{}), HB_F(checks, Most{limits::kHealthChecks}),
              HB_F(release, Spread{}), HB_F(is_removing), HB_F(leftover), HB_F(no_ping_answers),
              HB_F(troubles, Most{HostTrouble::kMost}), HB_F(record, Spread{}), HB_F(takes_orders),
              HB_F(has_unsaved_orders), HB_F(standby_persists), HB_F(is_lost),
              HB_F(has_false_device), HB_F(has_slow_device), HB_F(routing, OrNone{}),
              HB_F(is_shut_down))
};

// A ping node, as the node that was asked sees it.
struct PingSummary {
    std::string name;
    PingState status = PingState::kInit;
    bool late = false;
    std::optional<Duration> answered_ago;  // since the newest request that was answered was sent
    ipc::PingQuality quality;
    HB_FIELDS(PingSummary, HB_F(name, Name{limits::kPingNameBytes}), HB_F(status), HB_F(late),
              HB_F(answered_ago), HB_F(quality, Spread{}))
};

// Where a group is going, and what admins have asked for it at the node that was asked. A request
// that is neither here nor granted by the table was cancelled.
struct GroupCourse {
    NodeId destination{};  // the owner that the table names
    bool pinned = false;
    bool move_away = false;  // these three as in GroupReport
    bool wanted = false;
    std::optional<NodeId> move_to;
    bool stays_by_request = false;     // an admin sent it there although a check failed there
    Duration hold{};                   // as in Row
    bool stays_after_timeout = false;  // its check times out, and the latch keeps it there (T4)
    HB_FIELDS(GroupCourse, HB_F(destination), HB_F(pinned), HB_F(move_away), HB_F(wanted),
              HB_F(move_to), HB_F(stays_by_request), HB_F(hold), HB_F(stays_after_timeout))
};

// The health check that keeps a group from being served on a node.
struct FailingCheck {
    NodeId node{};
    std::string check;      // its shortest name: "/healthz"
    std::string said;       // "HTTP status 404"
    std::string unit = {};  // that it asks for; empty: it is of another kind
    // It runs on all nodes, but evidently asks a resource that runs only on the owner.
    bool lacks_on_owner = false;
    std::uint32_t line = 0;  // of ha.cf
    HB_FIELDS(FailingCheck, HB_F(node), HB_F(check), HB_F(said), HB_F(unit), HB_F(lacks_on_owner),
              HB_F(line))
};

// As in common/config/services.hpp.
struct ServiceSummary {
    std::string name;
    bool runs_on_all_hosts = false;  // then the name is that of its unit
    std::string checked = {};        // for people: how it is checked, and what goes unnoticed
    HB_FIELDS(ServiceSummary, HB_F(name), HB_F(runs_on_all_hosts), HB_F(checked))
};

// A stop that took longer than the peers of a node that is cut off would wait (L12).
struct SlowStop {
    NodeId node{};
    Duration took{};
    Duration allowed{};
    Duration handover{};     // with which it would fit
    bool is_unsafe = false;  // removing the group's addresses in time does not prevent the harm
    HB_FIELDS(SlowStop, HB_F(node), HB_F(took), HB_F(allowed), HB_F(handover), HB_F(is_unsafe))
};

// The end of a group's newest outage, unless the loss of its node caused that.
struct Recovery {
    std::uint64_t number = 0;  // counts them since hb-membership started
    Duration after{};
    std::string text;  // "nginx hung on node1; node2 serves it again after 8 s"
    HB_FIELDS(Recovery, HB_F(number), HB_F(after), HB_F(text, Sentence{limits::kEventTextBytes}))
};

struct GroupSummary {
    GroupName name;
    NodeId preferred{};
    // Who runs it or, when nobody does, who is to run it. None: nobody, or it cannot be known.
    std::optional<NodeId> owner;
    // On the owner; kStopped: no node that is heard runs it; kUnknown: it cannot be known.
    GroupState state = GroupState::kUnknown;
    std::string reason;                    // why it is where it is, or why it is not started
    std::optional<Duration> age;           // since owner or state changed, as seen from this node
    std::map<NodeId, GroupState> by_node;  // what nodes that are heard report
    bool maintenance = false;              // left alone, by the newest word that is heard
    // Every member of the view has that word, and knows who keeps the group.
    bool maintenance_known = false;
    TransitionId transition;  // that it is in; none known: an empty one
    // Nothing that is configured keeps two nodes that lose sight of each other from both running
    // it.
    bool may_run_twice = false;
    std::string label;         // of haresources, for people; may be empty
    bool unreachable = false;  // its network has no carrier where it runs
    std::string shares;        // a service or disk that another group has, too; empty: none
    std::string blocked_by;    // the rule of the protocol that keeps it from being started
    // None: the table has no row, or this node has not reported.
    std::optional<GroupCourse> course;
    Cause cause = {};                       // with which `reason` begins
    std::optional<NodeId> decided_by = {};  // the coordinator, if that is a decision of its table
    std::string remarks = {};               // the rest of `reason`
    std::vector<IpAddress> routed = {};     // its addresses that BGP announces
    // For people: "10.0.0.5, 10.0.0.6". A long list is cut. Older daemons leave it empty.
    std::string addresses = {};
    // For how long clients have been without it, through all attempts to start the group.
    std::optional<Duration> down_for = {};
    // Older daemons have these two only within `reason`.
    std::string waits_for = {};                     // `blocked_by` in words
    std::vector<FailingCheck> failing_checks = {};  // at most one for each node
    std::optional<SlowStop> slow_stop = {};         // the longest, of the nodes that are heard
    bool maintenance_by_admin = false;              // as in Maintenance
    std::map<NodeId, Conditions> conditions = {};   // as the nodes that are heard report them
    bool is_stopped = false;                        // by an admin (O1)
    bool order_known = false;      // all nodes that are heard, and take orders, agree on that
    bool is_outage = false;        // it is down, and not just for a planned move or its first start
    std::string shared_disk = {};  // its first one
    bool is_risk_accepted = false;    // `may_run_twice` is no problem, by the admin's word
    bool waits_for_proof = false;     // G17: after a failure of its owner
    std::string no_reservation = {};  // G19: why that is no proof
    bool is_disk_being_tested = false;
    std::string no_proof = {};  // why a takeover would have to wait for an admin (G13)
    std::vector<ServiceSummary> services = {};
    bool has_only_addresses = false;             // on its line of haresources
    std::set<std::uint32_t> visited_ports = {};  // as the owner reports them (H7)
    bool is_answered = false;                    // as in GroupReport, on any node that is heard
    Recovery recovery = {};
    [[nodiscard]] const std::string& shown() const { return label.empty() ? name : label; }
    [[nodiscard]] const Conditions& on(NodeId node) const;
    // Returns the detail for each node that has this condition.
    [[nodiscard]] std::map<NodeId, std::string> nodes_with(ConditionKind kind) const;
    [[nodiscard]] bool has(ConditionKind kind) const { return !nodes_with(kind).empty(); }
    HB_FIELDS(GroupSummary, HB_F(name, Name{limits::kGroupNameBytes}), HB_F(preferred), HB_F(owner),
              HB_F(state), HB_F(reason, Sentence{limits::kEventTextBytes}), HB_F(age),
              HB_F(by_node, Most{limits::kNodes}, Given{}), HB_F(maintenance),
              HB_F(maintenance_known), HB_F(transition, OrNone{}), HB_F(may_run_twice),
              HB_F(label, NameOrNone{limits::kGroupNameBytes}), HB_F(unreachable), HB_F(shares),
              HB_F(blocked_by), HB_F(course), HB_F(cause, Spread{}), HB_F(decided_by),
              HB_F(remarks, Sentence{limits::kEventTextBytes}), HB_F(waits_for),
              HB_F(failing_checks, Most{limits::kNodes}),
              HB_F(routed, Most{limits::kRoutedAddresses}), HB_F(addresses), HB_F(down_for),
              HB_F(slow_stop), HB_F(maintenance_by_admin), HB_F(conditions, Translated{}),
              HB_F(is_stopped), HB_F(order_known), HB_F(is_outage), HB_F(shared_disk),
              HB_F(is_risk_accepted), HB_F(waits_for_proof), HB_F(no_reservation),
              HB_F(is_disk_being_tested), HB_F(no_proof),
              HB_F(services, Most{limits::kResourcesPerGroup + limits::kHealthChecks}),
              HB_F(visited_ports, Most{LearnedPorts::kMost}), HB_F(has_only_addresses),
              HB_F(is_answered), HB_F(recovery, OrNone{}))
};

// Appends to `reason` and `remarks`.
void add_remark(GroupSummary& group, const std::string& text);

// The majority rule, as the node that was asked sees it: no group is started where fewer nodes than
// `needed` are in the view, unless an admin said so for this view ("hactl quorum ignore").
struct QuorumSummary {
    std::uint32_t present = 0;  // in the view; 0: in no view
    std::uint32_t needed = 0;
    bool ignored = false;
    [[nodiscard]] bool held() const { return present >= needed; }
    HB_FIELDS(QuorumSummary, HB_F(present), HB_F(needed, Given{}), HB_F(ignored))
};

// The witness of two nodes, as the node that was asked sees it (docs/guide/witness.md).
struct WitnessSummary {
    std::string host;  // of ha.cf
    bool heard = false;
    WitnessWord word;
    std::optional<NodeId> vote;  // which node has it
    std::optional<WitnessDoubt> doubt = {};
    Duration round_trip{};          // zero: not known
    Duration longest_round_trip{};  // with which it counts
    WitnessSilence silence{};       // why it is not heard
    bool behind = false;            // it is not yet in the round of `word`
    bool cannot_write = false;
    bool hears_both = false;
    bool bars_peer = false;  // it would keep the absent peer from starting alone
    bool peer_ignores_vote = false;
    std::uint32_t release = 0;  // as in WitnessFrame
    [[nodiscard]] bool counts() const { return word.step() == WitnessWord::Step::kWith && !behind; }
    HB_FIELDS(WitnessSummary, HB_F(host, Name{limits::kEventTextBytes}), HB_F(heard),
              HB_F(word, Spread{}), HB_F(vote), HB_F(doubt), HB_F(round_trip),
              HB_F(longest_round_trip), HB_F(silence, OrUnknown{}), HB_F(behind),
              HB_F(cannot_write), HB_F(hears_both), HB_F(bars_peer), HB_F(peer_ignores_vote),
              HB_F(release))
};

// The means by which a replica may replace a primary that is gone (D5).
enum class DataFailover : std::uint8_t { kUnknown, kByAdmin, kRisky, kVote, kFencing, kThirdNode };
HB_VALUES(DataFailover, kUnknown, kThirdNode)

struct CopySummary {
    NodeId node{};
    std::optional<DataReport> report;  // none: the node is not heard, or has not reported
    HB_FIELDS(CopySummary, HB_F(node), HB_F(report))
};

// One set of replicated data.
struct DataSummary {
    DataName name;
    GroupName group;
    DataRecord record;                // the newest that any node has reported
    std::vector<CopySummary> copies;  // by rank
    DataFailover failover{};
    bool needs_two = false;  // copies=2
    bool is_risk_accepted = false;

    // Returns null unless a node that is heard runs the primary.
    [[nodiscard]] const CopySummary* primary() const;
    // Is this copy in the in-sync set?
    [[nodiscard]] bool is_in_sync(const CopySummary& copy) const;
    // D12: an admin has forced the copy on this node, which has not been promoted yet.
    [[nodiscard]] bool is_chosen(NodeId node) const;
    // Returns nothing unless the copy is connected to the primary.
    [[nodiscard]] std::optional<std::uint64_t> lag_of(const CopySummary& copy) const;
    HB_FIELDS(DataSummary, HB_F(name, Name{limits::kGroupNameBytes}),
              HB_F(group, Name{limits::kGroupNameBytes}), HB_F(record),
              HB_F(copies, Most{limits::kNodes}), HB_F(failover, OrUnknown{}), HB_F(needs_two),
              HB_F(is_risk_accepted))
};

struct ClusterStatus {
    NodeId self{};
    std::vector<NodeSummary> nodes;    // by rank
    std::vector<GroupSummary> groups;  // in the order of haresources
    std::optional<ViewId> view;        // accepted by this node
    bool installed = false;
    std::vector<PingSummary> pings;         // in the order of ha.cf
    std::optional<QuorumSummary> quorum;    // none: the rule does not apply
    std::optional<WitnessSummary> witness;  // none: ha.cf names none
    bool is_removing = false;  // what a reload took out of haresources is not gone from this node
    // Keys of the problems that are still young enough to be steps of a change
    // (common/status/verdict.hpp).
    std::vector<std::uint64_t> passing = {};
    bool knows_passing = false;                // only the hactl of 0.5.0 reads it
    std::vector<DataSummary> data = {};        // in the order of haresources
    std::optional<OutageRecord> outages = {};  // older daemons keep none
    // For so much longer this node waits for nodes that it has not heard since its start.
    std::optional<Duration> first_wait = {};
    std::optional<HostReadiness> readiness = {};
    HB_FIELDS(ClusterStatus, HB_F(self), HB_F(nodes, Most{limits::kNodes}),
              HB_F(groups, Most{limits::kGroups}), HB_F(view), HB_F(installed),
              HB_F(pings, Most{limits::kPingNodes}), HB_F(quorum), HB_F(witness), HB_F(is_removing),
              HB_F(passing, Most{limits::kPassingProblems}), HB_F(knows_passing),
              HB_F(data, Most{limits::kDataSets}), HB_F(outages), HB_F(first_wait), HB_F(readiness))
};
// All that it names is among its nodes.
[[nodiscard]] std::string_view fault(const ClusterStatus& status);

// Returns all conditions that bear on a takeover by this node. Giving the group away does not last,
// and is left out.
[[nodiscard]] Conditions spare_conditions(const ClusterStatus& status, const GroupSummary& group,
                                          NodeId node);

// No reachable node has the group, but a node that is out of reach shows signs of life: its address
// answers, or the witness hears it. If the group failed there, that node would report the outage.
[[nodiscard]] bool seems_served_elsewhere(const ClusterStatus& status, const GroupSummary& group);

// Returns false if the node that was asked cannot know what the other nodes run: it is starting,
// has no quorum, or lacks a group that a peer beyond its reach may be serving.
[[nodiscard]] bool sees_cluster(const ClusterStatus& status);

struct ConfiguredGroup {
    GroupName name;
    NodeId preferred{};
    std::string label = {};
    std::string shares = {};     // as in GroupSummary
    std::string addresses = {};  // likewise
    std::vector<IpAddress> routed = {};
    std::vector<ServiceSummary> services = {};
    bool has_only_addresses = false;
    [[nodiscard]] const std::string& shown() const { return label.empty() ? name : label; }
};

// `groups` in the order of haresources. `age` of the groups stays empty.
[[nodiscard]] ClusterStatus compose_status(const StatusView& view,
                                           const std::vector<ConfiguredGroup>& groups,
                                           MonoTime now);

// For a tool that asked the daemons of its own host. If they do not tell their version, they are
// older than the tool, which was installed over them.
void note_older_daemons(ClusterStatus& status);

// For clusters to which the rule applies.
[[nodiscard]] QuorumSummary quorum_in(const StatusView& view);

// Do they differ in anything but ages? (Is there something to tell those who watch?)
[[nodiscard]] bool differ(const ClusterStatus& a, const ClusterStatus& b);

}  // namespace hb
