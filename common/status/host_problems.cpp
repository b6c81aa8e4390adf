#include "common/status/host_problems.hpp"

#include <fmt/format.h>

#include "common/base/assert.hpp"

namespace hb {

Problem problem_of(const HostTrouble& trouble, const std::string& node) {
    const auto problem = [&](const char* id, const std::string& text, const char* advice) {
        return Problem{.id = id,
                       .about = node,
                       .text = trouble.detail.empty() ? text : text + ": " + trouble.detail,
                       .remedy = fmt::format("on {}: {}", node, advice)};
    };
    const std::string& about = trouble.about;
    using enum HostTrouble::Kind;
    switch (trouble.kind) {
        case kNotifyFails:
            return problem("notify-fails",
                           fmt::format("the notify program {} keeps failing on {}", about, node),
                           "'hactl check' and 'journalctl -u ha-suite' say why");
        case kNotDelivered:
            return problem("messages-undelivered",
                           fmt::format("{} on {} cannot deliver its messages", about, node),
                           "check the message destination and the notify line in ha.cf, then: "
                           "hactl notify test");
        case kProgramFails:
            return problem("program-fails", fmt::format("{} keeps failing on {}", about, node),
                           "'journalctl -u ha-suite' says why; repair that, then: hactl reload");
        case kNoStatusPage:
            return problem("no-status-page", fmt::format("{} cannot open its status page", node),
                           "free the port or change the status_page line, then: hactl reload");
        case kBadFiles:
            return problem(
                "files-broken",
                fmt::format("ha-suite would fail to restart on {}, because of an error at {}", node,
                            about),
                "hactl check");
        case kFilesUnread:
            return problem("files-unreadable",
                           fmt::format("{} cannot read its configuration in {}", node, about),
                           "check whether the disk that holds the configuration is hung, then run: "
                           "hactl check");
        case kRotationInterrupted:
            return problem(
                "rotation-interrupted",
                fmt::format("a key rotation was interrupted, and {} still accepts the old key",
                            node),
                "hactl key rotate");
        case kDaemonSilent:
            return problem("daemon-silent", fmt::format("{} does not answer on {}", about, node),
                           "hb-master will restart the daemon; if the problem persists, check for "
                           "a hung disk");
        case kDaemonCrashes:
            return problem("daemon-crashes", fmt::format("{} keeps crashing on {}", about, node),
                           "journalctl -u ha-suite");
        case kChangeUnreadable:
            return problem(
                "change-unreadable",
                fmt::format("ha-suite would fail to restart on {}, because it cannot read {}", node,
                            about),
                "run 'hactl diff'; if it shows no differences, remove the unreadable file");
        case kErrandFails:
            return problem("finish-fails", fmt::format("{} cannot finish {}", node, about),
                           "'journalctl -u ha-suite' says why; look for a full or read-only disk");
        case kUnknown:
            return problem(
                "host-trouble",
                fmt::format(
                    "{} reports a problem that this version of ha-suite does not recognise{}", node,
                    about.empty() ? "" : fmt::format(" ({})", about)),
                "hactl status");
    }
    HB_UNREACHABLE();
}

Problem open_change_on(const std::string& node) {
    return {.id = "change-open",
            .about = node,
            .text = fmt::format("a cluster-wide configuration change is unfinished on {}; there is "
                                "no failover until it finishes",
                                node),
            .remedy =
                "bring the missing node back; if it is gone for good, run on every remaining node: "
                "hactl apply --cancel",
            .grace = kLongCall,
            .progress = fmt::format("{} is changing to a new configuration", node)};
}

}  // namespace hb
