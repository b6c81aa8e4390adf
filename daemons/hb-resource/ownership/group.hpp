// Group: all that this node knows of one of its groups, with its state here. The decisions are
// those of OwnershipCore; each struct below has one of its parts as its writer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/cluster_state.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "daemons/hb-resource/ownership/group_reach.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"

namespace hb::resource {

// Why a node lets go of a group by itself, without a row.
enum class LetGo : std::uint8_t { kNone, kLeaving, kNoMajority, kIsolated, kStoodStill, kWish };

// What an admin asked for here, and is not done yet. Written by AdminWishes.
struct GroupWishes {
    bool move_away = false;
    std::optional<MonoTime> alone_since;  // move_away while no other node is eligible
    bool wanted = false;                  // a takeover by this node
    std::optional<MonoTime> wanted_since;
    std::optional<NodeId> move_to;  // of any group, also of one that runs elsewhere
    bool move_back = false;         // ... to the preferred node, which pins nothing
    std::optional<MonoTime> move_since;

    void drop_move() {
        move_to.reset();
        move_back = false;
        move_since.reset();
    }
};

// Failed starts (T10). Written by FailedStarts.
struct GroupStarts {
    bool failed = false;
    unsigned failures = 0;     // in a row
    std::string last_failure;  // until a start succeeds
    std::optional<MonoTime> retry_at;
    std::optional<MonoTime> running_since;
};

// Its addresses, by the kernel's routes. Written by AddressClaims.
struct GroupAddresses {
    bool known = false;
    std::vector<PlacedAddress> places;
    std::string problem;                       // it cannot run here: no interface for an address
    std::set<MacAddress> macs;                 // with which this node answers for them
    std::set<std::string> without_neighbours;  // interfaces
    std::set<std::string> interfaces;          // as last known: a link that is down has none
    // Another host announces one of them (L7).
    std::string conflict;
    std::optional<MonoTime> conflict_seen;
    std::optional<MonoTime> conflict_logged;
};

// What keeps it from starting here. Written by Starting.
struct GroupGate {
    std::string reason;
    std::string rule;         // of the gate
    bool is_fencing = false;  // `reason` tells how far that is
    bool weak_evidence = false;
    std::optional<NodeId> stranger;  // a member without this group, named in the log
};

// What the nodes know of its maintenance (M1 to M5). Written by MaintenanceRules.
struct GroupKeeping {
    std::map<NodeId, Keeper> keepers;
    bool others_knew = false;  // enough of them, of this word and that this node keeps it
    bool agents_told = false;  // to leave it alone
    bool in_part = false;      // found so in maintenance: repaired when that ends
};

// A reload changed its resources (L9). Written by Regrouping.
struct GroupChanges {
    bool incomplete = false;             // its agents are still to start what was added
    bool stop_waits = false;             // until what was taken out of it is gone
    std::optional<GroupDone> held_back;  // what its agents answered meanwhile
    bool has_failed = false;             // `held_back` is a failed start, and the reason says so
};

class Group {
  public:
    GroupSettings settings;

    [[nodiscard]] GroupState state() const { return state_; }
    // The only writer of the state: what belonged to the old one goes with it.
    void enter(GroupState state);
    void enter(GroupState state, std::string why) {
        enter(state);
        reason = std::move(why);
    }

    std::string reason;   // of its state
    std::string trouble;  // beside its state
    TroubleKind trouble_kind{};
    std::string last_line;  // of a script that is slow to start or stop it
    // What an earlier life of this process published for it: decides claims and repairs after a
    // respawn (T1, section 8).
    GroupState before = GroupState::kUnknown;
    std::optional<Row> row;   // newest accepted, of the present view
    TransitionId transition;  // of the newest row; also in a view that has none yet
    std::uint64_t bar = 0;
    // This node may not have had the group earlier in this view. What it promised of the group then
    // counts for every row up to the first that it sees (L9).
    bool bar_unknown = false;
    bool pinned = false;
    std::uint64_t pinned_generation = 0;
    LetGo let_go = LetGo::kNone;     // while stopping without a row
    bool let_go_when_known = false;  // L5: after a pause, as soon as it is known what is here
    bool start_ended = false;        // L10: its agents were told so during this stop
    bool hide_stopping = false;      // test only (L5 dropped)
    GroupWishes wishes;
    GroupStarts starts;
    GroupAddresses addresses;
    GroupGate gate;
    GroupReach reach;  // the coordinator's
    Maintenance maintenance;
    GroupKeeping keeping;
    GroupChanges changes;

    // Does it run here, or will it? A successor that still asks goes by what was published.
    [[nodiscard]] bool is_ours() const {
        const GroupState known = state_ == GroupState::kUnknown ? before : state_;
        return known == GroupState::kRunning || known == GroupState::kStarting;
    }
    // Something of it is here, or may be.
    [[nodiscard]] bool is_active() const {
        return state_ == GroupState::kStarting || state_ == GroupState::kRunning ||
               state_ == GroupState::kStopping || state_ == GroupState::kFailed;
    }

  private:
    GroupState state_ = GroupState::kUnknown;
};

}  // namespace hb::resource
