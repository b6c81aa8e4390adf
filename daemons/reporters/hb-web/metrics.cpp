#include "daemons/reporters/hb-web/metrics.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <iterator>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/base/words.hpp"
#include "common/status/data_problems.hpp"
#include "common/status/downtime.hpp"
#include "common/status/metric_table.hpp"
#include "common/status/verdict.hpp"

namespace hb::web {

namespace {

// Queries and alerts select by these values, so they must not be reworded like other messages.
const char* cause_label(CauseKind kind) {
    using enum CauseKind;
    return word_of(kind, {{kUnknown, "no reason given"},
                          {kPreferred, "its preferred node"},
                          {kPreferredUnable, "its preferred node cannot have it"},
                          {kRunsThere, "it runs there"},
                          {kNoOtherNode, "it runs there and no node is eligible"},
                          {kKept, "it runs there, in maintenance"},
                          {kMovedThere, "it was moved there"},
                          {kGivenAway, "another node was asked to give it away"},
                          {kTakeover, "takeover was asked for there"},
                          {kMove, "a move was asked for"},
                          {kSentBack, "sent back to its preferred node, by request"},
                          {kUnpinned, "no longer pinned, by request"},
                          {kFailback, "failback to its preferred node"},
                          {kPingNodes, "it reaches more ping nodes"},
                          {kNoCarrier, "a node has no carrier for it"},
                          {kNoSession, "a node has no BGP session"},
                          {kHealth, "its health check fails on a node"},
                          {kLetGo, "it let go by itself and may have it again"},
                          {kOwnerLeaves, "moved because it is leaving"},
                          {kOwnerStandsBy, "moved because it is on standby or being stopped"},
                          {kOwnerIsolated, "moved because it is isolated"},
                          {kOwnerGivesAway, "moved because it was asked to give the group away"},
                          {kOwnerFailed, "moved because the start failed there"},
                          {kOwnerSick, "its owner stepped aside"},
                          {kOwnerCrashed, "moved because its database crashed there"},
                          {kNoRoute, "no default route"},
                          {kOwnerLacksData, "moved because its copy of the data was unusable"},
                          {kStopFailed, "its stop failed there: blocked until cleanup"},
                          {kStartFailed, "its start failed"},
                          {kStopping, "it is being stopped"},
                          {kWaits, "its owner may not start it yet"},
                          {kOutsideView, "it runs on a node outside the view"},
                          {kOwnerSilent, "the node that had it is silent"},
                          {kAsking, "a node is asking what runs there"},
                          {kUndecided, "the nodes have not decided yet"},
                          {kStopped, "an admin has stopped it"},
                          {kMaintenance, "no node starts it in maintenance"}});
}

class Exposition {
  public:
    using Labels = std::initializer_list<std::string_view>;  // values, in the order of the row

    // Begins a metric; its values follow.
    void metric(MetricName name) {
        row_ = name.row;
        text_ += fmt::format("# HELP ha_suite_{0} {2}\n# TYPE ha_suite_{0} {1}\n", row_->name,
                             row_->type(), row_->help);
    }
    // A status has thousands of them.
    void value(double value, Labels labels = {}) {
        text_.append("ha_suite_").append(row_->name);
        char before = '{';
        std::string_view keys = row_->labels;
        for (const std::string_view of : labels) {
            text_.append(1, before).append(take_until(keys, ' ')).append("=\"");
            escape(of);
            text_ += '"';
            before = ',';
        }
        if (labels.size() > 0) text_ += '}';
        fmt::format_to(std::back_inserter(text_), " {}\n", value);
    }
    [[nodiscard]] std::string take() { return std::move(text_); }

  private:
    void escape(std::string_view of) {
        for (const char c : of) {
            if (c == '\\' || c == '"') text_ += '\\';
            if (c == '\n')
                text_ += "\\n";
            else
                text_ += c;
        }
    }

