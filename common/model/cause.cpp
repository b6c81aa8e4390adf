#include "common/model/cause.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/model/cause_table.hpp"

namespace hb {
namespace {

// A status shows the cause of a move for as long as the group stays, so a condition that may have
// ended since is in the past tense.
constexpr auto kCauseTable = [] {
    using enum CauseKind;
    using enum Ground;
    return std::to_array<CauseRow>({
        {kUnknown, kHarmless, "unknown", "no reason given"},
        {kPreferred, kHarmless, "preferred", "{owner} is the group's preferred node"},
        {kPreferredUnable, kHarmless, "preferred-unable",
         "the preferred node could not run the group"},
        {kRunsThere, kHarmless, "runs-there",
         "the group was already running on {owner}, so it stays there"},
        {kNoOtherNode, kHarmless, "no-other-node",
         "no other node could take the group over from {owner}"},
        {kKept, kHarmless, "kept-in-maintenance",
         "the group was left on {owner} during maintenance or a configuration change"},
        {kMovedThere, kHarmless, "moved-there", "the group was moved to {owner} on request"},
        {kGivenAway, kHarmless, "given-away",
         "{owner} got the group when another node was asked to release it"},
        {kTakeover, kHarmless, "takeover", "an admin requested a takeover"},
        {kMove, kHarmless, "move", "an admin requested a move"},
        {kSentBack, kHarmless, "sent-back", "an admin sent the group back to its preferred node"},
        {kUnpinned, kHarmless, "unpinned", "an admin unpinned the group"},
        {kFailback, kHarmless, "failback", "the group fails back to its preferred node"},
        {kPingNodes, kReach, "ping-nodes",
         "{owner} reached more ping nodes than the previous owner"},
        {kNoCarrier, kReach, "no-carrier",
         "{node} had no carrier on the group's network interface"},
        {kNoSession, kReach, "no-bgp-session",
         "{node} could not announce the group's addresses because it had no BGP session"},
        {kHealth, kReach, "health", "the group's health check failed on {node}"},
        {kLetGo, kHarmless, "let-go", "the group was not running, so {owner} was told to start it"},
        {kOwnerLeaves, kHarmless, "owner-leaves", "the previous owner was leaving the cluster"},
        {kOwnerStandsBy, kHarmless, "owner-stands-by",
         "the previous owner was on standby or was shutting down ha-suite"},
        {kOwnerIsolated, kFailure, "owner-isolated",
         "the previous owner could not reach any peer or ping node"},
        {kOwnerGivesAway, kHarmless, "owner-gives-away",
         "the previous owner was asked to release the group"},
        {kOwnerFailed, kFailure, "owner-failed", "the group failed on the previous owner"},
        {kStopFailed, kFailure, "stop-failed",
         "the group failed to stop, and is blocked until you run 'hactl cleanup'"},
        {kStartFailed, kFailure, "start-failed", "the group failed to start"},
        {kStopping, kHarmless, "stopping", "the group is being stopped"},
        {kWaits, kHarmless, "waits", "the owner is not allowed to start the group yet"},
        {kOutsideView, kFailure, "outside-view",
         "the group runs on a node that is not currently a cluster member"},
        {kOwnerSilent, kFailure, "owner-silent", "the last owner is unreachable"},
        {kAsking, kHarmless, "asking", "a node is checking which of its resources are running"},
        {kUndecided, kHarmless, "undecided",
         "the nodes have not yet decided where to run the group"},
        {kMaintenance, kHarmless, "maintenance",
         "a group is not started while it is in maintenance"},
        {kOwnerLacksData, kFailure, "owner-lacks-data",
         "the previous owner's copy of the data could not be used"},
        {kOwnerSick, kFailure, "owner-sick",
         "the previous owner's host was failing, so it stepped aside"},
        {kNoRoute, kReach, "no-route", "{node} had lost its default route"},
        {kOwnerCrashed, kFailure, "owner-crashed",
         "the database crashed on the previous owner, and its replica was ready"},
        {kStopped, kFailure, "stopped", "an admin has stopped the group"},
    });
}();
static_assert(kCauseTable.size() == static_cast<std::size_t>(values_of(CauseKind{}).last) + 1);

}  // namespace

const CauseRow& cause_row(CauseKind kind) {
    return *std::ranges::find(kCauseTable, kind, &CauseRow::kind);
}

const char* to_string(CauseKind kind) {
    return cause_row(kind).word;
}

std::string describe(CauseKind kind, std::string_view owner, std::string_view node) {
    return fmt::format(fmt::runtime(cause_row(kind).sentence), fmt::arg("owner", owner),
                       fmt::arg("node", node));
}

}  // namespace hb
