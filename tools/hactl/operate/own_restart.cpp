#include "tools/hactl/operate/own_restart.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <thread>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::hactl {
namespace {

using control::ExitCode;
using control::Trouble;

constexpr Duration kRestartStepWithin = 2min;

control::Outcome<void> await_restart_step(const std::string& run_dir, const char* what,
                                          const auto& is_done) {
    for (const MonoTime end = runtime::now() + kRestartStepWithin; runtime::now() < end;
         std::this_thread::sleep_for(50ms))
        if (const auto status = control::present_status(run_dir); status && is_done(*status))
            return {};
    return std::unexpected(
        Trouble{ExitCode::kNotYet, fmt::format("timed out while waiting for {}. See 'hactl "
                                               "status', and then run 'hactl upgrade' again",
                                               what)});
}

bool has_rejoined(const ClusterStatus& before, const ClusterStatus& now) {
    return std::ranges::equal(
        before.nodes, now.nodes, [](const NodeSummary& was, const NodeSummary& is) {
            return !was.in_view || (is.in_view && is.status == NodeStatus::kActive);
        });
}

}  // namespace

// The version in the name keeps a forgotten note from counting in the next upgrade.
OwnRestart::OwnRestart(std::string run_dir)
    : run_dir_(std::move(run_dir)), note_path_(fmt::format("{}/upgrade-{}", run_dir_, kVersion)) {
    const std::string note =
        runtime::read_state_file(note_path_).value_or(std::nullopt).value_or("");
    for (const std::string_view line : split(note, '\n'))
        if (!line.empty()) held_.emplace(line);
}

control::Outcome<void> OwnRestart::run(const ClusterStatus& before) {
    std::signal(SIGHUP, SIG_IGN);  // a lost terminal must not leave the groups in maintenance
    for (const GroupSummary& group : before.groups)
        if (!group.maintenance) held_.insert(group.name);
    if (const auto noted =
            runtime::replace_state_file(note_path_, fmt::format("{}\n", fmt::join(held_, "\n")));
        !noted)
        return std::unexpected(Trouble{ExitCode::kRefused, noted.error().text});
    if (auto begun = set_maintenance(true); !begun) {
        std::ignore = end_maintenance();
        return begun;
    }
    if (runtime::run_program({"systemctl", "restart", "ha-suite.service"}) != 0)
        return std::unexpected(Trouble{
            ExitCode::kLost,
            "'systemctl restart ha-suite' has failed. The groups keep running, but they are in "
            "maintenance. Restart ha-suite yourself, and then run 'hactl upgrade' again"});
    if (auto back =
            await_restart_step(run_dir_, "this node to rejoin the cluster",
                               [&](const ClusterStatus& now) { return has_rejoined(before, now); });
        !back)
        return back;
    return end_maintenance();
}

control::Outcome<void> OwnRestart::end_maintenance() {
    if (auto ended = set_maintenance(false); !ended) return ended;
    ::unlink(note_path_.c_str());
    held_.clear();
    return {};
}

control::Outcome<void> OwnRestart::set_maintenance(bool on) const {
    auto client = control::Client::connect(run_dir_);
    const auto status = client ? client->status() : std::unexpected(client.error());
    if (!status) return std::unexpected(status.error());
    for (const GroupSummary& group : status->groups) {
        if (!held_.contains(group.name)) continue;
        const auto answer = client->request(
            {.kind = on ? ipc::RequestKind::kMaintenanceOn : ipc::RequestKind::kMaintenanceOff,
             .scope = ipc::Scope::kGroup,
             .group = group.name,
             .target = {},
             .is_of_change = true});  // so it ends at a boot, as the note does
        if (!answer) return std::unexpected(answer.error());
        if (!answer->ok)
            return std::unexpected(Trouble{ExitCode::kRefused, "refused: " + answer->text});
    }
    const auto is_settled = [&](const GroupSummary& group) {
        const bool is_moving =
            group.state == GroupState::kStarting || group.state == GroupState::kStopping;
        return group.maintenance_known && !(on && is_moving) &&
               (group.maintenance == on || group.maintenance_by_admin ||
                !held_.contains(group.name));
    };
    return await_restart_step(
        run_dir_, on ? "maintenance to begin" : "maintenance to end",
        [&](const ClusterStatus& now) { return std::ranges::all_of(now.groups, is_settled); });
}

}  // namespace hb::hactl
