#include "daemons/hb-resource/ownership/publication.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/limits.hpp"
#include "common/model/group_change.hpp"
#include "daemons/hb-resource/ownership/failed_starts.hpp"
#include "daemons/hb-resource/ownership/peer_hosts.hpp"

namespace hb::resource {

namespace {
constexpr std::size_t kManyGroups = 32;            // a report of so many is a long one
constexpr std::size_t kMostGroupsWithNeeds = 100;  // a report of more might not fit
}  // namespace

ipc::ResourceHello Publication::hello() const {
    return {.incarnation = known_.s.incarnation,
            .report = published_ ? std::optional(last_) : std::nullopt,
            .table = published_ ? table_.own() : std::nullopt};
}

bool Publication::adopt(const Report& old) {
    if (published_ || std::exchange(adopted_, true)) return false;
    pauses_ = old.thaws;
    return true;
}

void Publication::comm_paused(MonoTime noticed) {
    pauses_++;
    answers_gap_ = noticed;
}

// L9: before a peer with another haresources adds something, it has to know which resources are
// in which group here.
bool Publication::names_resources() const {
    const bool is_needed = std::ranges::any_of(known_.peers, [&](const auto& peer) {
        const auto& report = peer.second.report;
        return report && report->haresources != 0 && report->haresources != known_.s.haresources;
    });
    if (!is_needed) return false;
    std::size_t resources = 0;
    for (const auto& [name, g] : known_.groups)
        resources += g.settings.resources.size();
    return resources <= limits::kResourcesReported;
}

std::string Publication::leftover() const {
    for (const auto& [name, g] : known_.retired)
        if (g.state() == GroupState::kFailed)
            return fmt::format("{}: {}", g.settings.shown(), g.status().reason);
    return maintenance_.keeps_removed_groups()
               ? "a group was in maintenance when it was removed, so it was not stopped"
               : "";
}

Report Publication::make(MonoTime now) const {
    Report r;
    r.incarnation = known_.s.incarnation;
    r.view = known_.view ? std::optional(known_.view->id) : known_.remembered_view;
    r.standby = known_.is_on_standby();
    r.leaving = known_.departure.is_said();
    r.is_host_stopping = conditions_.is_host_stopping();
    r.isolated = contact_.is_isolated();
    r.thaws = pauses_;
    r.quorum_ignored = contact_.quorum_ignored();
    r.haresources =
        known_.retired.empty() && !maintenance_.keeps_removed_groups() ? known_.s.haresources : 0;
    r.is_removing = !known_.retired.empty();
    r.leftover = cut_for_report(leftover());
    r.no_ping_answers = contact_.no_ping_answers(now);
    r.data = replicas_.reports(now);
    r.routing = serials_.report();
    r.tests_itself = true;
    r.drains = drains_.are_on();
    fencing_.describe(r);
    pair_watchdog_.describe(r);
    orders_.describe(r);
    passed_.describe(r);
    routes_.describe(r);
    untried_.describe(r);
    if (r.routing.serial != 0) r.routing.bgp = conditions_.bgp();
    r.groups.reserve(known_.groups.size());
    const bool with_resources = names_resources();
    for (const auto& [name, g] : known_.groups) {
        const std::set<MacAddress>& macs = g.addresses.macs;
        if (r.macs.size() + macs.size() <= limits::kMacs) r.macs.insert(macs.begin(), macs.end());
        GroupReport of_group = report_of(g, now);
        if (with_resources) of_group.resources = g.settings.resources;
        r.groups.append(name, std::move(of_group));
    }
    if (!known_.s.dropped.g8_told) describe_own_addresses(known_, r);
    if (known_.s.dropped.l9_report)
        for (const auto& [name, g] : known_.retired)
            if (!is_removed_part(name)) r.groups[name].state = GroupState::kStopped;
    return r;
}

GroupReport Publication::report_of(const Group& g, MonoTime now) const {
    GroupReport r = known_.own_report(g);
    if (g.status().hide_stopping && g.state() == GroupState::kStopping)
        r.state = GroupState::kRunning;
    const GroupAddresses& addresses = g.addresses;
    r.reason = cut_for_report(addresses.problem.empty() ? g.status().reason : addresses.problem);
    r.gate_reason = cut_for_report(g.gate.reason);
    if (!r.gate_reason.empty()) r.gate_rule = g.gate.rule;
    r.is_answered = g.gate.is_answered;
    r.is_last_owner = g.last_owner.is_here && !g.settings.disks.empty();
    r.given_up = FailedStarts::is_given_up(g);
    r.failures = g.starts.failures;
    r.has_recovered = g.starts.has_recovered;
    r.conditions = conditions_.to_report(g);
    r.maintenance = g.maintenance;
    r.order = g.order;
    r.is_restarting = g.wishes.restart;
    r.keepers = g.keeping.keepers;
    r.is_unsteady = connectivity_.is_unsteady(known_.s.self, g, now);
    r.times_out = latch_.times_out(known_.s.self, g);
    r.is_latched = latch_.is_set(known_.s.self, g);
    r.reads_disks = g.sickness.reads_disks;
    r.ports = g.ports.learned;
    r.missed_ports = g.ports.missed;
    r.visited_ports = g.ports.visited;
    if (g.state() == GroupState::kRunning && known_.groups.size() <= kMostGroupsWithNeeds) {
        r.wide_ports = g.ports.wide;
        r.images = image_marks(addresses.needs);
        r.accounts = account_marks(addresses.needs);
    }
    r.port_silent = connectivity_.port_is_silent(g, now);
    r.transition = g.transition;
    r.longest_stop = stop_times_.longest(g);
    drains_.describe(g, r);
    reservations_.describe(g, r);
    return r;
}

// Such a report may wait for the next keepalive: it has news only of the bars of first rows, on
// which nothing rests before there is a second row (T9.2), and that one is answered at once. Or it
// says that the coordinator is in its view: the others need the table as well. Or, of many groups,
// that what was starting runs: to the others it is the same.
bool Publication::has_only_promises(const Report& report, Report before) const {
    if (known_.i_coordinate() && table_.ruling() == nullptr) before.view = report.view;
    for (auto& [name, g] : before.groups.edit()) {
        const auto now = report.groups.find(name);
        const auto known = known_.groups.find(name);
        if (now == report.groups.end() || known == known_.groups.end()) return false;
        const std::optional<Row>& row = known->second.row();
        if (now->second.bar > g.bar && (!row || row->pred != 0)) return false;
        g.bar = now->second.bar;
        g.transition = now->second.transition;
        if (report.groups.size() >= kManyGroups && g.state == GroupState::kStarting &&
            now->second.state == GroupState::kRunning)
            g.state = GroupState::kRunning;
    }
    return before == report;
}

// Beside promises, it has news only of groups that start here by their first rows.
bool Publication::has_only_starts(const Report& report) const {
    if (report.groups.size() < kManyGroups) return false;
    Report before = last_;
    for (auto& [name, g] : before.groups.edit()) {
        const auto now = report.groups.find(name);
        if (now == report.groups.end() || now->second.state != GroupState::kStarting) continue;
        const std::optional<Row>& row = known_.groups.at(name).row();
        if (g.state == GroupState::kStopped && row && row->pred == 0) g = now->second;
    }
    return has_only_promises(report, std::move(before));
}

// A new process says nothing before it knows what the one before said: bars never fall.
bool Publication::publish(Report report, std::vector<OwnershipAction>& out) {
    const bool has_table = !table_.is_published();
    const bool has_report = !published_ || repeat_ || report != last_;
    const bool goes_out = known_.membership_there && (has_report || has_table);
    if (goes_out) {
        ipc::Publish p;
        if (has_report) p.report = report;
        const bool is_urgent = !published_ || repeat_ || has_table;
        p.may_wait = !is_urgent && has_only_promises(report, last_);
        p.only_starts = !is_urgent && !p.may_wait && has_only_starts(report);
        p.answers_gap = answers_gap_;
        if (has_table) p.table = table_.own();
        out.emplace_back(std::move(p));
        published_ = true;
        repeat_ = false;
        table_.published();
    }
    last_ = std::move(report);
    return goes_out && has_table;
}

}  // namespace hb::resource
