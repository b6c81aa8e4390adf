#include "common/base/cause.hpp"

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
                          {kOwnerLacksData, "owner-lacks-data"}});
}

std::string describe(CauseKind kind, std::string_view node) {
    using enum CauseKind;
    const char* const sentence = word_of(
        kind, {{kUnknown, "no reason given"},
               {kPreferred, "its preferred node"},
               {kPreferredUnable, "its preferred node cannot have it"},
               {kRunsThere, "it runs there"},
               {kNoOtherNode, "it runs there and no node is eligible"},
               {kKept, "it runs there, in maintenance"},
               {kMovedThere, "it was moved there"},
               {kGivenAway, "another node was asked to give it away"},
               {kTakeover, "takeover was asked for there"},
               {kMove, "a move was asked for"},
               {kSentBack, "sent back to its preferred node, by request"},
               {kUnpinned, "no longer pinned, by request"},
               {kFailback, "failback to its preferred node"},
               {kPingNodes, "it reaches more ping nodes"},
               {kNoCarrier, "{} has no carrier for it"},
               {kHealth, "its health check fails on {}"},
               {kLetGo, "it let go by itself and may have it again"},
               {kOwnerLeaves, "moved because it is leaving"},
               {kOwnerStandsBy, "moved because it is on standby or being stopped"},
               {kOwnerIsolated, "moved because it is isolated"},
               {kOwnerGivesAway, "moved because it was asked to give the group away"},
               {kOwnerFailed, "moved because the start failed there"},
               {kStopFailed, "its stop failed there: blocked until cleanup"},
               {kStartFailed, "its start failed"},
               {kStopping, "it is being stopped"},
               {kWaits, "its owner may not start it yet"},
               {kOutsideView, "it runs on a node outside the view"},
               {kOwnerSilent, "the node that had it is silent"},
               {kAsking, "a node is asking what runs there"},
               {kUndecided, "the nodes have not decided yet"},
               {kMaintenance, "no node starts it in maintenance"},
               {kOwnerLacksData, "moved because the owner's copy of the data cannot be used"}});
    return fmt::format(fmt::runtime(sentence), node);
}

}  // namespace hb
