#include "daemons/hb-membership/history/group_service.hpp"

#include <algorithm>
#include <utility>

#include "common/model/cause_table.hpp"

namespace hb::membership {
namespace {

// Commits may wait for a few seconds for a replica that is merely slow.
constexpr Duration kSlowWrites = 5s;
// The verdict doubts for less than this whether a group in maintenance has gone with its node.
constexpr Duration kLongestDoubt = 2min;

}  // namespace

// Only the first report after a silence is compared, and only with our own state, because both are
// current. What a third node last said may be out of date. A group without a transition was not
// started by the cluster: the peer found it running, for example after a boot.
bool GroupService::ends_split_brain(NodeId self, NodeId node, const GroupReport& said) const {
    return unseen_.contains(node) && on_.contains(self) && said.state == GroupState::kRunning &&
           static_cast<bool>(said.transition);
}

std::optional<GroupService::Start> GroupService::see(NodeId node, const GroupReport& said,
                                                     MonoTime reloaded, MonoTime now) {
    if (said.state == GroupState::kUnknown) return std::nullopt;  // its hb-resource asks what runs
    const bool is_running = said.state == GroupState::kRunning;
    // It may have been this node that was cut off, while the other one served the clients. The
    // length of the silence then says nothing about an outage.
    if (unseen_.contains(node) && (is_running || said.state == GroupState::kStopping) &&
        !said.conditions.has(ConditionKind::kUnconfirmed)) {
        on_.insert(node);
        gone_.reset();
        taken_from_.reset();
        if (spell_) spell_->since = spell_->sure_since;
    }
    unseen_.erase(node);
    std::optional<Start> start;
    if (!is_running) {
        blame_check(node, now);
        if (on_.contains(node) && suffering_.contains(node)) flight_ = {node, runs_since_, now};
        leave({node, now, false});
    } else if (!on_.contains(node)) {
        start = start_on(node, reloaded, now);
    }
    if (said.order.is_stopped || said.is_restarting) gone_.reset();  // as ordered
    return start;
}

void GroupService::see_silence(NodeId node, MonoTime last_heard) {
    unseen_.insert(node);
    failed_checks_.erase(node);
    leave({node, last_heard, true});
}

void GroupService::see_conditions(NodeId node, const Conditions& conditions, MonoTime now) {
    suffering_.erase(node);
    if (conditions.first(Impact::kInterrupted) == nullptr) return;
    suffering_.insert(node);
    blame_check(node, now);
}

void GroupService::see_stall(NodeId node, MonoTime since, MonoTime now) {
    if (!on_.contains(node) || expected_since_ == kForever) return;
    Spell& spell = begin_spell(now);
    spell.since = std::min(spell.since, std::max({since, runs_since_, expected_since_}));
}

// A node repeats its results, and only the first copy tells the time.
void GroupService::see_failed_check(NodeId node, const FailedCheck& check, MonoTime now) {
    if (!failed_checks_.emplace(node, check).second) return;
    if (on_.contains(node) && suffering_.contains(node)) return blame_check(node, now);
    // The move takes only milliseconds, so its reports may overtake the result of the check.
    if (!flight_ || flight_->from != node || now >= flight_->at + kStepTime ||
        check.last_pass > flight_->at || expected_since_ == kForever)
        return;
    date_back(node, check, flight_->run_began, now);
    if (!on_.empty()) spell_->started = runs_since_;
}

void GroupService::see_no_failed_check(NodeId node, MonoTime first_pass, MonoTime now) {
    if (failed_checks_.erase(node) == 0 || !spell_ || !on_.contains(node)) return;
    spell_->first_pass = first_pass;
    spell_->check_recovered = now;
}

void GroupService::blame_check(NodeId node, MonoTime now) {
    const auto check = failed_checks_.find(node);
    if (check == failed_checks_.end() || !on_.contains(node) || expected_since_ == kForever) return;
    date_back(node, check->second, runs_since_, now);
}

void GroupService::date_back(NodeId node, const FailedCheck& check, MonoTime run_began,
                             MonoTime now) {
    const MonoTime since = std::max({check.last_pass, run_began, expected_since_});
    Spell& spell = begin_spell(now);
    spell.since = spell.sure_since = std::min(spell.since, since);
    spell.started = spell.first_pass = kForever;
    spell.has_gap = spell.is_failure = true;
    if (spell.last_pass) return;
    spell.last_pass = since;
    spell.mishap = {check.kind, node};
}

void GroupService::leave(const Gone& gone) {
    if (!on_.contains(gone.from)) return;
    on_.erase(gone.from);
    if (on_.empty()) gone_ = gone;
}

GroupService::Start GroupService::start_on(NodeId node, MonoTime reloaded, MonoTime now) {
    Start start{gone_, std::nullopt};
    on_.insert(node);
    taken_from_.reset();
    if (gone_ && gone_->with_its_node && gone_->from != node) taken_from_ = gone_->from;
    if (gone_ && expected_since_ != kForever) {
        if (spell_ && spell_->started != kForever) start.earlier = end_spell(now);
        Spell& spell = begin_spell(now);
        spell.sure_since = spell.since;
        spell.started = now;
        start.last_pass = spell.last_pass;
        spell.has_gap = true;
        spell.has_moved = gone_->from != node;
        const bool follows_admin =
            gone_->since < expected_since_ || reloaded >= gone_->since - kStepTime;
        if (!spell.has_moved && !follows_admin) count_as_failure();
    }
    gone_.reset();
    runs_since_ = now;
    return start;
}

void GroupService::expect(MonoTime now) {
    expected_since_ = std::min(expected_since_, now);
}

std::optional<Pause> GroupService::excuse(MonoTime now) {
    expected_since_ = kForever;
    return end_spell(now);
}

std::optional<Pause> GroupService::look(const GroupSummary& group, const GroupVerdict& found,
                                        MonoTime now) {
    look_at_place(group, now);
    const bool is_asking = group.cause.kind == CauseKind::kAsking;
    // The group may have outlived the suite on its node, so an outage begins with its evidence.
    if (group.maintenance && group.cause.kind == CauseKind::kOwnerSilent && !found.is_down())
        gone_.reset();
    // What an admin does by hand to a group that is left alone is not timed.
    if ((group.maintenance || group.is_stopped) && !found.is_down() && !(is_asking && spell_))
        return excuse(now);
    const bool ends_doubt = group.maintenance && gone_ && now - gone_->since < kLongestDoubt;
    expect(ends_doubt ? gone_->since : now);
    const bool is_harmless = cause_row(group.cause.kind).ground == Ground::kHarmless;
    if (spell_ && (now >= spell_->fails_from || (spell_->has_moved && !is_harmless)))
        count_as_failure();
    if (!found.is_down()) return is_asking ? std::nullopt : end_spell(now);
    Spell& spell = begin_spell(now);
    spell.started = kForever;
    // The report follows the check at once, so something else keeps the clients out.
    if (now >= spell.check_recovered + kStepTime) spell.first_pass = kForever;
    const bool writes_wait = found.outage == "data-waits";
    if (!spell.mishap && group.owner && writes_wait)
        spell.mishap = {Mishap::Kind::kWritesWaited, *group.owner};
    if (!spell.mishap && group.owner && found.outage == "resource-restarting")
        spell.mishap = {Mishap::Kind::kFailed, *group.owner};
    const Duration patience = writes_wait ? kSlowWrites : kStepTime;
    spell.fails_from =
        group.state == GroupState::kRunning ? std::min(spell.fails_from, now + patience) : kForever;
    // A change with a restart holds groups in maintenance too, and doubts a database for a moment.
    if (group.state == GroupState::kFailed || group.cause.kind == CauseKind::kStartFailed ||
        (group.maintenance && group.maintenance_by_admin))
        count_as_failure();
    return std::nullopt;
}

// An owner that was out of sight, and still runs the group under the same transition, never
// stopped it.
void GroupService::look_at_place(const GroupSummary& group, MonoTime now) {
    if (owner_ != group.owner || state_ != group.state) placed_ = now;
    owner_ = group.owner;
    state_ = group.state;
    for (const auto& [node, state] : group.by_node)
        if (state != GroupState::kRunning && state != GroupState::kUnknown) runs_.erase(node);
    if (group.state != GroupState::kRunning || !group.owner || !group.transition) return;
    Run& run = runs_[*group.owner];
    if (run.transition == group.transition) placed_ = run.since;
    run = {group.transition, placed_};
}

GroupService::Spell& GroupService::begin_spell(MonoTime now) {
    if (!spell_)
        spell_ = Spell{.since = now, .sure_since = now, .follows_service = runs_since_ != kNever};
    if (gone_) spell_->since = std::min(spell_->since, std::max(gone_->since, expected_since_));
    // A short first run can pass between two looks, so that the wait for it has never ended.
    if (gone_) spell_->follows_service = true;
    if (gone_ && gone_->with_its_node) {
        count_as_failure();
        if (!spell_->mishap) spell_->mishap = {Mishap::Kind::kLost, gone_->from};
    }
    return *spell_;
}

std::optional<Pause> GroupService::end_spell(MonoTime now) {
    if (!spell_) return std::nullopt;
    const MonoTime end =
        spell_->started != kForever ? spell_->started : std::max(spell_->first_pass, spell_->since);
    const Pause pause = pause_until(std::min(end, now));
    // The first start of a group interrupts nothing.
    const bool counts = spell_->has_gap || !pause.is_planned;
    spell_.reset();
    return counts ? std::optional(pause) : std::nullopt;
}

void GroupService::count_as_failure() {
    if (spell_) spell_->is_failure = true;
}

// Without a gap, a moment of being down may only mean that a report has not arrived yet.
MonoTime GroupService::outage_from() const {
    if (!spell_) return kForever;
    if (!spell_->is_failure) return std::min(spell_->fails_from, spell_->sure_since + kLongCall);
    return spell_->has_gap ? spell_->sure_since : spell_->sure_since + kStepTime;
}

Pause GroupService::pause_until(MonoTime until) const {
    return {spell_->since, until, until < outage_from(), spell_->follows_service, spell_->mishap};
}

void GroupService::describe(GroupSummary& group, const GroupVerdict& found, MonoTime now) const {
    group.age = std::max(now - placed_, Duration(0));
    group.down_for.reset();
    if (found.is_down()) group.down_for = std::max(now - spell_->since, Duration(0));
    group.is_outage = found.is_down() && (spell_->is_failure || now >= outage_from());
}

}  // namespace hb::membership
