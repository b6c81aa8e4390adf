#include "daemons/hb-resource/ownership/admin_wishes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/words.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

namespace {

constexpr const char* kInMaintenance =
    "the group is in maintenance: run 'hactl maintenance off' first";

const char* word(ipc::Scope s) {
    using enum ipc::Scope;
    return word_of(s, {{kAll, "all"}, {kLocal, "local"}, {kForeign, "foreign"}, {kGroup, "group"}});
}

// What was asked about: "resources", "local resources", "resources of 10.0.0.1/24".
std::string resources(const ipc::AdminRequest& r) {
    if (r.scope == ipc::Scope::kAll) return "resources";
    if (r.scope == ipc::Scope::kGroup) return fmt::format("resources of {}", r.group);
    return fmt::format("{} resources", word(r.scope));
}

std::string number_of_groups(std::size_t n) {
    return fmt::format("{} group{}", n, n == 1 ? "" : "s");
}

std::string objection_in_words(const Conditions& owner, const Conditions& target, Motive motive) {
    const Condition* const found = objection(owner, target, motive);
    return found == nullptr ? "" : in_words(*found);
}

// A group that another node is handing over to this one counts too. It would otherwise start here
// right after the standby has succeeded.
bool is_meant_by_standby(const Situation& known, const Group& g) {
    if (g.is_ours()) return true;
    if (g.is_active() || !known.view || !g.row()) return false;
    if (g.row()->owner != known.s.self && !g.wishes.wanted) return false;
    return std::ranges::any_of(known.view->members, [&](const Member& m) {
        const GroupReport* const there =
            m.node == known.s.self ? nullptr : known.said_by(m.node, g.settings.name);
        return there != nullptr &&
               (there->state == GroupState::kRunning || there->state == GroupState::kStopping);
    });
}

}  // namespace

// ---- what --force overrides

// The nodes among which the request lets the group choose.
std::vector<NodeId> AdminWishes::destinations(const ipc::AdminRequest& r, const Group& g) const {
    if (r.kind == ipc::RequestKind::kTakeover) return {known_.s.self};
    if (r.kind == ipc::RequestKind::kMoveBack) return {g.settings.preferred};
    if (r.kind == ipc::RequestKind::kMove && r.target) return {*r.target};
    std::vector<NodeId> others;
    if (r.kind == ipc::RequestKind::kStandby && is_meant_by_standby(known_, g) && known_.view)
        for (const Member& m : known_.view->members)
            if (m.node != known_.s.self && can_have(m.node, g) &&
                !g.copies.third_copies.contains(m.node))
                others.push_back(m.node);
    return others;
}

bool AdminWishes::refuses_for_health(const ipc::AdminRequest& r) {
    if (r.force) return false;
    for (const auto& [name, g] : known_.groups) {
        if (!known_.in_scope(g, r) || g.maintenance.on || !g.row()) continue;
        const NodeId owner = g.row()->owner;
        const auto doubt_on = [&](NodeId node) {
            return objection_in_words(conditions_.faults_on(owner, g),
                                      conditions_.faults_on(node, g), Motive::kAdmin);
        };
        const std::vector<NodeId> nodes = destinations(r, g);
        const auto is_doubtful = [&](NodeId node) {
            return node != owner && known_.in_view(node) && !doubt_on(node).empty();
        };
        if (nodes.empty() || !std::ranges::all_of(nodes, is_doubtful)) continue;
        outbox_.answer(r, false,
                       fmt::format("{} is healthy on its current node, but this command would move "
                                   "it to {}, which {}. Use --force to move the group anyway",
                                   g.settings.shown(), known_.name_of(nodes.front()),
                                   doubt_on(nodes.front())));
        return true;
    }
    return false;
}

// A new wish replaces the earlier ones.
void AdminWishes::note(const ipc::AdminRequest& r, const Group& g, const GroupWishes& wish) {
    if (!r.dry_run) wishes_[g] = wish;
}

// ---- restart

