// Why a group is where it is, as a value. Programs decide by it; the sentence for people is made
// last. The numbers travel between nodes, so new values go at the end.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/fields.hpp"
#include "common/model/ids.hpp"

namespace hb {

enum class CauseKind : std::uint8_t {
    kUnknown,  // the coordinator has sent only a sentence, or a later kind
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
    kNoSession,     // R4
    kOwnerSick,     // H3
    kNoRoute,       // H6
    kStopped,       // only a status has it (O1)
    kOwnerCrashed,  // D30
};
HB_VALUES(CauseKind, kUnknown, kOwnerCrashed)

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

}  // namespace hb
