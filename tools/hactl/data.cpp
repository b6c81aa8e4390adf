#include "tools/hactl/data.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <thread>

#include "common/runtime/system_clock.hpp"
#include "common/status/data_problems.hpp"
#include "daemons/control/client.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/consent.hpp"
#include "tools/hactl/json.hpp"
#include "tools/hactl/show.hpp"

namespace hb::hactl {
namespace {

using control::ExitCode;

constexpr Duration kLookAtDataAgain = 50ms;

ExitCode data_fails(const control::Trouble& trouble) {
    std::fflush(stdout);
    fmt::print(stderr, "hactl data: {}\n", trouble.text);
    return trouble.code;
}

// Has every set of the group's data begun a new era on this node?
bool is_forced(const ClusterStatus& before, const ClusterStatus& now, const GroupName& group) {
    return std::ranges::all_of(now.data, [&](const DataSummary& data) {
        const auto old = std::ranges::find(before.data, data.name, &DataSummary::name);
        return data.group != group || old == before.data.end() ||
               (data.record.id.era != old->record.id.era && data.record.names(now.self));
    });
}

ExitCode wait_for_force(control::Client& client, const ClusterStatus& before,
                        const GroupSummary& group, Duration patience) {
    const MonoTime until = runtime::now() + patience;
    for (;; std::this_thread::sleep_for(kLookAtDataAgain)) {
        const auto status = client.status();
        if (!status) return data_fails(status.error());
        const auto now = std::ranges::find(status->groups, group.name, &GroupSummary::name);
        if (now == status->groups.end()) return ExitCode::kNotYet;
        const bool is_written = is_forced(before, *status, group.name);
        if (is_written && now->state == GroupState::kRunning && now->owner) {
            fmt::print("{} runs on {}.\n", group.shown(), name_of(*status, *now->owner));
            return ExitCode::kDone;
        }
        if (runtime::now() < until) continue;
        return data_fails(
            {ExitCode::kNotYet, is_written
                                    ? fmt::format("this node's copy of the data is now marked as "
                                                  "up to date. The group {} is not running yet: {}",
                                                  group.shown(), now->reason)
                                    : "the decision to use this node's copy of the data has not "
                                      "been saved to disk yet. See 'journalctl -u ha-suite'"});
    }
}

}  // namespace

ExitCode run_data(const DataOptions& options) {
    auto client = control::Client::connect(options.run_dir);
    if (!client) return data_fails(client.error());
    const auto status = client->status();
    if (!status) return data_fails(status.error());
    Problems problems;
    for (const DataSummary& data : status->data)
        add_data_problems(*status, data, problems);
    const bool has_primaries = std::ranges::all_of(
        status->data, [](const DataSummary& data) { return data.primary() != nullptr; });
    fmt::print("{}", options.json ? data_json(*status) + "\n" : show_data(*status, problems));
    return problems.empty() && has_primaries ? ExitCode::kDone : ExitCode::kTrouble;
}

ExitCode run_data_change(const DataOptions& options, ipc::RequestKind kind) {
    auto client = control::Client::connect(options.run_dir);
    if (!client) return data_fails(client.error());
    const auto before = client->status();
    if (!before) return data_fails(before.error());
    const auto group = control::find_group(*before, options.group);
    if (!group) return data_fails({ExitCode::kRefused, "refused: " + group.error()});
    if (std::ranges::find(before->data, (*group)->name, &DataSummary::group) == before->data.end())
        return data_fails({ExitCode::kRefused,
                           fmt::format("refused: {} has no replicated data", (*group)->shown())});
    ipc::AdminRequest request{
        .kind = kind, .scope = ipc::Scope::kGroup, .group = (*group)->name, .target = {}};
    const auto stake = client->request(request);
    if (!stake) return data_fails(stake.error());
    if (!stake->ok) return data_fails({ExitCode::kRefused, "refused: " + stake->text});
    fmt::print("{}\n", stake->text);
    if (options.dry_run) return ExitCode::kDone;
    if (const auto agreed = ask_admin(options.is_sure); !agreed) return data_fails(agreed.error());
    // The admin may have thought for long, and agreed to something else than is at stake now.
    const auto again = client->request(request);
    if (!again) return data_fails(again.error());
    if (again->text != stake->text)
        return data_fails(
            {ExitCode::kRefused,
             "the state of the cluster has changed in the meantime; run the command again"});
    request.force = true;
    const auto done = client->request(request);
    if (!done) return data_fails(done.error());
    if (!done->ok) return data_fails({ExitCode::kRefused, "refused: " + done->text});
    if (kind == ipc::RequestKind::kDataForce)
        return wait_for_force(*client, *before, **group, std::chrono::seconds(options.timeout));
    fmt::print("The rebuild has begun; 'hactl data' shows its progress.\n");
    return ExitCode::kDone;
}

}  // namespace hb::hactl