std::string AdminWishes::why_no_restart(const ipc::AdminRequest& r, const Group& g) const {
    if (std::string why = refusal_of(known_.s.self, g); !why.empty()) return why;
    const Conditions own = conditions_.faults_on(known_.s.self, g);
    const std::string doubt = objection_in_words(own, own, Motive::kRestart);
    if (r.force || doubt.empty()) return {};
    return fmt::format("the node {}. Use --force to try anyway", doubt);
}

// ---- standby

void AdminWishes::standby(const ipc::AdminRequest& r) {
    Count n;
    std::size_t not_stopped = 0;
    for (const auto& [name, g] : known_.groups) {
        if (!known_.in_scope(g, r)) continue;
        if (!is_meant_by_standby(known_, g)) {
            if (g.is_active()) not_stopped++;
            continue;
        }
        if (g.maintenance.on) {
            n.maintained++;
        } else if (!known_.another_is_eligible(name)) {
            n.refused++;
        } else {
            note(r, g, {.move_away = true, .alone_since = g.wishes.alone_since});
            n.asked++;
        }
    }
    if (n.asked == 0 && n.maintained > 0) return outbox_.answer(r, false, kInMaintenance);
    if (n.asked == 0 && n.refused > 0)
        return outbox_.answer(
            r, false,
            "this node cannot go on standby, because no other node can take over its resources");
    if (n.asked == 0 && not_stopped > 0)
        return outbox_.answer(r, true, "still stopping " + number_of_groups(not_stopped));
    if (n.asked == 0)
        return outbox_.answer(r, true, fmt::format("no {} are running on this node", resources(r)));
    if (!r.dry_run)
        outbox_.say(Level::kInfo, "standby",
                    fmt::format("{} wants to go standby [{}]", known_.name_of(known_.s.self),
                                word(r.scope)));
    std::string text = "releasing " + number_of_groups(n.asked);
    if (n.refused > 0)
        text += fmt::format("; keeping {} on this node, because no other node can take over",
                            number_of_groups(n.refused));
    outbox_.answer(r, true, std::move(text));
}

// D29: what this node was about to hand over for its standby stays here.
void AdminWishes::end_standby() {
    for (const auto& [name, g] : known_.groups)
        if (g.status().awaits_preparation && (known_.standby || g.wishes.move_away))
            wishes_[g] = {.wanted = true};
}

// ---- takeover and moves

bool AdminWishes::is_in_view(const ipc::AdminRequest& r) {
    const bool is_there = known_.view && known_.membership_there;
    if (!is_there) outbox_.answer(r, false, "this node has not joined the cluster yet");
    return is_there;
}

void AdminWishes::takeover(const ipc::AdminRequest& r, MonoTime now) {
    if (known_.standby)
        return outbox_.answer(r, false, "this node is on standby: run 'hactl active' first");
    if (contact_.is_isolated())
        return outbox_.answer(r, false,
                              "this node is isolated: it cannot reach any peer or ping node");
    if (!is_in_view(r)) return;
    Count n;
    std::string refusal;
    for (const auto& [name, g] : known_.groups) {
        // D29: a stop that is only being prepared can be taken back.
        if ((g.is_ours() && !g.status().awaits_preparation) || !known_.in_scope(g, r)) continue;
        if (g.maintenance.on) {
            n.maintained++;
        } else if (const std::string why = refusal_of(known_.s.self, g); !why.empty()) {
            refusal = fmt::format(
                "this node cannot run {}: {}{}", g.settings.shown(), why,
                g.starts.failed ? ". Run 'hactl cleanup' to allow another attempt" : "");
        } else {
            note(r, g, {.wanted = true, .wanted_since = now});
            n.asked++;
        }
    }
    if (n.asked == 0 && n.maintained > 0) return outbox_.answer(r, false, kInMaintenance);
    if (n.asked == 0 && !refusal.empty()) return outbox_.answer(r, false, refusal);
    outbox_.answer(r, true,
                   n.asked == 0
                       ? fmt::format("all {} are already running on this node", resources(r))
                       : "taking over " + number_of_groups(n.asked));
}

