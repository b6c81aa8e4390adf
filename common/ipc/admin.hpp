// What an admin asks of the suite, and its answer: from a tool to hb-membership, on to hb-resource
// and where it is about fencing to hb-fence, and back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/fence_record.hpp"
#include "common/model/ids.hpp"

namespace hb::ipc {

enum class RequestKind : std::uint8_t {
    kStandby = 1,   // give groups away once (move-away); with `stay`: until kActive
    kActive,        // ends a lasting standby
    kTakeover,      // ask for groups of others
    kCleanup,       // ask agents again after a failed stop or start
    kQuorumIgnore,  // until the next view
    kMove,          // groups to `target`, pinned there
    kMoveBack,      // to their preferred nodes, pinned no longer
    kFence,         // switch `target` off; with `force` even if it is heard
    kFenceConfirm,  // a human says that `target` is off
    kFenceTest,     // ask the fence devices of `target` for its status
    kFenceHistory,
    kMaintenanceOn,  // groups are left alone, on all nodes
    kMaintenanceOff,
    kDataRebuild,  // replace this node's copy of the group's data
    kDataForce,    // make this node's copy the only member (D12); without `force`, say what is at
                   // stake
    kDataRestart,  // D26
    kDataPart,     // D27: the primary goes on alone for a while, because it is about to be removed
    kDataRebuildInPlace,  // as kDataRebuild, but the old copy is deleted first; only for root
    kStop,                // O1
    kStart,
    kRestart,  // O3
    kLost,     // O5: `target` is off
    kPrepare,  // enable and start the group's units that run on all hosts; only for root
};
HB_VALUES(RequestKind, kStandby, kPrepare)
[[nodiscard]] constexpr bool names_a_destination(RequestKind kind) {
    return kind == RequestKind::kTakeover || kind == RequestKind::kMove ||
           kind == RequestKind::kMoveBack;
}
enum class Scope : std::uint8_t { kAll = 1, kLocal, kForeign, kGroup };
HB_VALUES(Scope, kAll, kGroup)

// How long a node waits for the answer to a request that it has passed on.
inline constexpr Duration kPassedPatience = 20s;

// Answered by an AdminAnswer with the same id.
struct AdminRequest {
    std::uint64_t id = 0;
    RequestKind kind{};
    Scope scope = Scope::kAll;
    GroupName group = {};  // for kGroup
    bool stay = false;
    std::optional<NodeId> target;  // for kMove and the first three of fencing
    bool force = false;            // for kFence, and for a move to a failing health check
    std::string who = {};  // "root (pid 812)", for the log: said by hb-membership, never by a tool
    bool is_of_change = false;        // a change of all nodes asks, or root's `hactl upgrade`
    bool persist = false;             // with `stay`: through reboots
    bool dry_run = false;             // the request is answered, and not carried out
    std::optional<NodeId> node = {};  // that is to carry it out, instead of this one (O4)
    bool needs_effect = false;        // D12: a force is refused unless the copy can start at once
    HB_MESSAGE(AdminRequest, admin_request, HB_F(id, Given{}), HB_F(kind), HB_F(scope),
               HB_F(group, NameOrNone{limits::kGroupNameBytes}), HB_F(stay), HB_F(target),
               HB_F(force), HB_F(who), HB_F(is_of_change), HB_F(persist), HB_F(dry_run), HB_F(node),
               HB_F(needs_effect))
};
// A group is named with Scope::kGroup only, a node with what is done to one.
inline std::string_view fault(const AdminRequest& r) {
    using enum RequestKind;
    if (r.scope == Scope::kGroup && r.group.empty()) return "group: missing";
    if (r.scope != Scope::kGroup && !r.group.empty())
        return "group: this type of request must not specify a group";
    const bool needs_node = r.kind == kMove || r.kind == kFence || r.kind == kFenceConfirm ||
                            r.kind == kFenceTest || r.kind == kLost;
    if (needs_node && !r.target) return "target: missing";
    return !needs_node && r.target ? "target: this type of request must not specify a node" : "";
}

struct AdminAnswer {
    std::uint64_t id = 0;
    bool ok = false;
    std::string text;                  // what will happen, or why not
    std::vector<FenceRecord> history;  // for kFenceHistory, newest first
    HB_MESSAGE(AdminAnswer, admin_answer, HB_F(id, Given{}), HB_F(ok),
               HB_F(text, Sentence{limits::kEventTextBytes}),
               HB_F(history, Most{limits::kFenceRecords}))
};

}  // namespace hb::ipc
