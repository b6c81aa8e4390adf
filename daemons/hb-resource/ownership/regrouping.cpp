#include "daemons/hb-resource/ownership/regrouping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/assert.hpp"

namespace hb::resource {

namespace {
constexpr char kGone[] = "the group is no longer in haresources";
constexpr char kWaiting[] = "some resources were removed from the group; waiting for them to stop";
}  // namespace

// ---- may it?

std::string Regrouping::may_change(const GroupName& name) const {
    const auto it = known_.groups.find(name);
    if (it == known_.groups.end()) return {};
    const Group& g = it->second;
    if (g.maintenance.on) return fmt::format("{} is in maintenance", name);
    for (const auto& [node, keeper] : g.keeping.keepers) {
        if (node == known_.s.self || keeper.released) continue;
        const auto peer = known_.peers.find(node);
        const bool lacks_group = known_.in_view(node) && peer != known_.peers.end() &&
                                 peer->second.report && !peer->second.report->groups.contains(name);
        return fmt::format("{1} might still be running in maintenance mode on {0}, {2}",
                           known_.name_of(node), name,
                           lacks_group
                               ? "whose haresources no longer lists the group. Add the group to "
                                 "that file again, then restart ha-suite on that node"
                               : "which has left the cluster");
    }
    if (known_.removed_part_of(g) != nullptr)
        return fmt::format(
            "an earlier reload removed resources from {}, and those resources have not stopped yet",
            name);
    if (g.status().incomplete)
        return fmt::format(
            "an earlier reload added resources to {}, and those resources have not started yet",
            name);
    if (g.state() == GroupState::kRunning || g.state() == GroupState::kStopped) return {};
    return fmt::format("{} is in the state '{}' on this node", name, to_string(g.state()));
}

// What is added here may be, or have been, in another group on another node, where T9 does not look
// for it. A node that is off runs nothing.
std::string Regrouping::may_add(const OwnershipCore::Conflict& conflict) const {
    if (!known_.retired.empty())
        return fmt::format(
            "{} was removed from haresources earlier and has not stopped on this node yet",
            known_.retired.begin()->first);
    if (!known_.membership_there || !known_.all_reported())
        return "not every node has reported its state yet; try again";
    for (const auto& [id, p] : known_.peers) {
        const std::string& name = known_.name_of(id);
        if (!p.status.judged)
            return fmt::format("it is not known yet whether {} is up; try again", name);
        if (!p.report && p.is_heard())
            return fmt::format("{} has not reported its state yet; try again", name);
        if (!p.report) continue;
        const Report& r = *p.report;
        const std::uint64_t generation = std::max(p.status.generation, p.known_generation);
        const bool is_off = !p.is_heard() && fencing_.is_off(id, generation);
        const bool has_left = r.leaving && std::ranges::all_of(r.groups, [](const auto& g) {
                                  return g.second.state == GroupState::kStopped;
                              });
        if (is_off || (has_left && r.haresources != 0)) continue;
        if (r.haresources == 0)
            return fmt::format(
                "{} still runs resources that were removed from its haresources. Try again when "
                "they have stopped",
                name);
        if (const std::string why = conflict(r); !why.empty())
            return fmt::format("{} prevents the change, because {}", name, why);
    }
    return {};
}

// ---- the new haresources is in force

const Group& Regrouping::create(const GroupSettings& settings, GroupState before) {
    const Group& g = groups_.add(settings.name, before);
    lines_[g].settings = settings;
    return g;
}

void Regrouping::take_first_groups() {
    for (const GroupSettings& settings : known_.s.retired)
        groups_.retire(create(settings).settings.name);
    for (const GroupSettings& settings : known_.s.groups) {
        const Group& g = create(settings);
        table_.recall_pin(g, maintenance_.recall(g));
        maintenance_.recall_from_disk(g, orders_.recall(g));
        maintenance_.hold_for_change(g);
    }
}

void Regrouping::take_groups(const std::map<GroupName, GroupChange>& changed) {
    std::set<GroupName> wanted;
    for (const GroupSettings& g : known_.s.groups)
        wanted.insert(g.name);
    for (auto it = known_.groups.begin(); it != known_.groups.end();) {
        const Group& g = (it++)->second;  // retire() takes it out of the map
        if (!wanted.contains(g.settings.name)) retire(g);
    }
    for (const GroupSettings& settings : known_.s.groups) {
        const auto known = known_.groups.find(settings.name);
        if (known == known_.groups.end()) {
            add_by_reload(settings);
            continue;
        }
        lines_[known->second].settings = settings;
        if (const auto change = changed.find(settings.name); change != changed.end())
            change_group(known->second, change->second);
    }
}

void Regrouping::retire(const Group& g) {
    const Group* const whole = known_.whole_of(g.settings.name);
    outbox_.say_group(Level::kNotice, "group-removed", g,
                      whole != nullptr
                          ? fmt::format("some resources of {} are no longer in haresources",
                                        whole->settings.shown())
                          : fmt::format("{} is no longer in haresources", g.settings.shown()));
    lines_[g].held_back.reset();
    maintenance_.remember(g);
    if (g.state() == GroupState::kRunning || g.state() == GroupState::kStarting)
        stopping_.stop(g, StateCause::kMustStop, kGone);
    if (g.state() != GroupState::kStopped) return groups_.retire(g.settings.name);
    outbox_.after_publish(GroupReleased{g.settings.name});
    groups_.erase_configured(g.settings.name);
}

void Regrouping::change_group(const Group& g, const GroupChange& change) {
    HB_ASSERT(g.state() == GroupState::kRunning || g.state() == GroupState::kStopped);
    const GroupName& name = g.settings.name;
    outbox_.say_group(
        Level::kNotice, "group-changed", g,
        fmt::format("the resources of {} have changed in haresources", g.settings.shown()));
    failed_starts_.forget(g);  // the change may have repaired the cause
    outbox_.after_publish(ForgetRestarts{name});
    if (change.gains) claims_.await_places(g);
    if (g.state() == GroupState::kRunning) {
        groups_.edit(g).mark_incomplete(true);
        if (!change.loses) return;
        const Group& part = create({.name = removed_part(name), .preferred = g.settings.preferred});
        groups_.edit(part).enter(GroupState::kRunning, StateCause::kSplitOff);
        claims_.inherit_places(part, g);
        retire(part);
        return;
    }
    if (change.loses) outbox_.after_publish(GroupReleased{removed_part(name)});
    if (!change.gains) return;
    groups_.edit(g).enter(GroupState::kUnknown, StateCause::kGainsResources);
    outbox_.after_publish(AskGroup{name});
}

void Regrouping::add_by_reload(const GroupSettings& settings) {
    const Group& g = create(settings, GroupState::kStopped);  // no life of this node ran it
    table_.assume_lost_bar(g);
    table_.recall_pin(g, maintenance_.recall(g));
    maintenance_.recall_from_disk(g, orders_.recall(g));
    outbox_.after_publish(AskGroup{settings.name});
    outbox_.say_group(Level::kNotice, "group-added", g,
                      fmt::format("{} has been added to haresources", settings.shown()));
}

// Found after a respawn. Of a group in maintenance nothing is touched (M2).
void Regrouping::stop_what_is_retired() {
    for (const auto& [name, g] : known_.retired) {
        const Group* const whole = known_.whole_of(name);
        const bool left_alone =
            whole != nullptr && whole->maintenance.on && !whole->status().stop_waits;
        if (g.state() != GroupState::kRunning || left_alone) continue;
        stopping_.stop(g, StateCause::kMustStop, kGone);
    }
}

// Once what it lost is gone: what is new may need its place.
void Regrouping::complete_what_may(MonoTime now) {
    for (const auto& [name, g] : known_.groups) {
        if (g.maintenance.on) continue;
        if (!g.status().incomplete || g.state() != GroupState::kRunning || !g.addresses.known)
            continue;
        if (known_.removed_part_of(g) != nullptr || !claims_.are_known(now)) continue;
        groups_.edit(g).mark_incomplete(false);
        outbox_.after_publish(CompleteGroup{name});
    }
}

// ---- what becomes of the retired

// No node is told "stopped" while a part of the group is here (T8), and nothing is repaired around
// that part: of a group found after a respawn, or one that failed meanwhile.
bool Regrouping::hold_back(const Group& g, const GroupDone& m, MonoTime now) {
    const Group* const part = known_.removed_part_of(g);
    if (part == nullptr) return false;
    // In maintenance what is found in part is left as it is, the part with it.
    if (m.answer != GroupAnswer::kStopped &&
        (m.answer != GroupAnswer::kPartial || MaintenanceRules::covers(g)))
        return false;
    GroupLine& line = lines_[g];
    line.has_failed =
        m.after_start && (g.state() == GroupState::kRunning || g.state() == GroupState::kStarting);
    const std::string reason = line.has_failed ? failed_starts_.failed(g, m, now) : kWaiting;
    if (part->state() == GroupState::kFailed) {
        blocked_by_part(g, *part);
        return true;
    }
    groups_.edit(g).enter(GroupState::kStopping, StateCause::kWaitsForPart, reason);
    line.held_back = m;
    return true;
}

std::optional<GroupDone> Regrouping::part_released(const GroupName& part) {
    const Group* const whole = known_.whole_of(part);
    if (whole == nullptr) return std::nullopt;
    Group& g = groups_.edit(*whole);
    GroupLine& line = lines_[g];
    if (g.resume_stop()) outbox_.after_publish(StopGroup{g.settings.name});
    if (line.held_back && !line.has_failed) g.note_stopped_with_part();
    return std::exchange(line.held_back, std::nullopt);
}

// Resources stop from right to left, what was taken out first. If that fails, the rest stays. Other
// nodes hear that the group is to be stopped before they hear that it cannot be: a row may rest on
// either.
void Regrouping::block_what_waits() {
    for (const auto* all : {&known_.groups, &known_.retired}) {
        for (const auto& [name, g] : *all) {
            const Group* const part = g.status().stop_waits ? known_.removed_part_of(g) : nullptr;
            if (part == nullptr || part->state() != GroupState::kFailed) continue;
            blocked_by_part(g, *part);
        }
    }
}

void Regrouping::blocked_by_part(const Group& g, const Group& part) {
    groups_.edit(g).enter(GroupState::kFailed, StateCause::kBlockedByPart, part.status().reason);
    outbox_.say_group(
        Level::kCrit, "stop-failed", g,
        fmt::format(
            "Resource STOP failure in {}: a resource that was removed from the group could not be "
            "stopped. The group stays blocked on this node until you run 'hactl cleanup'.",
            g.settings.shown()));
}

void Regrouping::part_failed(const Group& part, const std::string& why) {
    const Group* const g = known_.whole_of(part.settings.name);
    if (g == nullptr) return;
    groups_.edit(*g).note_trouble(
        ConditionKind::kPartStays,
        fmt::format("a resource that you removed did not stop. The group is not monitored until "
                    "you run 'hactl cleanup'. Reason: {}",
                    why));
    const bool is_down = std::exchange(lines_[*g].held_back, std::nullopt).has_value();
    if (g->status().stop_waits || is_down) blocked_by_part(*g, part);
}

std::optional<GroupDone> Regrouping::retired_done(const GroupDone& m) {
    const auto it = known_.retired.find(m.group);
    if (it == known_.retired.end()) return std::nullopt;
    Group& g = groups_.edit(it->second);
    switch (m.answer) {
        case GroupAnswer::kStopped:
            outbox_.say_group(Level::kInfo, "group-released", g,
                              fmt::format("all resources of {} are now stopped on this node",
                                          g.settings.shown()));
            outbox_.after_publish(GroupReleased{m.group});
            groups_.erase_retired(m.group);
            return part_released(m.group);
        case GroupAnswer::kRunning:
        case GroupAnswer::kPartial:
            if (g.state() == GroupState::kStopping) break;       // its own answer follows
            g.enter(GroupState::kRunning, StateCause::kAnswer);  // stop_what_is_retired()
            break;
        case GroupAnswer::kFailed:
            g.enter(GroupState::kFailed, StateCause::kStopFailed, m.detail);
            outbox_.say_group(
                Level::kCrit, "stop-failed", g,
                fmt::format(
                    "Resource STOP failure in {}: {}. The group is no longer in "
                    "haresources; run 'hactl cleanup' to check whether its resources have stopped.",
                    g.settings.shown(), m.detail));
            part_failed(g, m.detail);
            break;
    }
    return std::nullopt;
}

}  // namespace hb::resource
