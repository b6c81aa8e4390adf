// `hactl data restore`: the database goes back to an earlier state. The backup is recovered beside
// the running database, so a restore that fails has changed nothing.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "common/base/text.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/group_down.hpp"
#include "common/status/verdict.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/data/restore_rival.hpp"
#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/host/ask_driver.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

void expect_place_for_restore(const ClusterStatus& status, const DataName& name) {
    const auto data = std::ranges::find(status.data, name, &DataSummary::name);
    if (data == status.data.end()) refuse("the database has been removed from haresources");
    if (const CopySummary* const primary = data->primary();
        primary != nullptr && primary->node != status.self)
        refuse(fmt::format("run this command on the primary, which is {}",
                           name_of(status, primary->node)));
    expect_no_old_node(status);
    expect_no_change(status);
}

// The suite accepts this once it has seen that the primary has stopped.
void declare_wanted(const Session& session, const ClusterStatus& before, const GroupName& group) {
    std::optional<Stop> refused;
    const auto is_accepted = [&] {
        refused = stop_of(
            [&] { session.request(request_about(group, ipc::RequestKind::kDataForce, true)); });
        return !refused;
    };
    const auto is_saved = [&](const ClusterStatus& now) { return is_forced(before, now, group); };
    if (poll_until(30s, is_accepted) && session.await(30s, is_saved)) return;
    fail(ExitCode::kNotYet,
         fmt::format("the restored data is in place, but the cluster has not accepted it ({1}). "
                     "Run 'hactl data force {0}', and then 'hactl maintenance off {0}'",
                     shell_word(session.group), refused ? refused->what() : "it is not saved yet"));
}

void serve_restored(const Session& session, const config::DataSpec& spec) {
    using enum ipc::RequestKind;
    const ClusterStatus before = session.status();
    const GroupSummary* const group = must(control::find_group(before, spec.group));
    // An interruption in these few seconds would leave the database stopped.
    const Uninterrupted all_steps;
    Errand errand(session, {restore_task(spec.group), "data restore " + group->shown()});
    const auto maintenance = [&](ipc::RequestKind kind) {
        return !stop_of([&] {
            const ipc::AdminRequest request = request_about(spec.group, kind, false);
            // fmt::print would throw if the terminal is lost.
            std::puts(session.request(request).c_str());
            std::ignore = std::fflush(stdout);
            session.await_wish(request, before, 60s);
        });
    };
    auto stop = stop_of([&] {
        // The replica must not take over with the newer data while the primary is stopped.
        if (!maintenance(kMaintenanceOn))
            refuse("the maintenance has not begun, so the database is unchanged");
        const ClusterStatus now = session.reported_status();
        expect_place_for_restore(now, spec.name);
        if (const auto rival = rival_of_restore(now, spec.group))
            refuse(
                fmt::format("{} is starting on {}, so the database is unchanged. Run the command "
                            "again when that start has ended",
                            session.group, name_of(now, *rival)));
    });
    if (stop)
        std::ignore = run_driver({"drop-restored"}, spec);
    else if (!run_driver({"use-restored"}, spec))
        stop.emplace(ExitCode::kRefused, "refused: the restored data has not been put in place");
    if (stop && !group->maintenance) maintenance(kMaintenanceOff);
    if (stop) throw Stop(*stop);
    errand.must_finish();
    declare_wanted(session, before, spec.group);
    if (!maintenance(kMaintenanceOff))
        fail(ExitCode::kNotYet, "the restored data will be served when the maintenance has ended");
    // The starts that have failed with the old data must not delay this one.
    std::ignore = stop_of([&] { session.request(request_about(spec.group, kCleanup, true)); });
}

void await_restored(const Session& session, const config::DataSpec& spec) {
    constexpr Duration kTimeForVote = 10s;
    const MonoTime began = runtime::now();
    const std::string not_yet = "the restored database is not running yet: ";
    const auto serves = [&](const ClusterStatus& now) {
        const auto data = std::ranges::find(now.data, spec.name, &DataSummary::name);
        const auto group = std::ranges::find(now.groups, spec.group, &GroupSummary::name);
        if (data == now.data.end() || group == now.groups.end()) return false;
        // The group counts as running while its resources restart. With two copies required, writes
        // wait for the whole rebuild of the replica.
        const Verdict verdict = judge(now);
        const CopySummary* const primary = data->primary();
        if (primary != nullptr && primary->report->server.id != 0 &&
            group->state == GroupState::kRunning &&
            (verdict.of(*group).is_served() || data->needs_two))
            return true;
        if (runtime::now() >= began + kTimeForVote && lacks_majority(now, *group))
            fail(ExitCode::kNotYet, not_yet + why_down(now, *group).remedy);
        return false;
    };
    if (!session.await_database(serves)) fail(ExitCode::kNotYet, not_yet + "see 'hactl status'");
}

}  // namespace

ExitCode run_data_restore(const Session& session) {
    const OwnDatabase database = own_database(session);
    const config::DataSpec& spec = database.spec;
    expect_place_for_restore(database.status, spec.name);
    session.expect_admin();
    if (!run_driver({"restore", session.command, session.time}, spec))
        refuse("the backup could not be restored, and the database is unchanged");
    const auto plan = [&] {
        expect_place_for_restore(session.reported_status(), spec.name);
        return Plan{
            "All later commits will no longer be served. Each node keeps its newer data until you "
            "delete it.\n",
            Consent::kDataAtStake};
    };
    bool is_wanted = false;
    const auto stop = stop_of([&] { is_wanted = session.decide(plan); });
    if (!is_wanted) std::ignore = run_driver({"drop-restored"}, spec);
    if (stop) throw Stop(*stop);
    if (!is_wanted) return ExitCode::kDone;
    serve_restored(session, spec);
    await_restored(session, spec);
    fmt::print("{} serves the restored data. 'hactl data' shows how far the replica is.\n",
               session.group);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
