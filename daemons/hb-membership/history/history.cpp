#include "daemons/hb-membership/history/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/limits.hpp"
#include "common/config/resolved.hpp"
#include "common/config/shared_disks.hpp"
#include "common/model/cause_table.hpp"
#include "common/model/test_pace.hpp"
#include "common/status/failing_checks.hpp"
#include "common/status/incident.hpp"

namespace hb::membership {
namespace {

constexpr std::size_t kAllMoments = 4000;  // of all groups, where there are many
constexpr std::size_t kLeastMoments = 8;   // of each

// An admin's order is repeated, because it excuses a stop that another node reports later.
bool tells_nothing_new(const GroupReport& before, const GroupReport& said) {
    return before.state == said.state && before.gate_reason == said.gate_reason &&
           (before.transition == said.transition || said.state == GroupState::kStopped) &&
           !said.order.is_stopped && !said.is_restarting;
}

// Whether the node is fit for a group does not matter here, because a failed start is an outage.
bool could_be_handed_a_group(const NodeSummary& node) {
    return node.status != NodeStatus::kDead && !node.leaving && !node.standby;
}

// Stacks and containers usually have volumes.
bool may_have_data(const config::Group& group) {
    return config::holds_storage(group) ||
           std::ranges::any_of(group.resources, [](const config::Resource& resource) {
               const config::ResourceRole role = config::role_of(resource);
               return role == config::ResourceRole::kReplicated ||
                      role == config::ResourceRole::kStack ||
                      role == config::ResourceRole::kContainer;
           });
}

void add_gap(Event& event, Duration length, const std::string& after, const char* kind) {
    const double ms = std::chrono::duration<double, std::milli>(length).count();
    event.text += ms < 1000 ? fmt::format(", {:.0f} ms after {}", ms, after)
                            : fmt::format(", {:.2f} s after {}", ms / 1000, after);
    event.fields.emplace_back("HB_AFTER", kind);
    event.fields.emplace_back("HB_INTERVAL_MS", std::to_string(to_ms(length)));
}

std::string mishap_text(const Mishap& mishap, const std::string& group, const std::string& node) {
    switch (mishap.kind) {
        case Mishap::Kind::kLost:
            return fmt::format("{} was lost with {}", group, node);
        case Mishap::Kind::kHung:
            return fmt::format("{} hung on {}", group, node);
        case Mishap::Kind::kFailed:
            return fmt::format("{} failed on {}", group, node);
        case Mishap::Kind::kCheckFailed:
            return fmt::format("{} failed its health check on {}", group, node);
        case Mishap::Kind::kWritesWaited:
            return fmt::format("writes to {} were blocked on {}", group, node);
    }
    return {};
}

// "nginx hung on node1; node2 serves it again after 8 s"
std::string recovery_text(const ClusterStatus& status, const GroupSummary& group,
                          const Pause& pause) {
    const auto name = [&](NodeId node) { return status.nodes.at(rank(node)).name; };
    const std::string owner = name(*group.owner);
    const Cause& cause = group.cause;
    const Duration length = pause.until - pause.since;
    // The cause of the group's place may be older than this outage.
    const bool has_fled =
        cause_row(cause.kind).ground != Ground::kHarmless && group.age && *group.age <= kStepTime;
    std::string why = group.shown() + " was down";
    if (pause.mishap)
        why = mishap_text(*pause.mishap, group.shown(), name(pause.mishap->node));
    else if (has_fled)
        why += ", because " + describe(cause.kind, owner, cause.node ? name(*cause.node) : "");
    return fmt::format("{}; {} serves it again after {}", why, owner, people_time(length));
}

}  // namespace

History::History(NodeId self, const config::Settings& settings,
                 const std::optional<OutageRecord>& kept, bool is_respawn, Instant now)
    : self_(self),
      nodes_(settings.nodes),
      names_(settings),
      began_ns_(now.wall_ns),
      recorder_(kept, is_respawn, now.mono, now.wall_ms()) {
    configure(settings);
    for (auto& [name, group] : groups_)
        group.service.expect(now.mono);
}

void History::configure(const config::Settings& settings) {
    most_moments_ = std::clamp(kAllMoments / std::max<std::size_t>(settings.groups.size(), 1),
                               kLeastMoments, limits::kMoments);
    for (auto& [name, group] : groups_)
        group.shown.clear();
    for (const config::Group& group : settings.groups) {
        groups_[group.name].shown = group.label.empty() ? group.name : group.label;
        groups_[group.name].has_data = may_have_data(group);
    }
    stall_lasts_ = TestPace(settings.sick_timeout).lasting;
    checks_.clear();
    const std::vector<std::string> names = names_of_checks(settings.health);
    for (std::size_t i = 0; i < names.size(); ++i) {
        const config::HealthCheck& line = settings.health[i];
        checks_[names[i]] = {settings.groups_of(line), line.kind == config::CheckKind::kService,
                             line.timeout};
    }
}

void History::see_reload(const config::Settings& settings, MonoTime now) {
    reloaded_ = now;
    configure(settings);
    for (auto& [name, group] : groups_)
        if (group.shown.empty()) recorder_.see_end(names_.shown(name), group.service.excuse(now));
    std::erase_if(groups_, [this](const auto& group) {
        const auto has_it = [&](const auto& report) { return report.second.contains(group.first); };
        return group.second.shown.empty() && std::ranges::none_of(reports_, has_it);
    });
    names_ = config::ShownNames(settings);
}

History::Events History::see(NodeId node, const Report& report, Instant now) {
    Events events;
    const auto before = reports_.contains(node) ? reports_.at(node) : GroupMap<GroupReport>();
    for (const auto& [name, said] : report.groups) {
        const auto found = before.find(name);
        const GroupReport* const known = found == before.end() ? nullptr : &found->second;
        if (known == nullptr || known->conditions != said.conditions)
            groups_[name].service.see_conditions(node, said.conditions, now.mono);
        if (said.conditions.has(ConditionKind::kStalled))
            groups_[name].service.see_stall(node, now.mono - stall_lasts_, now.mono);
        if (known == nullptr || is_silent(node) || !tells_nothing_new(*known, said))
            see_change(node, name, known, said, now, events);
    }
    reports_[node] = report.groups;
    silent_.erase(node);
    recorder_.see(node, report);
    return events;
}

void History::see_checks(NodeId node, const ChecksTopic& said, MonoTime now) {
    using Kind = Mishap::Kind;
    std::map<GroupName, GroupService::FailedCheck> failed;
    std::map<GroupName, const CheckState*> last_to_pass;
    for (const CheckState& check : said.checks) {
        const auto line = checks_.find(check.check);
        if (line == checks_.end() || check.is_untried) continue;
        // A check that has stopped its group rests, and its failure may never have been published.
        const bool fails = check.fails || (check.idle && check.decided_in > Duration::zero());
        const Kind kind = !line->second.asks_service                    ? Kind::kCheckFailed
                          : check.took >= line->second.timeout * 9 / 10 ? Kind::kHung
                                                                        : Kind::kFailed;
        const GroupService::FailedCheck one{now - check.decided_in, kind};
        for (const GroupName& group : line->second.groups) {
            if (fails && (!failed.contains(group) || one.last_pass < failed[group].last_pass))
                failed[group] = one;
            // For a full server, `decided_in` tells how long it has been full.
            if (check.is_full) groups_[group].service.see_stall(node, one.last_pass, now);
            const CheckState*& last = last_to_pass[group];
            if (last == nullptr || check.since > last->since) last = &check;
        }
    }
    for (auto& [name, group] : groups_) {
        if (const auto found = failed.find(name); found != failed.end()) {
            group.service.see_failed_check(node, found->second, now);
            continue;
        }
        const auto last = last_to_pass.find(name);
        group.service.see_no_failed_check(
            node, last == last_to_pass.end() ? now : now - last->second->decided_in, now);
    }
}

void History::see_change(NodeId node, const GroupName& name, const GroupReport* before,
                         const GroupReport& said, Instant now, Events& events) {
    Group& group = groups_[name];
    const std::string& shown = group.shown.empty() ? name : group.shown;
    const std::string& there = nodes_.at(rank(node));
    const bool is_here = node == self_;
    const auto event_of = [&](const char* id, Level level, std::string text) {
        return Event{id, level, std::move(text), {{"HB_GROUP", name}, {"HB_NODE", there}}};
    };
    group.moments.see(node, said, now.wall_ns);
    group.moments.keep_newest(most_moments_);

    if (group.service.ends_split_brain(self_, node, said)) {
        recorder_.see_split_brain(names_.shown(name), there, now.wall_ms());
        events.logged.push_back(event_of(
            "split-brain", Level::kError,
            fmt::format("split brain: {} was running on both {} and {}, because the nodes had lost "
                        "contact. {}A witness or fencing prevents this",
                        shown, nodes_.at(rank(std::min(self_, node))),
                        nodes_.at(rank(std::max(self_, node))),
                        group.has_data ? "Check the group's data. " : "")));
    }

    const auto start = group.service.see(node, said, reloaded_, now.mono);
    if (start && start->earlier) recorder_.see_end(names_.shown(name), start->earlier);
    // What this process finds running has not just started.
    if (start && (is_here ? reports_.contains(self_) : start->after.has_value())) {
        Event runs = event_of(is_here ? "group-runs" : "group-runs-there", Level::kNotice,
                              fmt::format("{} runs on {}", shown, there));
        if (said.transition) runs.fields.emplace_back("HB_TRANSITION", to_string(said.transition));
        if (const auto& gone = start->after) {
            const Duration gap = now.mono - gone->since;
            const std::string& from = nodes_.at(rank(gone->from));
            if (start->last_pass) runs.fields.emplace_back(kPlannedField, "no");
            if (gone->with_its_node)
                add_gap(runs, gap, from + " was lost", "loss");
            else if (start->last_pass)
                add_gap(runs, now.mono - *start->last_pass, "its last good health check",
                        gone->from != node ? "move" : "stop");
            else if (gone->from != node)
                add_gap(runs, gap, from + " released it", "move");
            else
                add_gap(runs, gap, is_here ? "it stopped here" : "it stopped there", "stop");
        }
        (is_here ? events.logged : events.told).push_back(std::move(runs));
    }

    if (before != nullptr && before->state == said.state) return;
    const bool has_failed = said.state == GroupState::kFailed;
    Event& state = events.told.emplace_back(event_of(
        has_failed ? "group-failed" : "group-state", has_failed ? Level::kError : Level::kInfo,
        fmt::format("group {}: {} on {}", shown, to_string(said.state), there)));
    state.fields.emplace_back("HB_STATE", to_string(said.state));
    if (!said.reason.empty()) state.fields.emplace_back("HB_REASON", said.reason);
    if (said.transition) state.fields.emplace_back("HB_TRANSITION", to_string(said.transition));
}

void History::see_silence(NodeId node, MonoTime last_heard, Instant now) {
    silent_.insert(node);
    for (auto& [name, group] : groups_) {
        group.moments.see_silence(node, now.wall_ns);
        group.moments.keep_newest(most_moments_);
        group.service.see_silence(node, last_heard);
    }
}

void History::see_resource_gone(Instant now) {
    silent_.insert(self_);
    for (auto& [name, group] : groups_) {
        group.moments.lose_track(self_, now.wall_ns);
        group.moments.keep_newest(most_moments_);
    }
}

// The status lists the problems that are within their grace, so that all clients judge alike.
Verdict History::judge_with_grace(ClusterStatus& status, MonoTime now) {
    const std::map<std::uint64_t, MonoTime> before = std::exchange(problems_, {});
    status.passing.clear();
    status.knows_passing = true;
    Problems findings = all_findings(status);
    for (const Problem& problem : findings) {
        const bool may_pass = has_served_ || problem.is_suspicion || problem.grace >= kLongCall;
        if (problem.grace == Duration::zero() || !may_pass) continue;
        // A group that is known to be down does not get the benefit of a new doubt.
        const auto group = groups_.find(names_.real(problem.about));
        if (problem.is_suspicion && group != groups_.end() &&
            group->second.service.outage_from() <= now)
            continue;
        const std::uint64_t key = passing_key(problem);
        const MonoTime since = before.contains(key) ? before.at(key) : now;
        if (!problems_.emplace(key, since).second || now >= since + problem.grace ||
            status.passing.size() == limits::kPassingProblems)
            continue;
        status.passing.push_back(key);
        next_ = std::min(next_, since + problem.grace);
    }
    std::ranges::sort(status.passing);
    return judge(status, std::move(findings));
}

// A service that was restarted has not recovered before its check has passed. After the loss of a
// node, `group-runs` has said all that there is to say.
void History::note_recovery(Group& known, const ClusterStatus& status, GroupSummary& group,
                            const GroupVerdict& found) {
    std::optional<Pause>& pause = known.untold;
    if (pause && (!found.is_served() || pause->is_planned || !pause->follows_service ||
                  (pause->mishap && pause->mishap->kind == Mishap::Kind::kLost)))
        pause.reset();
    if (pause && !group.on(*group.owner).has(ConditionKind::kUnchecked)) {
        known.recovery = {known.recovery.number + 1, pause->until - pause->since,
                          recovery_text(status, group, *pause)};
        pause.reset();
    }
    group.recovery = known.recovery;
}

void History::look(ClusterStatus& status, Instant now) {
    next_ = kForever;
    Verdict judged = judge_with_grace(status, now.mono);
    const auto is_as_wanted = [&](const GroupSummary& group) {
        return judged.of(group).is_served() || group.is_stopped;
    };
    if (!has_served_ && status.view && std::ranges::all_of(status.groups, is_as_wanted)) {
        has_served_ = true;
        judged = judge_with_grace(status, now.mono);
    }
    recorder_.set_clock(now.mono, now.wall_ms());
    const bool ends_blackout = recorder_.ends_blackout(status, judged, now.mono);
    // In a change with a restart, all nodes leave for a moment, and their groups keep running.
    const bool can_hand_over = std::ranges::any_of(status.nodes, [](const NodeSummary& node) {
        return could_be_handed_a_group(node) ||
               (node.status != NodeStatus::kDead && is_open(node.record.change_phase));
    });
    std::map<GroupName, Pause> outages;
    for (GroupSummary& group : status.groups) {
        Group& known = groups_[names_.real(group.name)];
        GroupService& service = known.service;
        const GroupVerdict& found = judged.of(group);
        const std::optional<Pause> ended = service.look(group, found, now.mono);
        recorder_.see_end(group.name, ended);
        if (ended) known.untold = ended;
        if (found.is_served()) recorder_.see_served(group.name);
        if (ends_blackout) service.count_as_failure();
        service.describe(group, found, now.mono);
        note_recovery(known, status, group, found);
        group.is_outage = group.is_outage || (group.down_for && !can_hand_over);
        if (const auto from = service.taken_from(); from && group.state == GroupState::kRunning)
            add_remark(group, fmt::format("the group failed over when {} became unreachable",
                                          nodes_.at(rank(*from))));
        if (const MonoTime from = service.outage_from(); now.mono < from)
            next_ = std::min(next_, from);
        else
            outages[group.name] = service.pause_until(from);
    }
    recorder_.see_ongoing(outages);
    status.outages = recorder_.record();
}

std::optional<GroupStory> History::why(const GroupName& group, const StatusView& view) const {
    const auto found = groups_.find(names_.real(group));
    if (found == groups_.end() || found->second.shown.empty()) return std::nullopt;
    return GroupStory{began_ns_, words_on(found->first, view), found->second.moments.all()};
}

}  // namespace hb::membership