    const MetricRow* row_ = nullptr;
    std::string text_;
};

void write_nodes(const ClusterStatus& status, Exposition& out) {
    const auto each = [&](MetricName name, auto of) {
        out.metric(name);
        for (const NodeSummary& node : status.nodes)
            out.value(of(node) ? 1 : 0, {node.name});
    };
    each("node_active", [](const NodeSummary& n) { return n.status == NodeStatus::kActive; });
    each("node_standby", [](const NodeSummary& n) { return n.standby; });
    each("node_files_differ", [](const NodeSummary& n) { return n.config_differs.any(); });
    each("node_fence_trouble", [](const NodeSummary& n) { return !n.fence_trouble.empty(); });
    out.metric("node_info");
    for (const NodeSummary& node : status.nodes)
        if (!node.release.version.empty()) out.value(1, {node.name, node.release.version});
    out.metric("node_restart_due");
    for (const NodeSummary& node : status.nodes)
        if (node.release.restart_due) out.value(*node.release.restart_due ? 1 : 0, {node.name});
}

void write_links(const ClusterStatus& status, Exposition& out) {
    const auto each = [&](MetricName name, auto write) {
        out.metric(name);
        for (const NodeSummary& node : status.nodes) {
            // Two media on one interface would give one series twice.
            std::map<std::string_view, unsigned> seen;
            for (const LinkStatus& link : node.links) {
                const unsigned number = ++seen[link.name];
                const std::string label =
                    number == 1 ? link.name : fmt::format("{}#{}", link.name, number);
                write(link, Exposition::Labels{node.name, label});
            }
        }
    };
    each("link_up", [&](const LinkStatus& l, Exposition::Labels labels) {
        out.value(l.state.up ? 1 : 0, labels);
    });
    each("link_lost_ratio", [&](const LinkStatus& l, Exposition::Labels labels) {
        if (l.quality.judged > 0)
            out.value(static_cast<double>(l.quality.lost) / l.quality.judged, labels);
    });
    each("link_round_trip_seconds", [&](const LinkStatus& l, Exposition::Labels labels) {
        if (l.quality.round_trip)
            out.value(std::chrono::duration<double>(*l.quality.round_trip).count(), labels);
    });
}

void write_groups(const ClusterStatus& status, Exposition& out) {
    out.metric("group_running");
    for (const GroupSummary& g : status.groups)
        for (std::size_t r = 0; r < status.nodes.size(); ++r)
            out.value(g.state == GroupState::kRunning && g.owner == node_id(r) ? 1 : 0,
                      {g.shown(), status.nodes[r].name});
    const auto each = [&](MetricName name, auto of) {
        out.metric(name);
        for (const GroupSummary& g : status.groups)
            out.value(of(g) ? 1 : 0, {g.shown()});
    };
    out.metric("group_state");
    for (const GroupSummary& g : status.groups)
        for (const auto& [node, state] : g.by_node)
            out.value(1, {g.shown(), status.nodes.at(rank(node)).name, to_string(state)});
    out.metric("group_blocked");
    for (const GroupSummary& g : status.groups)
        if (!g.blocked_by.empty()) out.value(1, {g.shown(), g.blocked_by});
    each("group_reachable",
         [](const GroupSummary& g) { return g.state == GroupState::kRunning && !g.unreachable; });
    each("group_failed", [](const GroupSummary& g) { return g.state == GroupState::kFailed; });
    each("group_maintenance", [](const GroupSummary& g) { return g.maintenance; });
    each("group_stopped", [](const GroupSummary& g) { return g.is_stopped; });
    out.metric("group_excluded");
    for (const GroupSummary& g : status.groups)
        for (std::size_t r = 0; r < status.nodes.size(); ++r)
            out.value(g.on(node_id(r)).has(ConditionKind::kStartFailed) ||
                              g.on(node_id(r)).has(ConditionKind::kIll)
                          ? 1
                          : 0,
                      {g.shown(), status.nodes[r].name});
}

// The label `nodes` lets the alert rules tell clusters apart whose targets have no label of their
// own.
void write_verdict(const ClusterStatus& status, const Verdict& verdict, Exposition& out) {
    std::set<std::string_view> names;
    for (const NodeSummary& node : status.nodes)
        names.insert(node.name);
    const std::string nodes = fmt::to_string(fmt::join(names, "+"));
    out.metric("cluster_info");
    out.value(1, {nodes});
    out.metric("group_served");
    std::map<std::string_view, std::string_view> shown;
    for (const GroupSummary& g : status.groups) {
        out.value(verdict.of(g).is_served() ? 1 : 0, {g.shown()});
        shown[g.name] = g.shown();
    }
    out.metric("group_takeover");
    for (const GroupSummary& g : status.groups)
        for (const auto& [node, spare] : verdict.of(g).spares)
            out.value(spare.answer == Takeover::kYes  ? 1
                      : spare.answer == Takeover::kNo ? 0
                                                      : 0.5,
                      {g.shown(), status.nodes.at(rank(node)).name});
    out.metric("group_failover");
    for (const GroupSummary& g : status.groups) {
        const Failover mode = verdict.of(g).failover;
        out.value(mode == Failover::kAutomatic ? 1 : 0, {g.shown(), to_string(mode)});
    }
    std::map<std::string_view, int> by_id;
    std::map<std::tuple<std::string_view, Harm, std::string_view>, int> by_severity;
    for (const Problem& problem : verdict.problems) {
        ++by_id[problem.id];
        ++by_severity[{problem.id, problem.harm, shown[problem.about]}];
    }
    out.metric("problems");
    for (const auto& [id, count] : by_id)
        out.value(count, {id});
    out.metric("problems_by_severity");
    for (const auto& [key, count] : by_severity) {
        const auto& [id, harm, group] = key;
        out.value(count, {id, to_string(harm), group, nodes});
    }
}

void write_checks(const ClusterStatus& status, Exposition& out) {
    out.metric("health_check_passes");
    for (const NodeSummary& node : status.nodes) {
        std::map<std::string_view, bool> passes;  // a series must not stand twice
        for (const CheckState& check : node.checks)
            if (check.answered) {
                bool& all = passes.try_emplace(check.check, true).first->second;
                all = all && !check.fails;
            }
        for (const auto& [check, all] : passes)
            out.value(all ? 1 : 0, {node.name, check});
    }
}

void write_evidence(const ClusterStatus& status, Exposition& out) {
    if (status.quorum) {
        out.metric("quorum_held");
        out.value(status.quorum->held() ? 1 : 0);
    }
    if (status.witness) {
        out.metric("witness_heard");
        out.value(status.witness->heard ? 1 : 0);
    }
    if (status.pings.empty()) return;
    out.metric("ping_node_up");
    for (const PingSummary& ping : status.pings)
        out.value(ping.status == PingState::kPing ? 1 : 0, {ping.name});
}

void write_counters(const ClusterStatus& status, const Incidents& incidents, Exposition& out) {
    const auto shown = [&](const std::string& name) -> std::string_view {
        for (const GroupSummary& g : status.groups)
            if (g.name == name) return g.shown();
        return name;
    };
    // Zeros too: Prometheus sees no increase in a series that begins with 1.
    auto starts_of = incidents.starts();
    for (const GroupSummary& g : status.groups)
        starts_of.try_emplace(g.name);
    auto late_of = incidents.late_heartbeats();
    for (std::size_t r = 0; r < status.nodes.size(); ++r)
        if (node_id(r) != status.self) late_of.try_emplace(status.nodes[r].name);
    auto restarts_of = incidents.started_again();
    for (const char* program : {"hb-comm", "hb-resource", "hb-membership"})
        restarts_of.try_emplace(program);
    out.metric("group_starts_total");
    for (const auto& [group, starts] : starts_of)
        out.value(static_cast<double>(starts.count), {shown(group)});
    out.metric("group_outage_seconds_total");
    for (const auto& [group, starts] : starts_of)
        out.value(starts.seconds_without, {shown(group)});
    out.metric("group_moves_total");
    for (const auto& [move, count] : incidents.moves())
        out.value(static_cast<double>(count),
                  {shown(move.first), cause_label(move.second), to_string(move.second)});
    const auto each = [&](MetricName name, const Incidents::Counts& counts) {
        out.metric(name);
        for (const auto& [of, count] : counts)
            out.value(static_cast<double>(count), {of});
    };
    each("late_heartbeats_total", late_of);
    each("bad_frames_total", incidents.bad_frames());
    each("program_restarts_total", restarts_of);
}

void write_data(const ClusterStatus& status, Exposition& out) {
    out.metric("data_copies_in_sync");
    for (const DataSummary& data : status.data)
        out.value(static_cast<double>(data.record.set.size()),
                  {shown_name(status, data), data.name});
    out.metric("data_writes_wait");
    for (const DataSummary& data : status.data) {
        const CopySummary* const primary = data.primary();
        out.value(primary == nullptr || primary->report->is_blocked ? 1 : 0,
                  {shown_name(status, data), data.name});
    }
    const auto each_copy = [&](MetricName name, auto of) {
        out.metric(name);
        for (const DataSummary& data : status.data)
            for (const CopySummary& copy : data.copies)
                if (const std::optional<double> value = of(data, copy))
                    out.value(*value, {shown_name(status, data), data.name,
                                       status.nodes.at(rank(copy.node)).name});
    };
    each_copy("data_in_sync", [](const DataSummary& data, const CopySummary& copy) {
        return data.is_in_sync(copy) ? 1.0 : 0.0;
    });
    each_copy("data_lag_bytes", [](const DataSummary& data, const CopySummary& copy) {
        return data.lag_of(copy).transform(
            [](std::uint64_t bytes) { return static_cast<double>(bytes); });
    });
    each_copy("data_replay_lag_bytes", [](const DataSummary&, const CopySummary& copy) {
        return copy.report && copy.report->role == DataRole::kReplica
                   ? std::optional(static_cast<double>(copy.report->server.unapplied))
                   : std::nullopt;
    });
    each_copy("data_rebuild_ratio", [](const DataSummary&, const CopySummary& copy) {
        const auto percent = copy.report ? copy.report->progress : std::nullopt;
        return percent.transform([](std::uint32_t done) { return done / 100.0; });
    });
}

}  // namespace

std::string metrics(const ClusterStatus& status, const Incidents& incidents) {
    Exposition out;
    out.metric("info");
    out.value(1, {kVersion, status.nodes.at(rank(status.self)).name});
    write_nodes(status, out);
    write_links(status, out);
    write_groups(status, out);
    if (!status.data.empty()) write_data(status, out);
    write_checks(status, out);
    write_evidence(status, out);
    write_verdict(status, judge(status), out);
    write_counters(status, incidents, out);
    return out.take();
}

std::string outage_metrics(const ClusterStatus& status, std::int64_t now_ms) {
    if (!status.outages) return {};
    const Period week{now_ms - kWeekMs, now_ms};
    const DowntimeSummary summary = summarize_downtimes(
        downtimes_of(recorded_incidents(*status.outages, status.groups, week)), week);
    Exposition out;
    out.metric("recent_outages");
    out.value(static_cast<double>(summary.outages.size()));
    out.metric("recent_downtime_seconds");
    out.value(static_cast<double>(summary.total_ms) / 1000);
    return out.take();
}

}  // namespace hb::web
