#include "common/model/cause.hpp"

#include <fmt/format.h>

#include "common/base/words.hpp"

namespace hb {

const char* to_string(CauseKind kind) {
    using enum CauseKind;
    return word_of(kind, {{kUnknown, "unknown"},
                          {kPreferred, "preferred"},
                          {kPreferredUnable, "preferred-unable"},
                          {kRunsThere, "runs-there"},
                          {kNoOtherNode, "no-other-node"},
                          {kKept, "kept-in-maintenance"},
                          {kMovedThere, "moved-there"},
                          {kGivenAway, "given-away"},
                          {kTakeover, "takeover"},
                          {kMove, "move"},
                          {kSentBack, "sent-back"},
                          {kUnpinned, "unpinned"},
                          {kFailback, "failback"},
                          {kPingNodes, "ping-nodes"},
                          {kNoCarrier, "no-carrier"},
                          {kNoSession, "no-bgp-session"},
                          {kHealth, "health"},
                          {kLetGo, "let-go"},
                          {kOwnerLeaves, "owner-leaves"},
                          {kOwnerStandsBy, "owner-stands-by"},
                          {kOwnerIsolated, "owner-isolated"},
                          {kOwnerGivesAway, "owner-gives-away"},
                          {kOwnerFailed, "owner-failed"},
                          {kStopFailed, "stop-failed"},
                          {kStartFailed, "start-failed"},
                          {kStopping, "stopping"},
                          {kWaits, "waits"},
                          {kOutsideView, "outside-view"},
                          {kOwnerSilent, "owner-silent"},
                          {kAsking, "asking"},
                          {kUndecided, "undecided"},
                          {kMaintenance, "maintenance"},
                          {kOwnerLacksData, "owner-lacks-data"},
                          {kOwnerSick, "owner-sick"},
                          {kOwnerCrashed, "owner-crashed"},
                          {kNoRoute, "no-route"},
                          {kStopped, "stopped"}});
}

// A status shows the cause of a move for as long as the group stays, so a condition that may have
// ended since is in the past tense.
std::string describe(CauseKind kind, std::string_view owner, std::string_view node) {
    using enum CauseKind;
    const char* const sentence = word_of(
        kind,
        {{kUnknown, "no reason given"},
         {kPreferred, "{owner} is the group's preferred node"},
         {kPreferredUnable, "the preferred node could not run the group"},
         {kRunsThere, "the group was already running on {owner}, so it stays there"},
         {kNoOtherNode, "no other node could take the group over from {owner}"},
         {kKept, "the group was left on {owner} during maintenance or a configuration change"},
         {kMovedThere, "the group was moved to {owner} on request"},
         {kGivenAway, "{owner} got the group when another node was asked to release it"},
         {kTakeover, "an admin requested a takeover"},
         {kMove, "an admin requested a move"},
         {kSentBack, "an admin sent the group back to its preferred node"},
         {kUnpinned, "an admin unpinned the group"},
         {kFailback, "the group fails back to its preferred node"},
         {kPingNodes, "{owner} reached more ping nodes than the previous owner"},
         {kNoCarrier, "{node} had no carrier on the group's network interface"},
         {kNoSession,
          "{node} could not announce the group's addresses because it had no BGP session"},
         {kHealth, "the group's health check failed on {node}"},
         {kLetGo, "the group was not running, so {owner} was told to start it"},
         {kOwnerLeaves, "the previous owner was leaving the cluster"},
         {kOwnerStandsBy, "the previous owner was on standby or was shutting down ha-suite"},
         {kOwnerIsolated, "the previous owner could not reach any peer or ping node"},
         {kOwnerGivesAway, "the previous owner was asked to release the group"},
         {kOwnerFailed, "the group failed to start on the previous owner"},
         {kStopFailed, "the group failed to stop, and is blocked until you run 'hactl cleanup'"},
         {kStartFailed, "the group failed to start"},
         {kStopping, "the group is being stopped"},
         {kWaits, "the owner is not allowed to start the group yet"},
         {kOutsideView, "the group runs on a node that is not currently a cluster member"},
         {kOwnerSilent, "the last owner is unreachable"},
         {kAsking, "a node is checking which of its resources are running"},
         {kUndecided, "the nodes have not yet decided where to run the group"},
         {kMaintenance, "a group is not started while it is in maintenance"},
         {kOwnerLacksData, "the previous owner's copy of the data could not be used"},
         {kOwnerSick, "the previous owner's host was failing, so it stepped aside"},
         {kOwnerCrashed, "the database crashed on the previous owner, and its replica was ready"},
         {kNoRoute, "{node} had lost its default route"},
         {kStopped, "an admin has stopped the group"}});
    return fmt::format(fmt::runtime(sentence), fmt::arg("owner", owner), fmt::arg("node", node));
}

}  // namespace hb
