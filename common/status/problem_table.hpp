// The table of all problems. It alone says how bad a problem is, which other problems it hides, and
// whether it alerts. docs/reference/problems.md is generated from it.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "common/status/problem.hpp"

namespace hb {

inline constexpr auto kProblemTable = [] {
    using enum Harm;
    return std::to_array<ProblemRow>({
        // The cluster
        {"starting", kOutage, "This node is starting, and has not joined the others yet.", "",
         "Every start passes through it."},
        {"no-quorum", kOutage, "This node is in contact with too few nodes to run groups.", "",
         "Each group that stops is reported instead."},
        {"quorum-ignored", kByAdmin, "Groups run without quorum.", "",
         "An admin has asked for it."},
        {"maintenance", kByAdmin, "Groups are in maintenance, and do not fail over.", "",
         "An admin has asked for it."},
        {"no-spare", kNoReserve, "No other node could take a group over."},
        {"command-unfinished", kWeakened, "A command was interrupted, and has to be given again."},
        // The service of a group
        {.id = "group-down",
         .harm = kOutage,
         .meaning = "No reachable node runs the group.",
         .says_why_down = true},
        {.id = "group-failed",
         .harm = kOutage,
         .meaning = "The group could not be stopped, or starts on no node.",
         .says_why_down = true},
        {.id = "group-retrying",
         .harm = kOutage,
         .meaning = "A start has failed, and is being tried again.",
         .says_why_down = true},
        {"group-slow", kOutage, "A start or a stop takes more than 30 s."},
        {"group-unreachable", kOutage, "The owner's network interface has no carrier."},
        {.id = "group-stalled",
         .harm = kOutage,
         .meaning = "The service fails, and cannot be restarted.",
         .is_told_by_all = true},
        {"resource-restarting", kOutage, "A resource has failed, and is being restarted."},
        {"health-fails", kOutage, "A health check fails.", "no-carrier"},
        {"not-routed", kOutage, "The provider's address does not point to the owner."},
        {"service-full", kOutage, "A server takes no new connection, but keeps its clients."},
        {"provider-fails", kWeakened, "The provider's API fails."},
        {"resource-failed", kWeakened, "A resource has failed, and is left alone in maintenance."},
        {"not-monitored", kWeakened, "The state of a resource cannot be found out."},
        {"port-closed", kWeakened, "The service no longer listens on one of its ports."},
        {"port-blocked", kWeakened, "Another node can no longer reach a port of the service."},
        {"address-unanswered", kWeakened, "An address of the group answers no ARP or NDP."},
        {"group-not-stopped", kWeakened, "The group still runs after `hactl stop`."},
        {"service-fails", kOutage,
         "The service fails for a reason that has no id in this release."},
        {"group-trouble", kWeakened, "The group has a problem that has no id in this release."},
        // Two owners
        {.id = "group-twice",
         .harm = kTwoOwners,
         .meaning = "The group runs on two nodes.",
         .is_outage = true},
        {"node-runs-apart", kTwoOwners, "A node that is cut off may be running the same groups."},
        {"address-conflict", kTwoOwners, "Another host has just announced the group's address."},
        {"copy-runs", kWeakened, "A resource runs on a node that does not own its group."},
        {"may-run-twice", kWeakened, "Nothing protects the group against a split brain."},
        {"containers-unguarded", kWeakened,
         "A node does not know the group's containers, so its Docker may revive a copy."},
        {"disk-unprotected", kWeakened,
         "Neither a reservation, fencing nor watchdogs protect a shared disk, so a failover waits "
         "for an admin."},
        {"stop-too-slow", kWeakened, "A stop has taken longer than the other nodes would wait."},
        {"shared-resource", kWeakened, "Several groups have the same resource."},
        // Taking a group over
        {"unit-missing", kNoReserve, "A node lacks something that a start needs, such as a unit.",
         "no-takeover health-fails no-carrier no-provider"},
        {"disk-unreadable", kNoReserve, "A node cannot read a shared disk of the group.",
         "no-takeover"},
        {"listens-elsewhere", kNoReserve,
         "A service on a spare node would not listen at the group's address."},
        {"port-taken", kNoReserve, "Another program has a port of the group on a spare node."},
        {"no-provider", kNoReserve, "A spare node gets no answer from the provider's API."},
        {"image-differs", kWeakened, "A spare node has another image than the owner runs."},
        {"stack-differs", kWeakened,
         "A start would replace a running container, although no file or image has changed."},
        {"account-differs", kWeakened,
         "The account of a service with files on the group's disk has another number on a node."},
        {"no-proof", kNoReserve, "The standby could not prove that a failed owner is off."},
        {"no-takeover", kNoReserve, "An earlier start has failed on a spare node.",
         "health-fails no-carrier"},
        {"no-carrier", kNoReserve, "The group's network interface has no carrier on a spare node."},
        {"not-ready", kNoReserve, "A spare node has not reported that the group is stopped there."},
        {"health-unknown", kNoReserve, "A health check has no result yet."},
        // The files of a group
        {"group-files-test-fails", kNoReserve, "The files of the group fail their test on a node.",
         "data-not-ready"},
        {"group-files-differ", kWeakened, "The files of the group differ between nodes.",
         "no-spare"},
        {"group-files-unusable", kNoReserve, "A node cannot use the files of the group."},
        {"group-files-unchecked", kWeakened, "A node has not compared the files of the group.",
         "no-spare"},
        // Replicated data
        {"data-waits", kOutage, "Writes are blocked while the primary waits for another copy."},
        {"data-one-copy", kOneCopy, "Only one copy of the data is up to date."},
        {"data-not-ready", kNoReserve, "A database would not serve properly after a start."},
        {"data-no-failover", kWeakened, "An admin would have to promote the replica."},
        {"data-needs-admin", kNoReserve, "An admin has to choose or rebuild a copy."},
        {"data-split-brain", kNoReserve, "Each copy may have writes that the other lacks."},
        {"data-outdated", kNoReserve, "A copy has gone back to an earlier state."},
        {"data-trouble", kWeakened, "The replication or the archive has a fault."},
        {"data-unsafe", kWeakened, "A setting of DRBD can lose an acknowledged write."},
        {"data-weak-key", kWeakened, "The replication password comes from a weak key."},
        {"data-restart-due", kWeakened, "A database waits for `hactl data restart`."},
        {"data-settings-differ", kWeakened, "The settings of two databases differ."},
        // Routed addresses
        {"no-bgp-session", kOutage, "A node has no BGP session for an address of the group."},
        {"route-not-announced", kOutage, "The owner does not announce an address of the group."},
        {"route-without-group", kWeakened,
         "A node announces the address of a group that it lacks."},
        {"route-metric", kWeakened, "Routers would keep the owner's route after a failover."},
        {"bgp-session-down", kWeakened, "One of several BGP sessions is down."},
        {"bgp-unknown", kNoReserve, "The routing daemon has not answered yet."},
        // A node and its links
        {"node-dead", kNoReserve, "A node is unreachable."},
        {"node-stopped", kNoReserve, "The suite was stopped on a node."},
        {"node-apart", kNoReserve, "A node is heard, but has not joined the cluster."},
        {"node-no-ping", kNoReserve, "A node reaches no ping node."},
        {"node-isolated", kNoReserve, "A node reaches no other node, and has stopped its groups."},
        {"node-standby", kByAdmin, "A node is on standby, or is being stopped.", "no-spare",
         "An admin has asked for it."},
        {"node-removed", kWeakened, "This node is being removed from the cluster.", "",
         "An admin has asked for it."},
        {"node-unplugged", kWeakened, "No heartbeat interface of this node has a carrier."},
        {"link-dead", kWeakened, "A heartbeat link is dead."},
        {"link-flaps", kWeakened, "A heartbeat link keeps going down."},
        {"link-loses", kWeakened, "A heartbeat link loses a tenth of its packets, or more."},
        {"files-differ", kWeakened, "The configuration differs between nodes.", "no-spare"},
        {"change-open", kNoReserve, "A change of the configuration on all nodes has not finished."},
        {"leftover", kWeakened, "Resources that were removed from `haresources` may still run.",
         "no-spare"},
        {"health-stale", kWeakened, "A health check has no recent result."},
        {"health-never-passed", kWeakened, "A health check has never passed."},
        {"health-port-gone", kWeakened, "A service runs without the port that its check asks."},
        {"fence-trouble", kWeakened, "A fence device does not answer."},
        {"fence-slow", kWeakened,
         "A fence device has needed longer than `fence_timeout`, or than `fence_delay` in a pair "
         "without a witness."},
        {"fence-false", kNoReserve, "A fence device has called a running node \"off\"."},
        // A host
        {.id = "host-sick",
         .harm = kNoReserve,
         .meaning = "A host fails its self-test.",
         .is_told_by_all = true},
        {"disk-full", kNoReserve, "A disk that the suite or a service needs is full."},
        {"no-route", kNoReserve, "A host has lost its default route."},
        {"daemon-silent", kWeakened, "A daemon of the suite hangs."},
        {"daemon-crashes", kWeakened, "A daemon of the suite keeps crashing."},
        {"program-fails", kWeakened, "A program that the suite starts keeps failing."},
        {"notify-fails", kWeakened, "A program of a `notify` line keeps failing."},
        {"messages-undelivered", kWeakened, "An alert could not be delivered."},
        {"no-status-page", kWeakened, "The port of the status page cannot be opened."},
        {"files-broken", kWeakened, "The suite would not start with the configuration on disk."},
        {"files-refused", kWeakened, "A reload would refuse the configuration on disk."},
        {"files-unreadable", kWeakened, "The configuration cannot be read."},
        {"edit-not-applied", kWeakened, "An edit of the configuration was never applied."},
        {"rotation-interrupted", kWeakened, "A key rotation was interrupted."},
        {"weak-key", kWeakened, "No files are copied, because a key might be guessed."},
        {"mounted-at-boot", kWeakened, "A line of `/etc/fstab` or a mount unit may mount a disk."},
        {"mount-pulled-in", kWeakened, "A unit outside a group would mount the group's disk."},
        {"disk-not-listed", kWeakened, "A service needs a disk that its group does not list."},
        {"local-data", kWeakened, "A service keeps data that does not move with its group."},
        {"change-unreadable", kWeakened, "The note of an unfinished change cannot be read."},
        {"finish-fails", kWeakened, "A node cannot finish the work that a command has left."},
        {"state-not-saved", kWeakened, "A node cannot write one of its state files."},
        {"clients-not-woken", kWeakened, "Waiting clients would not learn of a failover."},
        {"node-too-old", kWeakened, "A node runs a release before 0.5.0, so changes are refused."},
        {"host-trouble", kWeakened, "A host has a problem that has no id in this release."},
        // Ping nodes and the witness
        {"ping-dead", kWeakened, "A ping node does not answer."},
        {"witness-lost", kWeakened, "The witness is unreachable."},
        {"witness-unfit", kWeakened, "The answers of the witness come too late for a vote."},
        {"witness-disk", kWeakened, "The witness cannot write to its disk."},
        {"witness-behind-group", kWeakened, "The route to the witness uses a floating address."},
        {"witness-aside", kWeakened, "The witness cannot vote yet.", "",
         "It follows the return of a node, and ends by itself."},
    });
}();

// An id without a row does not compile.
struct ProblemId {
    consteval ProblemId(const char* id) {
        const std::string_view wanted = id;
        while (kProblemTable.at(index).id != wanted)
            ++index;
    }
    std::size_t index = 0;
};

[[nodiscard]] Problem make_problem(ProblemId id, std::string about, std::string text,
                                   std::string remedy);

// Collects the problems of one group, node or witness.
struct ProblemsOf {
    Problems& all;
    std::string about;
    Problem& add(ProblemId id, std::string text, std::string remedy) const;
};

}  // namespace hb