// Why the node cannot have the group; empty: it can.
std::string AdminWishes::refusal_of(NodeId node, const Group& g) const {
    if (g.maintenance.on) return kInMaintenance;
    Conditions found = conditions_.on(node, g);
    found.remove(ConditionKind::kGivesAway);  // a new wish replaces that one
    if (g.copies.third_copies.contains(node)) found.remove(ConditionKind::kNoData);  // D31
    if (const Condition* const first = found.first(Outlook::kForbidden))
        return "the node " + in_words(*first);
    return found.has(ConditionKind::kNotReported) ? "the group is not in that node's haresources"
                                                  : "";
}

// An explicit move pins the group where it goes (T4).
void AdminWishes::move(const ipc::AdminRequest& r, MonoTime now) {
    if (!r.target || rank(*r.target) >= known_.s.config.nodes.size())
        return outbox_.answer(r, false, "no such node");
    const NodeId target = *r.target;
    if (target == known_.s.self) return takeover(r, now);
    const std::string& to = known_.name_of(target);
    if (!is_in_view(r)) return;
    if (!known_.in_view(target) || known_.report_of(target) == nullptr)
        return outbox_.answer(r, false, fmt::format("{} is not available", to));
    Count n;
    std::string why;
    for (const auto& [name, g] : known_.groups) {
        if (!known_.in_scope(g, r) || (g.row() && g.row()->owner == target)) continue;
        if (std::string refusal = refusal_of(target, g); !refusal.empty()) {
            why = std::move(refusal);
            n.refused++;
            continue;
        }
        note(r, g, {.move_to = target, .move_since = now});
        n.asked++;
    }
    if (n.asked == 0 && n.refused > 0)
        return outbox_.answer(r, false, fmt::format("{} cannot run the group: {}", to, why));
    outbox_.answer(r, true,
                   n.asked == 0 ? fmt::format("{} is already the owner", to)
                                : fmt::format("moving {} to {}", number_of_groups(n.asked), to));
}

void AdminWishes::move_back(const ipc::AdminRequest& r, MonoTime now) {
    if (!is_in_view(r)) return;
    Count n;
    for (const auto& [name, g] : known_.groups) {
        if (!known_.in_scope(g, r)) continue;
        if (g.maintenance.on) {
            n.maintained++;
            continue;
        }
        const NodeId home = g.settings.preferred;
        const bool is_home = g.row() && g.row()->owner == home;
        if (is_home && !g.row()->pinned) continue;
        if (!is_home && !known_.in_view(home)) {
            n.refused++;
            if (!g.row() || !g.row()->pinned || !known_.s.auto_failback(g.settings)) continue;
        }
        note(r, g, {.move_to = home, .move_back = true, .move_since = now});
        n.asked++;
    }
    if (n.asked == 0 && n.maintained > 0) return outbox_.answer(r, false, kInMaintenance);
    if (n.asked == 0 && n.refused > 0)
        return outbox_.answer(r, false,
                              "the preferred node is not available, so no group was moved");
    if (n.asked == 0)
        return outbox_.answer(r, true, "no group needs to move back to its preferred node");
    outbox_.answer(r, true,
                   fmt::format("sending {} back to {}", number_of_groups(n.asked),
                               n.asked == 1 ? "its preferred node" : "their preferred nodes"));
}

void AdminWishes::adopt(const Group& g, const GroupReport& r) {
    GroupWishes& w = wishes_[g];
    w.move_away = r.move_away;
    w.wanted = r.wanted;
    w.move_to = r.move_to;
    w.move_back = r.move_back;
}

// ---- when a wish is over

void AdminWishes::drop_what_is_over(MonoTime now) {
    if (!known_.view || !known_.membership_there) return;
    for (const auto& [name, g] : known_.groups) {
        if (g.wishes.restart && (g.state() == GroupState::kRunning || g.starts.failed ||
                                 (g.row() && g.row()->owner != known_.s.self)))
            wishes_[g].restart = false;
        if (g.wishes.wanted) drop_takeover(g, now);
        if (g.wishes.move_to) drop_move(g, now);
        if (g.wishes.move_away) drop_standby(g, now);
    }
}

