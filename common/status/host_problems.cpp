#include "common/status/host_problems.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "common/config/command_words.hpp"
#include "common/config/files_lines.hpp"
#include "common/model/docker_guard.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"

namespace hb {

namespace {

struct HostWording {
    HostTrouble::Kind kind;
    ProblemId id;
    const char* text;
    const char* remedy;
};

constexpr HostWording kHostWordings[] = {
    {HostTrouble::Kind::kNotifyFails, "notify-fails",
     "the notify program '{about}' keeps failing on {node}",
     "run 'hactl check' and 'journalctl -u ha-suite' to find the cause"},
    {HostTrouble::Kind::kNotDelivered, "messages-undelivered",
     "the notify program '{about}' on {node} cannot deliver its messages",
     "check the notify line in ha.cf and the destination that it specifies, then run 'hactl notify "
     "test'"},
    {HostTrouble::Kind::kProgramFails, "program-fails",
     "the program '{about}' keeps failing on {node}",
     "find the cause with 'journalctl -u ha-suite', repair it, then run 'hactl reload'"},
    {HostTrouble::Kind::kNoStatusPage, "no-status-page",
     "{node} cannot open the port for its status page",
     "stop the program that is using the port and run 'hactl reload', or change the status_page "
     "line with 'hactl edit ha.cf'"},
    {HostTrouble::Kind::kBadFiles, "files-broken",
     "ha-suite would fail to restart on {node}, because the configuration has an error at {about}",
     "run 'hactl check'"},
    {HostTrouble::Kind::kFilesRefused, "files-refused",
     "the configuration on {node} has an error at {about}", "run 'hactl check'"},
    {HostTrouble::Kind::kEditNotApplied, "edit-not-applied",
     "the configuration on {node} has an edit{at} that was never applied, and would take effect at "
     "the next start",
     "run 'hactl reload --dry-run' to see the edit, then undo it or run 'hactl apply'"},
    {HostTrouble::Kind::kNoWaking, "clients-not-woken",
     "waiting clients would not learn of a failover from or to {node}",
     "find the cause with 'journalctl -u ha-suite'. To do without this, write 'wake_clients off' "
     "in ha.cf"},
    {HostTrouble::Kind::kFilesUnread, "files-unreadable",
     "{node} cannot read its configuration in {about}",
     "check whether the disk that holds the configuration is hung, then run 'hactl check'"},
    {HostTrouble::Kind::kCommandUnfinished, "command-unfinished",
     "'hactl {about}' has not been finished on {node}",
     "run that command again. If you have finished its work by hand, delete "
     "/var/lib/ha-suite/unfinished, and run 'hactl reload'"},
    {HostTrouble::Kind::kRotationInterrupted, "rotation-interrupted",
     "a key rotation was interrupted, and {node} still accepts the old key",
     "run 'hactl key rotate'"},
    {HostTrouble::Kind::kDaemonSilent, "daemon-silent", "{about} does not answer on {node}",
     "wait for hb-master to restart the daemon. If the problem persists, check for a hung disk"},
    {HostTrouble::Kind::kDaemonCrashes, "daemon-crashes", "{about} keeps crashing on {node}",
     "run 'journalctl -u ha-suite'"},
    {HostTrouble::Kind::kChangeUnreadable, "change-unreadable",
     "ha-suite would fail to restart on {node}, because it cannot read {about}",
     "run 'hactl diff'; if it shows no differences, remove the unreadable file"},
    {HostTrouble::Kind::kErrandFails, "finish-fails", "{node} cannot finish {about}",
     "find the cause with 'journalctl -u ha-suite', and check whether a disk is full or read-only"},
    {HostTrouble::Kind::kStateNotSaved, "state-not-saved", "{node} cannot write {about}",
     "check whether that disk is full or read-only"},
    {HostTrouble::Kind::kWeakKey, "weak-key",
     "{node} neither sends nor accepts files, because a key in its authkeys might be guessed",
     kHowToChangeTheKey},
    {HostTrouble::Kind::kMountsAtBoot, "mounted-at-boot",
     "systemd on {node} may mount a disk of a group beside the owner, or out of turn",
     "correct or remove {about}, and run 'systemctl daemon-reload' and 'hactl reload'"},
    {HostTrouble::Kind::kPullsMount, "mount-pulled-in",
     "a start of {about} on {node} would mount a disk, even while another node runs its group",
     "add {about} to that group or remove its dependency, and run 'hactl reload'. Or replace the "
     "mount unit with a Filesystem resource, whose disk systemd never mounts"},
    {HostTrouble::Kind::kUnlistedDisk, "disk-not-listed",
     "{node} would mount {about} in a failover, without a proof that the owner has let it go",
     "add that mount unit to the group with 'hactl edit haresources', before the service. If each "
     "host has a disk of its own, add the line 'local_data {about}' with 'hactl edit ha.cf'"},
    {HostTrouble::Kind::kLocalData, "local-data", "data on {node} would stay behind in a move",
     "put that data on a disk of the group, as guide/drbd.md shows, and run 'hactl cleanup'. If it "
     "may be lost, or each host has its own copy, add the line 'local_data {about}' with 'hactl "
     "edit ha.cf'. If a deployment has written it, the cleanup is enough"},
    {HostTrouble::Kind::kWrittenMount, "local-data", "data on {node} would stay behind in a move",
     "add ':ro' to the mount if the container only reads it, and otherwise put the data on a disk "
     "of the group, as guide/drbd.md shows. Then run 'hactl cleanup'. If the data may be lost, add "
     "the line 'local_data {about}' with 'hactl edit ha.cf'"},
    {HostTrouble::Kind::kUnknown, "host-trouble",
     "{node} reports a problem that this version of ha-suite does not recognise{aside}",
     "run 'hactl status'"},
};
static_assert(std::size(kHostWordings) ==
              static_cast<std::size_t>(values_of(HostTrouble::Kind{}).last) + 1);

// The suite does not start this program, so a reload would not help.
constexpr HostWording kGuardWording = {
    HostTrouble::Kind::kProgramFails, "program-fails",
    "after a power failure, Docker on {node} could start a second copy of a container",
    "see that whatever starts Docker first runs 'hb-agent --before-docker' and 'hold-docker' of "
    "/usr/lib/ha-suite, as 'systemctl cat docker' shows. If it does, repair the cause, run the "
    "first command by hand, and start Docker if it is down"};

}  // namespace

Problem problem_of(const HostTrouble& trouble, const std::string& node) {
    const HostWording& wording =
        trouble.kind == kGuardWording.kind && trouble.about == kDockerGuard
            ? kGuardWording
            : *std::ranges::find(kHostWordings, trouble.kind, &HostWording::kind);
    const std::string& about = trouble.about;
    const std::string text =
        fmt::format(fmt::runtime(wording.text), fmt::arg("node", node), fmt::arg("about", about),
                    fmt::arg("at", about.empty() ? "" : " at " + about),
                    fmt::arg("aside", about.empty() ? "" : " (" + about + ")"));
    return make_problem(
        wording.id, node, trouble.detail.empty() ? text : text + ": " + trouble.detail,
        fmt::format("on {}, {}", node,
                    fmt::format(fmt::runtime(wording.remedy), fmt::arg("about", about))));
}

bool is_local_data(const HostTrouble& trouble) {
    return trouble.kind == HostTrouble::Kind::kLocalData ||
           trouble.kind == HostTrouble::Kind::kWrittenMount;
}

void add_local_data_problems(const ClusterStatus& status, Problems& out) {
    struct Place {
        HostTrouble trouble;
        std::set<NodeId> nodes;
    };
    std::vector<Place> reported;
    for (std::size_t r = 0; r < status.nodes.size(); ++r)
        for (const HostTrouble& trouble : status.nodes[r].troubles)
            if (is_local_data(trouble) && status.nodes[r].status != NodeStatus::kDead)
                reported.push_back({trouble, {node_id(r)}});
    const auto path_of = [](const Place& place) { return config::unquoted(place.trouble.about); };
    std::ranges::stable_sort(reported, {}, path_of);
    std::vector<Place> places;
    for (Place& place : reported) {
        const auto above = std::ranges::find_if(places, [&](const Place& other) {
            return config::is_below(path_of(place), path_of(other));
        });
        if (above == places.end())
            places.push_back(std::move(place));
        else
            above->nodes.merge(place.nodes);
    }
    for (const auto& [trouble, nodes] : places) {
        out.push_back(problem_of(trouble, listed_nodes(status, {nodes.begin(), nodes.end()})));
        out.back().about = status.nodes.at(rank(*nodes.begin())).name;
    }
}

Problem open_change_on(const ClusterStatus& status, const std::string& node) {
    return make_problem(
               "change-open", node,
               fmt::format("a cluster-wide configuration change has not finished on {}; "
                           "failover is disabled until the change finishes",
                           node),

               unheard_nodes(status).empty()
                   ? fmt::format(
                         "run 'journalctl -u ha-suite' on {} to see what the change waits for",
                         node)
                   : start_or_give_up(status))
        .allow(kLongCall, fmt::format("{} is changing to a new configuration", node));
}

}  // namespace hb
