// `hactl data restore`: the database goes back to an earlier state. The backup is recovered beside
// the running database, so a restore that fails has changed nothing.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "common/compat/releases.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/group_down.hpp"
#include "tools/hactl/commands.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/data/restore_rival.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/frame/uninterrupted.hpp"
#include "tools/hactl/host/ask_driver.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

control::Outcome<void> expect_place_for_restore(const ClusterStatus& status, const DataName& name) {
    const auto data = std::ranges::find(status.data, name, &DataSummary::name);
    if (data == status.data.end()) return refusal("the database has been removed from haresources");
    if (const CopySummary* const primary = data->primary();
        primary != nullptr && primary->node != status.self)
        return refusal(fmt::format("run this command on the primary, which is {}",
                                   name_of(status, primary->node)));
    for (const CopySummary& copy : data->copies)
        if (copy.report && !keeps_group_files(status.nodes.at(rank(copy.node)).release))
            return refusal(fmt::format(
                "{0} runs an older version of ha-suite, which would overwrite its newer data. "
                "Upgrade {0} first",
                name_of(status, copy.node)));
    return {};
}

// The suite accepts this once it has seen that the primary has stopped.
control::Outcome<void> declare_wanted(const DataOptions& options, const OwnDatabase& database) {
    const auto request = request_about(database.spec.group, ipc::RequestKind::kDataForce, true);
    std::string refused;
    const auto accepted = await_status(options.run_dir, 30s, [&](const ClusterStatus&) {
        const auto answer = ask_suite(options.run_dir, request);
        if (!answer) refused = answer.error().text;
        return answer.has_value();
    });
    const auto is_saved = [&](const ClusterStatus& now) {
        return is_forced(database.status, now, database.spec.group);
    };
    if (accepted && await_status(options.run_dir, 30s, is_saved)) return {};
    return std::unexpected(control::Trouble{
        ExitCode::kNotYet,
        fmt::format("the restored data is in place, but the cluster has not accepted it ({1}). Run "
                    "'hactl data force {0}', and then 'hactl maintenance off {0}'",
                    options.group, refused)});
}

control::Outcome<void> serve_restored(const DataOptions& options, const OwnDatabase& database) {
    const auto maintenance = [&](ipc::RequestKind kind) {
        return run_request({.run_dir = options.run_dir,
                            .kind = kind,
                            .scope = ipc::Scope::kGroup,
                            .group = options.group}) == ExitCode::kDone;
    };
    // The replica must not take over with the newer data while the primary is stopped.
    if (!maintenance(ipc::RequestKind::kMaintenanceOn))
        return refusal("the maintenance has not begun, so the database is unchanged");
    const auto now = control::present_status(options.run_dir);
    auto placed =
        now ? expect_place_for_restore(*now, database.spec.name) : refusal("ha-suite has stopped");
    if (const auto rival = placed ? rival_of_restore(*now, database.spec.group) : std::nullopt)
        placed =
            refusal(fmt::format("{} is starting on {}, so the database is unchanged. Run the "
                                "command again when that start has ended",
                                options.group, name_of(*now, *rival)));
    if (placed && !run_driver({"use-restored"}, database.spec))
        placed = refusal("the restored data has not been put in place");
    if (placed)
        if (auto declared = declare_wanted(options, database); !declared) return declared;
    if (!maintenance(ipc::RequestKind::kMaintenanceOff) && placed)
        return std::unexpected(control::Trouble{
            ExitCode::kNotYet, "the restored data will be served when the maintenance has ended"});
    // The starts that have failed with the old data must not delay this one.
    if (placed)
        std::ignore = ask_suite(
            options.run_dir, request_about(database.spec.group, ipc::RequestKind::kCleanup, true));
    return placed;
}

control::Outcome<void> await_restored(const DataOptions& options, const config::DataSpec& spec) {
    constexpr Duration kTimeForVote = 10s;
    const MonoTime began = runtime::now();
    std::string obstacle = "see 'hactl status'";
    bool serves = false;
    const auto is_decided = [&](const ClusterStatus& now) {
        const auto data = std::ranges::find(now.data, spec.name, &DataSummary::name);
        const auto group = std::ranges::find(now.groups, spec.group, &GroupSummary::name);
        if (data == now.data.end() || group == now.groups.end()) return false;
        serves = data->primary() != nullptr && group->state == GroupState::kRunning;
        if (serves || runtime::now() < began + kTimeForVote || !lacks_majority(now, *group))
            return serves;
        obstacle = why_down(now, *group).remedy;
        return true;
    };
    if (await_status(options.run_dir, std::chrono::seconds(options.timeout), is_decided) && serves)
        return {};
    return std::unexpected(control::Trouble{
        ExitCode::kNotYet, "the restored database is not running yet: " + obstacle});
}

control::Outcome<void> restore_database(const DataOptions& options) {
    const auto database = own_database(options);
    if (!database) return std::unexpected(database.error());
    if (auto fits = expect_place_for_restore(database->status, database->spec.name); !fits)
        return fits;
    if (!options.dry_run && !options.is_sure && !has_terminal()) return ask_admin(false);
    if (!run_driver({"restore", options.command, options.time}, database->spec))
        return refusal("the backup could not be restored, and the database is unchanged");
    fmt::print(
        "All later commits will no longer be served. Each node keeps its newer data until you "
        "delete it.\n");
    const auto agreed = options.dry_run ? control::Outcome<void>() : ask_admin(options.is_sure);
    if (options.dry_run || !agreed) {
        std::ignore = run_driver({"drop-restored"}, database->spec);
        return agreed;
    }
    // An interruption in these few seconds would leave the database stopped.
    auto served = uninterrupted([&] { return serve_restored(options, *database); });
    if (!served) return served;
    if (auto started = await_restored(options, database->spec); !started) return started;
    fmt::print("{} serves the restored data. 'hactl data' shows how far the replica is.\n",
               options.group);
    return {};
}

}  // namespace

ExitCode run_data_restore(const DataOptions& options) {
    const auto done = restore_database(options);
    return done ? ExitCode::kDone : data_fails(done.error());
}

}  // namespace hb::hactl
