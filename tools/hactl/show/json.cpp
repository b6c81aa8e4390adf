#include "tools/hactl/show/json.hpp"

#include <nlohmann/json.hpp>

#include "common/base/words.hpp"
#include "common/status/data_problems.hpp"
#include "common/status/incident.hpp"
#include "common/status/verdict.hpp"

namespace hb::hactl {

namespace {

using Json = nlohmann::ordered_json;

Json ms(const std::optional<Duration>& d) {
    return d ? Json(std::chrono::duration_cast<std::chrono::milliseconds>(*d).count())
             : Json(nullptr);
}

Json us(const std::optional<Duration>& d) {
    return d ? Json(std::chrono::duration_cast<std::chrono::microseconds>(*d).count())
             : Json(nullptr);
}

const char* word(ipc::LinkFault fault) {
    using enum ipc::LinkFault;
    return word_of(fault, {{kNone, "none"},
                           {kSilent, "silent"},
                           {kNoCarrier, "no-carrier"},
                           {kOneWayOut, "one-way"}});
}

Json link_json(const LinkStatus& link) {
    return {
        {"name", link.name},
        {"status", link.state.up ? "up" : "dead"},
        {"one_way", link.state.fault == ipc::LinkFault::kOneWayOut},
        {"fault", word(link.state.fault)},
        {"detail", link.state.detail},
        {"heard_ms_ago", ms(link.heard_ago)},
        {"newest_ms_ago", ms(link.newest_ago)},
        {"round_trip_us", us(link.quality.round_trip)},
        {"judged", link.quality.judged},
        {"lost", link.quality.lost},
        {"lost_there_percent", link.quality.lost_there ? Json(*link.quality.lost_there) : Json()},
        {"flaps", link.state.flaps},
        {"refused", link.refused.empty() ? Json(nullptr) : Json(link.refused)},
    };
}

Json bgp_json(const std::optional<BgpState>& bgp) {
    if (!bgp) return nullptr;
    Json sessions = Json::array(), routes = Json::array();
    for (const BgpSession& one : bgp->sessions)
        sessions.push_back({{"neighbor", one.neighbor},
                            {"state", one.state},
                            {"ipv4", one.ipv4},
                            {"ipv6", one.ipv6}});
    for (const BgpRoute& one : bgp->routes)
        routes.push_back({{"address", one.address.to_string()}, {"med", one.med}});
    return {{"daemon", bgp->daemon.empty() ? Json(nullptr) : Json(bgp->daemon)},
            {"trouble", bgp->trouble},
            {"sessions", sessions},
            {"announces", routes}};
}

Json node_json(const NodeSummary& node) {
    Json links = Json::array(), files = Json::array(), checks = Json::array();
    if (node.config_differs.ha_cf) files.push_back("ha.cf");
    if (node.config_differs.haresources) files.push_back("haresources");
    for (const LinkStatus& link : node.links)
        links.push_back(link_json(link));
    for (const CheckState& check : node.checks)
        checks.push_back({{"check", check.check},
                          {"passes", check.answered ? Json(!check.fails) : Json(nullptr)},
                          {"since", check.answered ? Json(check.since) : Json(nullptr)},
                          {"took_us", us(check.took)},
                          {"said", check.said},
                          {"stale", check.stale.empty() ? Json(nullptr) : Json(check.stale)},
                          {"idle", check.idle}});
    return {
        {"name", node.name},
        {"status", to_string(node.status)},
        {"in_view", node.in_view},
        {"standby", node.standby},
        {"standby_persists", node.standby_persists},
        {"lost", node.is_lost},
        {"leaving", node.leaving},
        {"isolated", node.isolated},
        {"heard_ms_ago", ms(node.heard_ago)},
        {"fence_trouble", node.fence_trouble},
        {"config_differs", files},
        {"links", links},
        {"checks", checks},
        {"version", node.release.version.empty() ? Json(nullptr) : Json(node.release.version)},
        {"restart_due", node.release.restart_due ? Json(*node.release.restart_due) : Json(nullptr)},
        {"change", is_open(node.record.change_phase) ? Json(to_string(node.record.change_phase))
                                                     : Json(nullptr)},
        {"rehearsed", node.record.rehearsed != 0 ? Json(node.record.rehearsed) : Json(nullptr)},
        {"unapplied_edit", node.record.has_unapplied_edit},
        {"bgp", bgp_json(node.routing.bgp)},
    };
}

Json group_json(const ClusterStatus& status, const GroupSummary& group,
                const GroupVerdict& verdict) {
    const auto name = [&](NodeId node) { return status.nodes.at(rank(node)).name; };
    Json nodes = Json::object(), cannot_run = Json::object(), ill = Json::object();
    for (const auto& [node, state] : group.by_node)
        nodes[name(node)] = to_string(state);
    for (const auto& [node, why] : group.nodes_with(ConditionKind::kStartFailed))
        cannot_run[name(node)] = why;
    for (const auto& [node, why] : group.nodes_with(ConditionKind::kIll))
        ill[name(node)] = why;
    Json takeover = Json::object();
    for (const auto& [node, spare] : verdict.spares)
        takeover[name(node)] = to_string(spare.answer);
    Json slow_stop = nullptr;
    if (const auto& stop = group.slow_stop)
        slow_stop = {{"node", name(stop->node)},
                     {"took_ms", to_ms(stop->took)},
                     {"allowed_ms", to_ms(stop->allowed)},
                     {"handover_ms", to_ms(stop->handover)}};
    return {
        {"name", group.name},
        {"preferred", name(group.preferred)},
        {"owner", group.owner ? Json(name(*group.owner)) : Json(nullptr)},
        {"state", to_string(group.state)},
        {"reason", group.reason},
        {"cause", to_string(group.cause.kind)},
        {"served", verdict.is_served()},
        {"age_ms", ms(group.age)},
        {"down_ms", ms(group.down_for)},
        {"nodes", nodes},
        {"maintenance", group.maintenance},
        {"stopped", group.is_stopped},
        {"transition", group.transition ? Json(to_string(group.transition)) : Json(nullptr)},
        {"may_run_twice", group.may_run_twice},
        {"slow_stop", slow_stop},
        {"label", group.label.empty() ? Json(nullptr) : Json(group.label)},
        {"address", group.addresses.empty()
                        ? Json(nullptr)
                        : Json(group.addresses.substr(0, group.addresses.find(',')))},
        {"unreachable", group.unreachable},
        {"cannot_run", cannot_run},
        {"health_fails", ill},
        {"blocked_by", group.blocked_by.empty() ? Json(nullptr) : Json(group.blocked_by)},
        {"takeover", takeover},
        {"failover", to_string(verdict.failover)},
    };
}

Json groups_json(const ClusterStatus& status, const Verdict& verdict) {
    Json all = Json::array();
    for (const GroupSummary& group : status.groups)
        all.push_back(group_json(status, group, verdict.of(group)));
    return all;
}

Json ping_json(const PingSummary& ping) {
    return {
        {"name", ping.name},
        {"status", to_string(ping.status)},
        {"late", ping.late},
        {"answered_ms_ago", ms(ping.answered_ago)},
        {"round_trip_us", us(ping.quality.round_trip)},
        {"asked", ping.quality.asked},
        {"lost", ping.quality.lost},
        {"detail", ping.quality.detail},
    };
}

Json problems_json(const Problems& problems) {
    Json all = Json::array();
    for (const Problem& p : problems)
        all.push_back({{"id", p.id},
                       {"about", p.about.empty() ? Json(nullptr) : Json(p.about)},
                       {"outage", p.is_outage},
                       {"text", p.text},
                       {"remedy", p.remedy},
                       {"details", p.details},
                       {"severity", to_string(p.harm)}});
    return all;
}

Json view_json(const ClusterStatus& status) {
    if (!status.view) return nullptr;
    Json members = Json::array();
    for (const NodeSummary& node : status.nodes)
        if (node.in_view) members.push_back(node.name);
    return {
        {"number", status.view->number},
        {"coordinator", status.nodes.at(rank(status.view->coordinator)).name},
        {"members", members},
        {"installed", status.installed},
    };
}

Json quorum_json(const std::optional<QuorumSummary>& quorum) {
    if (!quorum) return nullptr;
    return {
        {"present", quorum->present},
        {"needed", quorum->needed},
        {"held", quorum->held()},
        {"ignored", quorum->ignored},
    };
}

Json witness_json(const ClusterStatus& status) {
    if (!status.witness) return nullptr;
    const WitnessSummary& witness = *status.witness;
    return {
        {"host", witness.host},
        {"heard", witness.heard},
        {"counts", witness.counts()},
        {"round_trip_ms",
         witness.heard && witness.round_trip > 0ns
             ? Json(std::chrono::duration<double, std::milli>(witness.round_trip).count())
             : Json(nullptr)},
        {"vote", witness.vote ? Json(status.nodes.at(rank(*witness.vote)).name) : Json(nullptr)},
    };
}

Json copy_json(const ClusterStatus& status, const DataSummary& data, const CopySummary& copy) {
    const DataReport report = copy.report.value_or(DataReport{});
    const std::optional<std::uint64_t> lag = data.lag_of(copy);
    return {
        {"node", status.nodes.at(rank(copy.node)).name},
        {"role", to_string(report.role)},
        {"state", to_string(report.state)},
        {"in_sync", data.is_in_sync(copy)},
        {"yielded", data.record.yielded.contains(copy.node)},
        {"lag_bytes", lag ? Json(*lag) : Json(nullptr)},
        {"rebuild_percent", report.progress ? Json(*report.progress) : Json(nullptr)},
        {"work", report.work.phase.empty()
                     ? Json(nullptr)
                     : Json{{"phase", report.work.phase},
                            {"done_bytes", report.work.done},
                            {"total_bytes",
                             report.work.total == 0 ? Json(nullptr) : Json(report.work.total)}}},
        {"needs_admin", report.needs_admin},
        {"replay_lag_bytes",
         report.role == DataRole::kReplica ? Json(report.server.unapplied) : Json(nullptr)},
        {"not_ready", report.server.unready.empty() ? Json(nullptr) : Json(report.server.unready)},
        {"restart_due",
         report.server.restart_due.empty() ? Json(nullptr) : Json(report.server.restart_due)},
        {"problem", report.problem.empty() ? Json(nullptr) : Json(report.problem)},
        {"drbd", report.mirror ? Json{{"disk", to_string(report.mirror->disk)},
                                      {"peer_disk", to_string(report.mirror->peer_disk)},
                                      {"connection", to_string(report.mirror->link)}}
                               : Json(nullptr)},
    };
}

Json all_data_json(const ClusterStatus& status) {
    Json all = Json::array();
    for (const DataSummary& data : status.data) {
        const CopySummary* const primary = data.primary();
        Json copies = Json::array();
        for (const CopySummary& copy : data.copies)
            copies.push_back(copy_json(status, data, copy));
        all.push_back({
            {"name", data.name},
            {"group", data.group},
            {"primary",
             primary == nullptr ? Json(nullptr) : Json(status.nodes.at(rank(primary->node)).name)},
            {"writes_wait", primary == nullptr || primary->report->is_blocked},
            {"record", data.record.id.number},
            {"failover", to_string(data.failover)},
            {"not_covered", not_covered(data)},
            {"copies", copies},
        });
    }
    return all;
}

}  // namespace

std::string data_json(const ClusterStatus& status) {
    return Json{{"version", 1}, {"data", all_data_json(status)}}.dump(2);
}

std::string status_json(const ClusterStatus& status, int indent) {
    const NodeSummary& self = status.nodes.at(rank(status.self));
    const Verdict verdict = judge(status);
    Json nodes = Json::array(), pings = Json::array();
    for (const NodeSummary& node : status.nodes)
        nodes.push_back(node_json(node));
    for (const PingSummary& ping : status.pings)
        pings.push_back(ping_json(ping));
    const Json json = {
        {"version", 1},
        {"node", self.name},
        {"status", to_string(self.status)},
        {"view", view_json(status)},
        {"quorum", quorum_json(status.quorum)},
        {"nodes", nodes},
        {"witness", witness_json(status)},
        {"ping_nodes", pings},
        {"groups", groups_json(status, verdict)},
        {"data", all_data_json(status)},
        {"problems", problems_json(verdict.problems)},
        {"in_progress", verdict.in_progress},
        {"ready", status.readiness ? Json(status.readiness->awaited.empty()) : Json(nullptr)},
        {"not_ready", status.readiness.value_or(HostReadiness{}).awaited},
    };
    return json.dump(indent);
}

std::string event_json(const Event& event, std::int64_t when) {
    Json fields = Json::object();
    for (const auto& [key, value] : event.fields)
        fields[key] = value;
    const Json json = {
        {"version", 1},       {"time_ms", when},
        {"event", event.id},  {"level", to_string(event.level)},
        {"text", event.text}, {"fields", fields},
    };
    return json.dump();
}

std::string fence_history_json(const ClusterStatus& status,
                               const std::vector<FenceRecord>& history) {
    Json all = Json::array();
    for (const FenceRecord& r : history)
        all.push_back({{"target", status.nodes.at(rank(r.target)).name},
                       {"ok", r.ok},
                       {"by", r.by},
                       {"text", r.text},
                       {"ago_ms", ms(r.ago)}});
    return Json{{"history", all}}.dump(2);
}

std::string reload_json(const ReloadOutcome& outcome, bool dry_run, bool has_copied) {
    const auto text = [](const std::string& t) { return t.empty() ? Json(nullptr) : Json(t); };
    Json changes = Json::array(), findings = Json::array();
    for (const ReloadChange& c : outcome.changes)
        changes.push_back({{"at", text(c.at)},
                           {"what", c.what},
                           {"before", text(c.before)},
                           {"after", text(c.after)},
                           {"refused", text(c.refused)},
                           {"note", text(c.note)}});
    for (const ReloadFinding& f : outcome.findings)
        findings.push_back(
            {{"at", text(f.at)}, {"severity", to_string(f.severity)}, {"text", f.text}});
    return Json{{"ok", outcome.ok},
                {"dry_run", dry_run},
                {"text", outcome.text},
                {"changes", changes},
                {"findings", findings},
                {"more", outcome.more},
                {"changed", has_copied || (outcome.ok && !outcome.changes.empty())}}
        .dump(2, ' ', false, Json::error_handler_t::replace);
}

std::string health_json(const ClusterStatus& status, bool all_pass) {
    Json nodes = Json::array();
    for (const NodeSummary& node : status.nodes)
        nodes.push_back({{"name", node.name}, {"checks", node_json(node).at("checks")}});
    return Json{{"version", 1}, {"ok", all_pass}, {"nodes", nodes}}.dump(2);
}

std::string request_json(bool ok, bool has_changed, const std::string& text,
                         const std::optional<ClusterStatus>& after) {
    const Json groups = after ? groups_json(*after, judge(*after)) : Json::array();
    return Json{
        {"version", 1}, {"ok", ok}, {"changed", has_changed}, {"text", text}, {"groups", groups}}
        .dump(2, ' ', false, Json::error_handler_t::replace);
}

}  // namespace hb::hactl
