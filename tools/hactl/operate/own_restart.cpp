#include "tools/hactl/operate/own_restart.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "tools/hactl/frame/errand.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kRestartStepWithin = 2min;

void await_restart_step(const Session& session, const char* what, const Session::Goal& is_done) {
    if (!session.await(kRestartStepWithin, is_done))
        fail(ExitCode::kNotYet, fmt::format("timed out while waiting for {}. See 'hactl status', "
                                            "and then run 'hactl upgrade' again",
                                            what));
}

bool has_rejoined(const ClusterStatus& before, const ClusterStatus& now) {
    return std::ranges::equal(
        before.nodes, now.nodes, [](const NodeSummary& was, const NodeSummary& is) {
            return !was.in_view || (is.in_view && is.status == NodeStatus::kActive);
        });
}

}  // namespace

// The version in the name keeps a forgotten note from counting in the next upgrade.
OwnRestart::OwnRestart(const Session& session)
    : session_(session), note_path_(fmt::format("{}/upgrade-{}", session.run_dir, kVersion)) {
    const std::string note =
        runtime::read_state_file(note_path_).value_or(std::nullopt).value_or("");
    for (const std::string_view line : split(note, '\n'))
        if (!line.empty()) held_.emplace(line);
}

void OwnRestart::run(const ClusterStatus& before) {
    Errand errand(session_, {kUpgradeErrand, kUpgradeErrand});
    for (const GroupSummary& group : before.groups)
        if (!group.maintenance) held_.insert(group.name);
    must(runtime::replace_state_file(note_path_, fmt::format("{}\n", fmt::join(held_, "\n"))));
    if (const auto stop = stop_of([this] { set_maintenance(true); })) {
        if (stop_of([this] { end_maintenance(); })) errand.must_finish();
        throw Stop(*stop);
    }
    errand.must_finish();
    if (runtime::run_program({"systemctl", "restart", "ha-suite.service"}) != 0)
        fail(ExitCode::kLost,
             "'systemctl restart ha-suite' has failed. The groups keep running, but they are in "
             "maintenance. Restart ha-suite yourself, and then run 'hactl upgrade' again");
    await_restart_step(session_, "this node to rejoin the cluster",
                       [&](const ClusterStatus& now) { return has_rejoined(before, now); });
    end_maintenance();
}

void OwnRestart::end_maintenance() {
    set_maintenance(false);
    ::unlink(note_path_.c_str());
    held_.clear();
}

void OwnRestart::set_maintenance(bool on) const {
    const ClusterStatus status = session_.status();
    for (const GroupSummary& group : status.groups) {
        if (!held_.contains(group.name)) continue;
        session_.request(
            {.kind = on ? ipc::RequestKind::kMaintenanceOn : ipc::RequestKind::kMaintenanceOff,
             .scope = ipc::Scope::kGroup,
             .group = group.name,
             .target = {},
             .is_of_change = true});  // so it ends at a boot, as the note does
    }
    const auto is_settled = [&](const GroupSummary& group) {
        const bool is_moving =
            group.state == GroupState::kStarting || group.state == GroupState::kStopping;
        return group.maintenance_known && !(on && is_moving) &&
               (group.maintenance == on || group.maintenance_by_admin ||
                !held_.contains(group.name));
    };
    await_restart_step(
        session_, on ? "maintenance to begin" : "maintenance to end",
        [&](const ClusterStatus& now) { return std::ranges::all_of(now.groups, is_settled); });
}

}  // namespace hb::hactl