void AdminWishes::drop_takeover(const Group& g, MonoTime now) {
    GroupWishes& w = wishes_[g];
    if (!w.wanted_since) w.wanted_since = now;  // from an earlier life of this process
    Conditions own = conditions_.to_report(g);
    if (g.copies.third_copies.contains(known_.s.self)) own.remove(ConditionKind::kNoData);
    const bool is_done = (g.row() && g.row()->owner == known_.s.self) ||
                         (g.state() == GroupState::kRunning && !g.status().awaits_preparation) ||
                         own.forbid();
    if (!is_done && now - *w.wanted_since < patience()) return;
    w.wanted = false;
    w.wanted_since.reset();
    if (!is_done)
        outbox_.say_group(Level::kWarn, "takeover-cancelled", g,
                          fmt::format("the takeover of {} was cancelled, because the cluster's "
                                      "coordinator did not assign the group to this node",
                                      g.settings.shown()));
}

bool AdminWishes::can_have(NodeId node, const Group& g) const {
    return known_.in_view(node) && refusal_of(node, g).empty();
}

void AdminWishes::drop_move(const Group& g, MonoTime now) {
    GroupWishes& w = wishes_[g];
    if (!w.move_since) w.move_since = now;
    const bool is_there =
        g.row() && g.row()->owner == *w.move_to && !(w.move_back && g.row()->pinned);
    // If the preferred node cannot have the group yet, auto_failback moves it later. Otherwise the
    // wish has to stay, because a failback_window may be closed.
    const bool is_free = w.move_back && g.row() && !g.row()->pinned &&
                         known_.s.auto_failback(g.settings) && !can_have(*w.move_to, g);
    if (!is_there && !is_free) {
        if (now - *w.move_since < patience()) return;
        outbox_.say_group(
            Level::kWarn, "move-cancelled", g,
            fmt::format("the move of {0} to {1} was cancelled, because {1} cannot run the group",
                        g.settings.shown(), known_.name_of(*w.move_to)));
    }
    w.drop_move();
}

void AdminWishes::drop_standby(const Group& g, MonoTime now) {
    GroupWishes& w = wishes_[g];
    if (is_given_away(g)) {
        w.move_away = false;
        return;
    }
    const bool all_told = known_.all_reported() && !known_.any_unknown(g);
    if (known_.s.dropped.move_away_unneeded || !all_told ||
        known_.another_is_eligible(g.settings.name)) {
        w.alone_since.reset();
        return;
    }
    if (!w.alone_since) w.alone_since = now;
    if (!has_waited_for_another(g, now)) return;
    w.move_away = false;
    outbox_.say_group(Level::kWarn, "standby-cancelled", g,
                      fmt::format("{} stays on this node despite the standby request, because no "
                                  "other node can run the group",
                                  g.settings.shown()));
}

// It runs on another node, by its row.
bool AdminWishes::is_given_away(const Group& g) const {
    return std::ranges::any_of(known_.view->members, [&](const Member& m) {
        const GroupReport* const said =
            m.node == known_.s.self ? nullptr : known_.said_by(m.node, g.settings.name);
        return said != nullptr && said->state == GroupState::kRunning &&
               (known_.s.dropped.move_away_by_row || (g.row() && g.row()->owner == m.node));
    });
}

// A node that is heard outside the view may be about to join it, and to have the group already.
bool AdminWishes::has_waited_for_another(const Group& g, MonoTime now) const {
    if (now - *g.wishes.alone_since >= known_.s.config.deadtime)
        return g.state() == GroupState::kStopped || g.state() == GroupState::kRunning;
    return g.state() == GroupState::kStopped &&
           std::ranges::none_of(known_.peers, [&](const auto& p) {
               return !known_.in_view(p.first) && p.second.is_heard() &&
                      !(p.second.report && p.second.report->leaving);
           });
}

MonoTime AdminWishes::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [name, g] : known_.groups) {
        const GroupWishes& w = g.wishes;
        if (w.wanted && w.wanted_since) next.at(*w.wanted_since + patience());
        if (w.move_to && w.move_since) next.at(*w.move_since + patience());
        if (w.move_away && w.alone_since) next.at(*w.alone_since + known_.s.config.deadtime);
    }
    return next.get();
}

}  // namespace hb::resource
