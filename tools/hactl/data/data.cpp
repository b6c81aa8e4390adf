#include "tools/hactl/data/data.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <thread>

#include "common/config/host/load.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/data_problems.hpp"
#include "daemons/control/client.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/show/json.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

using control::ExitCode;

constexpr Duration kLookAtDataAgain = 50ms;

ExitCode wait_for_force(control::Client& client, const ClusterStatus& before,
                        const GroupSummary& group, std::optional<NodeId> node, Duration patience) {
    const MonoTime until = runtime::now() + patience;
    for (;; std::this_thread::sleep_for(kLookAtDataAgain)) {
        const auto status = client.status();
        if (!status) return data_fails(status.error());
        const auto now = std::ranges::find(status->groups, group.name, &GroupSummary::name);
        if (now == status->groups.end()) return ExitCode::kNotYet;
        const bool is_written = is_forced(before, *status, group.name, node);
        if (is_written && now->state == GroupState::kRunning && now->owner) {
            fmt::print("{} runs on {}.\n", group.shown(), name_of(*status, *now->owner));
            return ExitCode::kDone;
        }
        if (is_written && now->is_stopped) return ExitCode::kDone;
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

// A wish that has expired leaves the servers as they were.
ExitCode wait_for_restart(const DataOptions& options, const ClusterStatus& before,
                          const GroupName& group) {
    const auto was_running = [&](std::uint64_t server) {
        return std::ranges::any_of(before.data, [&](const DataSummary& data) {
            return std::ranges::any_of(data.copies, [&](const CopySummary& copy) {
                return server != 0 && copy.report && copy.report->server.id == server;
            });
        });
    };
    const auto is_restarted = [&](const DataSummary& data) {
        const CopySummary* const primary = data.primary();
        return data.group != group ||
               (primary != nullptr && primary->report->server.id != 0 &&
                !primary->report->is_blocked &&
                std::ranges::none_of(data.copies, [&](const CopySummary& copy) {
                    return copy.report && was_running(copy.report->server.id);
                }));
    };
    std::string refused;  // a node may find a mistake only after the suite has accepted the wish
    const auto is_over = [&](const ClusterStatus& now) {
        for (const DataSummary& data : now.data)
            for (const CopySummary& copy : data.copies)
                if (data.group == group && copy.report && !copy.report->server.no_restart.empty())
                    refused = fmt::format("the server on {} cannot be restarted, because {}",
                                          name_of(now, copy.node), copy.report->server.no_restart);
        return !refused.empty() || std::ranges::all_of(now.data, is_restarted);
    };
    if (!await_status(options.run_dir, std::chrono::seconds(options.timeout), is_over))
        return data_fails(
            {ExitCode::kNotYet,
             "the restart is not complete: see 'hactl status'. A primary that has "
             "not been restarted yet waits for its replica, for five minutes at most"});
    if (!refused.empty()) return data_fails(refusal(refused).error());
    fmt::print("The servers have been restarted.\n");
    return ExitCode::kDone;
}

}  // namespace

ExitCode data_fails(const control::Trouble& trouble) {
    std::fflush(stdout);
    fmt::print(stderr, "hactl data: {}\n", trouble.text);
    return trouble.code;
}

bool is_forced(const ClusterStatus& before, const ClusterStatus& now, const GroupName& group,
               std::optional<NodeId> node) {
    return std::ranges::all_of(now.data, [&](const DataSummary& data) {
        const auto old = std::ranges::find(before.data, data.name, &DataSummary::name);
        return data.group != group || old == before.data.end() ||
               (data.record.id.era != old->record.id.era &&
                data.record.names(node.value_or(now.self)));
    });
}

std::unexpected<control::Trouble> refusal(const std::string& why) {
    return std::unexpected(control::Trouble{ExitCode::kRefused, "refused: " + why});
}

ipc::AdminRequest request_about(const GroupName& group, ipc::RequestKind kind, bool acts) {
    return {.kind = kind, .scope = ipc::Scope::kGroup, .group = group, .target = {}, .force = acts};
}

control::Outcome<std::string> ask_suite(const std::string& run_dir,
                                        const ipc::AdminRequest& request) {
    auto client = control::Client::connect(run_dir);
    if (!client) return std::unexpected(client.error());
    const auto answer = client->request(request);
    if (!answer) return std::unexpected(answer.error());
    if (!answer->ok) return refusal(answer->text);
    return answer->text;
}

bool await_status(const std::string& run_dir, Duration patience,
                  const std::function<bool(const ClusterStatus&)>& is_wanted) {
    std::fflush(stdout);
    for (const MonoTime end = runtime::now() + patience; runtime::now() < end;
         std::this_thread::sleep_for(kLookAtDataAgain))
        if (const auto now = control::present_status(run_dir); now && is_wanted(*now)) return true;
    return false;
}

control::Outcome<OwnDatabase> own_database(const DataOptions& options) {
    if (::geteuid() != 0) return refusal("this command must be run as root");
    auto client = control::Client::connect(options.run_dir);
    if (!client) return std::unexpected(client.error());
    const auto status = client->status();
    if (!status) return std::unexpected(status.error());
    const auto group = control::find_group(*status, options.group);
    if (!group) return refusal(group.error());
    const config::Loaded loaded =
        config::load_directory(options.config_dir, name_of(*status, status->self));
    std::vector<config::DataSpec> specs = config::data_specs(loaded.settings);
    std::erase_if(specs,
                  [&](const config::DataSpec& spec) { return spec.group != (*group)->name; });
    if (specs.size() != 1 || &specs.front().row() != &config::kPostgresqlRow)
        return refusal(fmt::format(
            "this command needs a group whose only replicated data is a PostgreSQL database, and "
            "{} in {}/haresources is none",
            (*group)->shown(), options.config_dir));
    if (!specs.front().nodes.contains(status->self))
        return refusal("this node keeps no copy of the database");
    return OwnDatabase{*status, loaded.settings, specs.front()};
}

ExitCode run_data(const DataOptions& options) {
    auto client = control::Client::connect(options.run_dir);
    if (!client) return data_fails(client.error());
    const auto status = client->status();
    if (!status) return data_fails(status.error());
    Problems problems;
    for (const DataSummary& data : status->data)
        add_data_problems(*status, data, problems);
    const bool has_primaries = std::ranges::all_of(status->data, [&](const DataSummary& data) {
        const auto group = std::ranges::find(status->groups, data.group, &GroupSummary::name);
        return data.primary() != nullptr || (group != status->groups.end() && group->is_stopped);
    });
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
    ipc::AdminRequest request = request_about((*group)->name, kind, false);
    const auto node = control::find_node_if_named(*before, options.node);
    if (!node) return data_fails(refusal(node.error()).error());
    request.node = *node;
    const auto stake = client->request(request);
    if (!stake) return data_fails(stake.error());
    if (!stake->ok) return data_fails({ExitCode::kRefused, "refused: " + stake->text});
    fmt::print("{}\n", stake->text);
    if (options.dry_run) return ExitCode::kDone;
    const bool is_restart = kind == ipc::RequestKind::kDataRestart;
    if (const auto agreed = ask_admin(options.is_sure || is_restart); !agreed)
        return data_fails(agreed.error());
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
        return wait_for_force(*client, *before, **group, request.node,
                              std::chrono::seconds(options.timeout));
    if (is_restart) return wait_for_restart(options, *before, (*group)->name);
    fmt::print("The rebuild has begun; 'hactl data' shows its progress.\n");
    return ExitCode::kDone;
}

}  // namespace hb::hactl
