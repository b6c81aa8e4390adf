#include "tools/hactl/change/change_run.hpp"

#include <fmt/format.h>

#include <random>
#include <thread>
#include <utility>

#include "common/change/cluster_change.hpp"
#include "common/compat/releases.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/verdict.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

using control::ExitCode;
using control::Trouble;

constexpr Duration kLookAtChangeAgain = 50ms;
constexpr Duration kChangeEndsWithin = 10min;
constexpr Duration kChangeBeginsWithin = 15s;
constexpr Duration kRestAfterChange = 30s;

}  // namespace

control::Outcome<ClusterStatus> end_of_change(const std::string& run_dir, std::uint64_t id) {
    const MonoTime began = runtime::now();
    MonoTime ended = kForever;
    bool has_begun = false;
    for (; runtime::now() < began + kChangeEndsWithin;
         std::this_thread::sleep_for(kLookAtChangeAgain)) {
        const std::optional<ClusterStatus> status = control::present_status(run_dir);
        if (!status) continue;
        const HostRecord& own = status->nodes.at(rank(status->self)).record;
        has_begun = has_begun || own.change == id;
        if (!has_begun && runtime::now() > began + kChangeBeginsWithin)
            return std::unexpected(Trouble{
                ExitCode::kLost,
                "timed out while waiting for the configuration change to start on this node"});
        if (own.change != id || is_open(own.change_phase)) continue;
        ended = std::min(ended, runtime::now());
        if (judge(*status).in_progress.empty() || runtime::now() > ended + kRestAfterChange)
            return *status;
    }
    return std::unexpected(Trouble{
        ExitCode::kNotYet, "the configuration change has not finished yet: see 'hactl status'"});
}

std::string why_no_change(const ClusterStatus& status, const config::ChangeNotice& notice,
                          bool has_files) {
    for (const NodeSummary& node : status.nodes) {
        if (node.name == notice.leaving && notice.is_leaver_away) continue;
        if (!node.in_view || node.leaving)
            return fmt::format(
                "{} is unreachable or shutting down, and this change needs all nodes to be up",
                node.name);
        if (is_open(node.record.change_phase))
            return fmt::format("an earlier configuration change is still in progress on {}",
                               node.name);
        if (!follows_changes(node.release))
            return fmt::format("{} runs ha-suite 0.1.0 and must be upgraded first", node.name);
        if (node.standby && node.name != notice.leaving && forgets_orders_in_change(node.release))
            return fmt::format(
                "{0} is on standby, and this change would end the standby by restarting ha-suite. "
                "Run 'hactl active' on {0} first",
                node.name);
    }
    for (const GroupSummary& group : status.groups)
        if (group.maintenance && (has_files || !group.maintenance_by_admin))
            return fmt::format("{} is in maintenance: run 'hactl maintenance off' first",
                               group.shown());
    return {};
}

ChangeRun::ChangeRun(std::string run_dir, config::FileSet proposal, std::vector<std::string> names)
    : run_dir_(std::move(run_dir)),
      proposal_(std::move(proposal)),
      notice_(proposal_.change.value_or(config::ChangeNotice{})),
      names_(std::move(names)) {
    std::random_device device;
    notice_.id = std::uniform_int_distribution<std::uint64_t>(1)(device);
    for (config::SharedFile& file : proposal_.files)
        file.edited_ms = runtime::wall_time().seconds * 1000 + 999;
}

control::Outcome<ReloadOutcome> ChangeRun::propose(bool dry_run) {
    auto client = control::Client::connect(run_dir_);
    const auto status = client ? client->status() : std::unexpected(client.error());
    if (!status) return std::unexpected(status.error());
    const bool has_files = names_ != std::vector<std::string>{kNoFile};
    if (const std::string why = why_no_change(*status, notice_, has_files); !why.empty())
        return std::unexpected(Trouble{ExitCode::kRefused, "refused: " + why});
    notice_.author = name_of(*status, status->self);
    proposal_.change = notice_;
    auto outcome = apply_proposal(*client, run_dir_, proposal_, dry_run, names_);
    // The restart can come sooner than the answer. wait() finds out whether it was that.
    if (!dry_run && !outcome && outcome.error().passing) return ReloadOutcome{.ok = true};
    return outcome;
}

control::Outcome<ClusterStatus> ChangeRun::wait() const {
    auto status = end_of_change(run_dir_, id());
    if (!status || status->nodes.at(rank(status->self)).record.change_phase == ChangePhase::kDone)
        return status;
    std::string why = "The log says why.";
    for (const NodeSummary& node : status->nodes)
        if (!node.leftover.empty())
            why = fmt::format("{} could not stop {}.", node.name, node.leftover);
    return std::unexpected(Trouble{
        ExitCode::kRefused, fmt::format("the change was rolled back. {} Where a new file had to be "
                                        "replaced again, it was saved with the suffix .not-applied",
                                        why)});
}

control::Outcome<std::string> cancel_change(const std::string& run_dir, bool is_sure,
                                            bool dry_run) {
    auto client = control::Client::connect(run_dir);
    const auto status = client ? client->status() : std::unexpected(client.error());
    if (!status) return std::unexpected(status.error());
    const HostRecord& own = status->nodes.at(rank(status->self)).record;
    if (!is_open(own.change_phase))
        return "Nothing has changed: this node has no unfinished configuration change to cancel.";
    fmt::print(stderr,
               "An unreachable node may already have switched to the new configuration. Make sure "
               "that every unreachable node stays powered off. If one of them comes back, two "
               "nodes could run the same group.\n");
    if (dry_run) return "Dry run: this node would cancel the change. Nothing has changed.";
    if (const auto agreed = ask_admin(is_sure); !agreed) return std::unexpected(agreed.error());
    if (const auto asked = ask_to_cancel(run_dir, own.change); !asked)
        return std::unexpected(asked.error());
    // The suite of a node that was joining stops for good, so there is no status to wait for.
    return "This node is restoring its previous configuration. To wait until it has finished, run "
           "'hactl status --check --wait'.";
}

control::Outcome<void> ask_to_cancel(const std::string& run_dir, std::uint64_t change) {
    const std::string path = config::cancel_path(run_dir, {.id = change, .author = {}});
    if (const auto written = runtime::replace_state_file(path, "cancel\n"); !written)
        return std::unexpected(Trouble{ExitCode::kRefused, written.error().text});
    return {};
}

}  // namespace hb::hactl
