#include "common/status/host_problems.hpp"

#include <fmt/format.h>

#include "common/base/assert.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"

namespace hb {

Problem problem_of(const HostTrouble& trouble, const std::string& node) {
    const auto problem = [&](ProblemId id, const std::string& text, const char* advice) {
        return make_problem(id, node, trouble.detail.empty() ? text : text + ": " + trouble.detail,
                            fmt::format("on {}, {}", node, advice));
    };
    const std::string& about = trouble.about;
    using enum HostTrouble::Kind;
    switch (trouble.kind) {
        case kNotifyFails:
            return problem("notify-fails",
                           fmt::format("the notify program '{}' keeps failing on {}", about, node),
                           "run 'hactl check' and 'journalctl -u ha-suite' to find the cause");
        case kNotDelivered:
            return problem("messages-undelivered",
                           fmt::format("the notify program '{}' on {} cannot deliver its messages",
                                       about, node),
                           "check the notify line in ha.cf and the destination that it specifies, "
                           "then run 'hactl notify test'");
        case kProgramFails:
            return problem(
                "program-fails", fmt::format("the program '{}' keeps failing on {}", about, node),
                "find the cause with 'journalctl -u ha-suite', repair it, then run 'hactl reload'");
        case kNoStatusPage:
            return problem("no-status-page",
                           fmt::format("{} cannot open the port for its status page", node),
                           "stop the program that is using the port and run 'hactl reload', or "
                           "change the status_page line with 'hactl edit ha.cf'");
        case kBadFiles:
            return problem("files-broken",
                           fmt::format("ha-suite would fail to restart on {}, because the "
                                       "configuration has an error at {}",
                                       node, about),
                           "run 'hactl check'");
        case kFilesRefused:
            return problem("files-refused",
                           fmt::format("the configuration on {} has an error at {}", node, about),
                           "run 'hactl check'");
        case kEditNotApplied:
            return problem(
                "edit-not-applied",
                fmt::format("the configuration on {} has an edit{}{} that was never applied, and "
                            "would take effect at the next start",
                            node, about.empty() ? "" : " at ", about),
                "run 'hactl reload --dry-run' to see the edit, then undo it or run 'hactl apply'");
        case kNoWaking:
            return problem(
                "clients-not-woken",
                fmt::format("waiting clients would not learn of a failover from or to {}", node),
                "find the cause with 'journalctl -u ha-suite'. To do without this, write "
                "'wake_clients off' in ha.cf");
        case kFilesUnread:
            return problem("files-unreadable",
                           fmt::format("{} cannot read its configuration in {}", node, about),
                           "check whether the disk that holds the configuration is hung, then run "
                           "'hactl check'");
        case kRotationInterrupted:
            return problem(
                "rotation-interrupted",
                fmt::format("a key rotation was interrupted, and {} still accepts the old key",
                            node),
                "run 'hactl key rotate'");
        case kDaemonSilent:
            return problem("daemon-silent", fmt::format("{} does not answer on {}", about, node),
                           "wait for hb-master to restart the daemon. If the problem persists, "
                           "check for a hung disk");
        case kDaemonCrashes:
            return problem("daemon-crashes", fmt::format("{} keeps crashing on {}", about, node),
                           "run 'journalctl -u ha-suite'");
        case kChangeUnreadable:
            return problem(
                "change-unreadable",
                fmt::format("ha-suite would fail to restart on {}, because it cannot read {}", node,
                            about),
                "run 'hactl diff'; if it shows no differences, remove the unreadable file");
        case kErrandFails:
            return problem("finish-fails", fmt::format("{} cannot finish {}", node, about),
                           "find the cause with 'journalctl -u ha-suite', and check whether a disk "
                           "is full or read-only");
        case kStateNotSaved:
            return problem("state-not-saved", fmt::format("{} cannot write {}", node, about),
                           "check whether that disk is full or read-only");
        case kUnknown:
            return problem(
                "host-trouble",
                fmt::format(
                    "{} reports a problem that this version of ha-suite does not recognise{}", node,
                    about.empty() ? "" : fmt::format(" ({})", about)),
                "run 'hactl status'");
    }
    HB_UNREACHABLE();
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
