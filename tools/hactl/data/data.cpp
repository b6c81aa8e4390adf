#include "tools/hactl/data/data.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/host/load.hpp"
#include "common/status/data_problems.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/show/json.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

// The node whose copy it is says what is at stake. Returns nothing in a dry run.
std::optional<ipc::AdminRequest> change_data(const Session& session, const ClusterStatus& before,
                                             ipc::RequestKind kind, Consent consent) {
    const GroupSummary* const group = must(control::find_group(before, session.group));
    if (!std::ranges::contains(before.data, group->name, &DataSummary::group))
        refuse(fmt::format("{} has no replicated data", group->shown()));
    ipc::AdminRequest request = request_about(group->name, kind, /*acts=*/false);
    request.node = must(control::find_node_if_named(before, session.node));
    request.needs_effect = kind == ipc::RequestKind::kDataForce;
    if (!session.decide([&] { return Plan{session.request(request) + "\n", consent}; }))
        return std::nullopt;
    request.force = true;
    session.request(request);
    if (kind == ipc::RequestKind::kDataForce) forget_errand(session, restore_task(group->name));
    return request;
}

// A driver does not know the name of its group, so its remedies name none.
GroupName only_group_with_data(const ClusterStatus& status) {
    if (status.data.empty()) refuse("no group has replicated data");
    const GroupName& first = status.data.front().group;
    if (std::ranges::any_of(status.data, [&](const DataSummary& d) { return d.group != first; }))
        fail(ExitCode::kUsage, "specify one of the groups that 'hactl data' shows");
    return first;
}

void wait_for_force(const Session& session, const ClusterStatus& before,
                    const ipc::AdminRequest& request) {
    std::string missing =
        "the decision to use this node's copy of the data has not been saved to disk yet. See "
        "'journalctl -u ha-suite'";
    const auto is_over = [&](const ClusterStatus& now) {
        const GroupSummary* const group =
            must(control::find_group(now, request.group), ExitCode::kNotYet);
        if (!is_forced(before, now, group->name, request.node)) return false;
        missing = fmt::format(
            "this node's copy of the data has been chosen. The group {} is not running yet: {}",
            group->shown(), group->reason);
        if (group->state != GroupState::kRunning || !group->owner) return group->is_stopped;
        fmt::print("{} runs on {}.\n", group->shown(), name_of(now, *group->owner));
        return true;
    };
    if (!session.await_database(is_over)) fail(ExitCode::kNotYet, missing);
}

// A wish that has expired leaves the servers as they were.
void wait_for_restart(const Session& session, const ClusterStatus& before, const GroupName& group) {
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
    if (!session.await_database(is_over))
        fail(ExitCode::kNotYet,
             "the restart is not complete: see 'hactl status'. A primary that has not been "
             "restarted yet waits for its replica, for five minutes at most. If the replica cannot "
             "connect until then, use 'hactl restart', which does not wait");
    refuse_if(refused);
    fmt::print("The servers have been restarted.\n");
}

}  // namespace

bool is_forced(const ClusterStatus& before, const ClusterStatus& now, const GroupName& group,
               std::optional<NodeId> node) {
    return std::ranges::all_of(now.data, [&](const DataSummary& data) {
        const auto old = std::ranges::find(before.data, data.name, &DataSummary::name);
        return data.group != group || old == before.data.end() ||
               data.is_chosen(node.value_or(now.self)) ||
               (data.record.id.era != old->record.id.era &&
                data.record.names(node.value_or(now.self)));
    });
}

ipc::AdminRequest request_about(const GroupName& group, ipc::RequestKind kind, bool acts) {
    return {.kind = kind, .scope = ipc::Scope::kGroup, .group = group, .target = {}, .force = acts};
}

OwnDatabase own_database(const Session& session) {
    const ClusterStatus status = session.reported_status();
    const GroupSummary* const group = must(control::find_group(status, session.group));
    const config::Loaded loaded =
        config::load_directory(session.config_dir, name_of(status, status.self));
    std::vector<config::DataSpec> specs = config::data_specs(loaded.settings);
    std::erase_if(specs, [&](const config::DataSpec& spec) { return spec.group != group->name; });
    if (specs.size() != 1 || &specs.front().row() != &config::kPostgresqlRow)
        refuse(fmt::format(
            "this command needs a group whose only replicated data is a PostgreSQL database, and "
            "{} in {}/haresources is none",
            group->shown(), session.config_dir));
    if (!specs.front().nodes.contains(status.self))
        refuse("this node keeps no copy of the database");
    return OwnDatabase{status, loaded.settings, specs.front()};
}

ExitCode run_data(const Session& session) {
    const ClusterStatus status = session.status();
    Problems problems;
    for (const DataSummary& data : status.data)
        add_data_problems(status, data, problems);
    const bool has_primaries = std::ranges::all_of(status.data, [&](const DataSummary& data) {
        const auto group = std::ranges::find(status.groups, data.group, &GroupSummary::name);
        return data.primary() != nullptr || (group != status.groups.end() && group->is_stopped);
    });
    fmt::print("{}", session.json ? data_json(status) + "\n" : show_data(status, problems));
    return problems.empty() && has_primaries ? ExitCode::kDone : ExitCode::kTrouble;
}

ExitCode run_data_rebuild(const Session& session) {
    using enum ipc::RequestKind;
    // An empty variable in a script must not choose a group.
    if (session.group.empty() && session.is_sure) fail(ExitCode::kUsage, "--yes needs a group");
    const ClusterStatus status = session.status();
    Session about_one = session;
    if (session.group.empty()) about_one.group = only_group_with_data(status);
    if (change_data(about_one, status, session.deletes_first ? kDataRebuildInPlace : kDataRebuild,
                    Consent::kDataAtStake))
        fmt::print("The rebuild has begun; 'hactl data' shows its progress.\n");
    return ExitCode::kDone;
}

ExitCode run_data_force(const Session& session) {
    // This is the way out of every trouble, so a node that never reports must not block it.
    const ClusterStatus first = session.status();
    const ClusterStatus before = session.await(10s, has_all_reports).value_or(first);
    if (const auto made =
            change_data(session, before, ipc::RequestKind::kDataForce, Consent::kDataAtStake))
        wait_for_force(session, before, *made);
    return ExitCode::kDone;
}

ExitCode run_data_restart(const Session& session) {
    const ClusterStatus before = session.reported_status();
    if (const auto made =
            change_data(session, before, ipc::RequestKind::kDataRestart, Consent::kNone))
        wait_for_restart(session, before, made->group);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
