// Situation: what this node knows of the cluster, as the other processes told it, and a read-only
// view of its groups. The inputs of OwnershipCore write it; the parts that decide get it as const.
#pragma once

#include <optional>
#include <string>

#include "common/base/time.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_map.hpp"
#include "daemons/hb-resource/ownership/departure.hpp"
#include "daemons/hb-resource/ownership/group_list.hpp"
#include "daemons/hb-resource/ownership/old_deadtimes.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"

namespace hb::resource {

// Whether it runs Heartbeat itself (G11), by hb-comm's word.
struct OldHeartbeatFacts {
    bool runs = false;
    bool before = false;  // as an hb-comm knew that is gone: its successor has not heard it yet
    Duration hold{};      // how long it has to be silent to be gone
    MonoTime unsure_until = kNever;
};

struct PeerFacts {
    ipc::PeerStatus status;
    std::optional<Report> report;
    std::optional<Table> table;
    std::optional<PingReport> ping;
    std::uint64_t known_generation = 0;  // newest ever heard, whichever hb-membership heard it
    std::uint64_t met_generation = 0;    // in which it last shared a view with this node
    OldHeartbeatFacts old_heartbeat;

    [[nodiscard]] bool is_heard() const { return status.hearing == ipc::Hearing::kHeard; }
};

struct Situation {
    Situation(OwnershipSettings settings, const GroupList& list, MonoTime now);

    OwnershipSettings s;
    MonoTime born;
    OldDeadtimes old_deadtimes;  // L8
    Departure departure;
    bool standby = false;           // asked for by an admin, lasting
    bool membership_there = false;  // MembershipReady came
    bool view_told = false;         // and then its view (T9.1)
    std::optional<View> view;
    std::optional<ViewId> remembered_view;  // our predecessor's, until hb-membership names the view
    std::vector<OwnNetwork> networks;
    bool view_installed = false;
    MonoTime view_since{};
    bool view_merges = true;   // nodes that were apart, maybe
    NodeMap<PeerFacts> peers;  // every other configured node
    ipc::FilesStanding files;  // as hb-master said last
    const GroupsByName& groups;
    const GroupsByName& retired;  // no longer ours, in no report, being stopped (L9)

    [[nodiscard]] const std::string& name_of(NodeId n) const { return s.config.nodes.at(rank(n)); }
    [[nodiscard]] bool in_view(NodeId n) const { return view && view->contains(n); }
    [[nodiscard]] std::optional<NodeId> node_with(const MacAddress& mac) const;
    // From the wish to leave on, eligible for nothing (T12).
    [[nodiscard]] bool is_on_standby() const {
        return standby || (departure.is_asked() && !s.dropped.t12_standby);
    }
    [[nodiscard]] bool i_coordinate() const { return view && view->id.coordinator == s.self; }

    // The report of a peer, if it is of the present view.
    [[nodiscard]] const Report* report_of(NodeId peer) const;
    // What it says of the group there; none: nothing yet, or it has no such group.
    [[nodiscard]] const GroupReport* said_by(NodeId peer, const GroupName& group) const;
    [[nodiscard]] bool all_reported() const;
    // Does a member still ask its kernel what is there of it?
    [[nodiscard]] bool any_unknown(const Group& g) const;
    // What is wrong with the group on a peer, by its report of the present view.
    [[nodiscard]] Conditions conditions_of(NodeId peer, const GroupName& name) const;
    // May another member be given the group, by its report?
    [[nodiscard]] bool another_is_eligible(const GroupName& name) const;
    // ... or has it, or may have it?
    [[nodiscard]] bool another_may_have(const GroupName& name) const;
    [[nodiscard]] bool another_is_stopping(const Group& g) const;

    [[nodiscard]] bool holds_anything() const;
    // Whether this node would be the group's first owner in this view. A later row can name the
    // first owner too: after a reload has added the group, or if the first choice never started it.
    [[nodiscard]] bool has_no_owner_yet(const Group& g) const;
    // L9: a member with another haresources runs a resource of this group in another group.
    [[nodiscard]] bool is_regrouped(const Group& g) const;
    // Returns a standing without any fault for a group that has no files.
    [[nodiscard]] const ipc::GroupStanding& files_of(const Group& g) const;
    // Of a group of ours, what its report says for the coordinator, apart from its conditions.
    [[nodiscard]] GroupReport own_report(const Group& g) const;
    // L9: what was taken out of the group and is not gone yet; the group that it was taken from.
    [[nodiscard]] const Group* removed_part_of(const Group& g) const;
    [[nodiscard]] const Group* whole_of(const GroupName& part) const;

    // Does an admin mean this group?
    [[nodiscard]] bool in_scope(const Group& g, const ipc::AdminRequest& r) const;

    // The shortest, and the longest, that a peer may go by (L8).
    [[nodiscard]] Duration short_deadtime(MonoTime now) const {
        return old_deadtimes.shortest(s.config.deadtime, now);
    }
    [[nodiscard]] Duration long_deadtime(MonoTime now) const {
        return old_deadtimes.longest(s.config.deadtime, now);
    }
};

}  // namespace hb::resource
