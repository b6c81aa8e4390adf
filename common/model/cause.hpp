// Why a group is where it is, and what is wrong with it, as values. Programs decide by these; the
// sentence for people is made last. The numbers travel between nodes, so new values go at the end.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/fields.hpp"
#include "common/model/ids.hpp"

namespace hb {

enum class CauseKind : std::uint8_t {
    kUnknown,  // a node of 0.1.0 sends only a sentence
    // The coordinator has decided so (T3 to T5, T13).
    kPreferred,
    kPreferredUnable,
    kRunsThere,
    kNoOtherNode,
    kKept,
    kMovedThere,
    kGivenAway,
    kTakeover,
    kMove,
    kSentBack,
    kUnpinned,
    kFailback,
    kPingNodes,
    kNoCarrier,
    kHealth,
    kLetGo,
    kOwnerLeaves,
    kOwnerStandsBy,
    kOwnerIsolated,
    kOwnerGivesAway,
    kOwnerFailed,
    kStopFailed,
    // Only a status has these: the group is not where, or not as, the table says.
    kStartFailed,
    kStopping,
    kWaits,
    kOutsideView,
    kOwnerSilent,
    kAsking,
    kUndecided,
    kMaintenance,
    // The coordinator has decided so (D2).
    kOwnerLacksData,
    kNoSession,  // R4
    kOwnerSick,  // H3
    kNoRoute,    // H6
    kStopped,    // only a status has it (O1)
};
HB_VALUES(CauseKind, kUnknown, kStopped)

struct Cause {
    CauseKind kind{};
    std::optional<NodeId> node = {};  // that the group leaves for its carrier, session or health
    HB_FIELDS(Cause, HB_F_AS(kind, cause, OrUnknown{}), HB_F_AS(node, cause_node))
};

// "no-carrier": for JSON and metrics.
[[nodiscard]] const char* to_string(CauseKind kind);
// "node1 had no carrier ...". `owner` is the name of the node that has or gets the group, and
// `node` is the name for Cause::node.
[[nodiscard]] std::string describe(CauseKind kind, std::string_view owner, std::string_view node);

// The kind of the sentence that a node adds to the state of a group.
enum class TroubleKind : std::uint8_t {
    kUnknown,
    kRestarting,     // a resource has failed, and is being restarted in place
    kRestarted,      // that is over
    kFailed,         // a resource has failed, and is left alone in maintenance
    kNotMonitored,   // the status of a resource is of no use, or cannot be asked for
    kCopyRuns,       // a resource runs where its group is stopped, and is left alone
    kCopyStays,      // such a copy does not stop
    kPartStays,      // a resource that a reload has removed does not stop
    kConflict,       // another host announces an address of the group
    kSlow,           // a start or stop takes long: the last line of its script
    kStalled,        // the service fails, and no restart is under way (H2, H4)
    kNeedsPowerOff,  // the same, and only switching the host off helps (H5)
    kPortClosed,     // H7
    kPortBlocked,
    kProviderFails,  // its API; as far as is known, the address still points here (P1)
    kNotRouted,      // the provider's address does not point here
};
HB_VALUES(TroubleKind, kUnknown, kNotRouted)
[[nodiscard]] inline bool is_of_provider(TroubleKind kind) {
    return kind == TroubleKind::kProviderFails || kind == TroubleKind::kNotRouted;
}

}  // namespace hb
