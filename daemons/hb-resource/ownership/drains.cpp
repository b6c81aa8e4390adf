#include "daemons/hb-resource/ownership/drains.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/config/web_servers.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

Drains::Drain Drains::begin(const Group& g, Step step, std::optional<NodeId> peer,
                            MonoTime now) const {
    const std::set<MacAddress>& macs = g.addresses.macs;
    return {.step = step,
            .peer = peer,
            .view = known_.view->id,
            .since = now,
            .places = g.addresses.places,
            .mac = macs.empty() ? MacAddress{} : *macs.begin()};
}

const DrainReport* Drains::said_to_us(NodeId peer, const GroupName& group) const {
    const GroupReport* const said = known_.said_by(peer, group);
    const bool is_for_us = said != nullptr && said->drain && said->drain->peer == known_.s.self;
    return is_for_us ? &*said->drain : nullptr;
}

// ---- what speaks against a drain. Each text follows "because", and may be read on any node.

std::string Drains::why_unfit(const Group& g) const {
    const std::string& self = known_.name_of(known_.s.self);
    const GroupAddresses& addresses = g.addresses;
    if (!g.settings.has_only_addresses) return "the group has more than addresses on " + self;
    if (addresses.interfaces.size() != 1 || addresses.macs.size() != 1 ||
        !addresses.can_be_asked_for())
        return fmt::format("the group's addresses are not on one Ethernet interface of {}", self);
    if (addresses.places.size() > kMostAddresses)
        return fmt::format("the group has more than {} addresses", kMostAddresses);
    const auto is_other = [&](const auto& one) {
        return one.first != g.settings.name && one.second.step != Step::kRefusing;
    };
    if (std::cmp_greater_equal(std::ranges::count_if(drains_, is_other), kMostAtOnce))
        return fmt::format("{} drains {} other groups", self, kMostAtOnce);
    return {};
}

std::string Drains::why_broken(const Group& g, const Drain& drain) const {
    const std::string& self = known_.name_of(known_.s.self);
    if (!drain.failure.empty()) return drain.failure;
    if (!are_on()) return fmt::format("{} has no 'drain' line", self);
    if (known_.departure.is_hurried() || !known_.membership_there)
        return fmt::format("a daemon has ended on {}", self);
    if (contact_.is_lost() || !known_.view || known_.view->id != drain.view ||
        (drain.peer && !known_.peers.at(*drain.peer).is_heard()))
        return "a node has joined, or has lost contact";
    if (!g.settings.has_only_addresses || g.addresses.places != drain.places)
        return "the group has changed";
    // Its clients are better off if they connect again.
    if (drain.is_of_old_host() && conditions_.to_report(g).first(Impact::kDown) != nullptr)
        return fmt::format("the service does not work on {}", self);
    return {};
}

std::string Drains::why_not_prepared(const Group& g, const Drain& drain, std::optional<NodeId> to,
                                     MonoTime now) const {
    if (std::string why = why_broken(g, drain); !why.empty()) return why;
    if (std::string why = why_unfit(g); !why.empty()) return why;
    if (drain.peer != to) return "the group was sent to another node meanwhile";
    if (to) {
        const Report* const report = known_.report_of(*to);
        if (report != nullptr && !report->drains)
            return fmt::format("{} has no 'drain' line", known_.name_of(*to));
        const DrainReport* const said = said_to_us(*to, g.settings.name);
        if (said != nullptr && said->step == DrainReport::Step::kRefuses) return said->why;
    }
    if (now < drain.since + kToPrepare || drain.step == Step::kReady) return {};
    return fmt::format("the two hosts were not ready within {}", hb::to_string(kToPrepare));
}

std::string Drains::why_cut_short(const Group& g, const Drain& drain) const {
    if (g.is_ours() && !known_.s.dropped.k5_start) return "the group has come back";
    if (std::string why = why_broken(g, drain); !why.empty()) return why;
    const DrainReport* const said = said_to_us(*drain.peer, g.settings.name);
    if (said != nullptr && said->step == DrainReport::Step::kRefuses) return said->why;
    if (known_.s.dropped.k5_start) return {};
    const GroupReport* const report = known_.said_by(*drain.peer, g.settings.name);
    if (report == nullptr || !report->drain)
        return fmt::format("{} no longer passes them on", known_.name_of(*drain.peer));
    if (said == nullptr || said->step != DrainReport::Step::kForwards)
        return "the group moves again";
    return {};
}

// ---- the processes

void Drains::start_process(const Group& g, Drain& drain, const MacAddress& peer) {
    drain.has_process = true;
    const DrainSide side = drain.is_of_old_host() ? DrainSide::kOldHost : DrainSide::kNewHost;
    StartDrain order{g.settings.name, side, drain.places, peer};
    if (drain.is_of_old_host() && known_.s.config.drain_reload) order.reload = reload_plan(g);
    if (drain.is_of_old_host()) order.against = g.settings.against_drain;
    if (!order.reload.units.empty()) drain.reload.step = Reload::Step::kExamining;
    outbox_.before_publish(std::move(order));
}

// Like its start, this stands before any start or stop of the group in the same turn.
void Drains::end_process(const GroupName& name, Drain& drain, bool resets_clients) {
    if (std::exchange(drain.has_process, false))
        outbox_.before_publish(EndDrain{name, resets_clients && drain.is_of_old_host()});
}

void Drains::heard(const DrainNews& m) {
    const auto found = drains_.find(m.group);
    if (found == drains_.end()) return;
    Drain& drain = found->second;
    switch (m.word) {
        case DrainWord::kReady:
            if (drain.step == Step::kTrying) drain.step = Step::kReady;
            if (drain.step == Step::kLoading) drain.step = Step::kForwarding;
            return;
        case DrainWord::kFinished:
            drain.is_finished = true;
            return;
        case DrainWord::kOpen:
            drain.open = m.open;
            return;
        case DrainWord::kFailed:
            drain.failure = fmt::format("{} {}", known_.name_of(known_.s.self), m.why);
            return;
    }
}

void Drains::end_all(const std::string& why) {
    for (auto& [name, drain] : drains_)
        if (drain.failure.empty())
            drain.failure = fmt::format("{} on {}", why, known_.name_of(known_.s.self));
}

// ---- the old host lets its clients go (K7)

ReloadPlan Drains::reload_plan(const Group& g) const {
    ReloadPlan plan{.units = g.settings.units_to_reload, .files = known_.s.config.files};
    for (const std::string& unit : plan.units)
        for (const config::FilesLine& line :
             config::files_of_server(plan.files, *config::web_server_named(unit)))
            for (const auto& [name, other] : known_.groups)
                if ((line.group == name || line.group == other.settings.label) &&
                    known_.files_of(other).agreed == 0)
                    plan.has_unapplied_edit = true;
    return plan;
}

void Drains::heard(const ReloadNews& m) {
    const auto found = drains_.find(m.group);
    if (found == drains_.end()) return;
    Reload& reload = found->second.reload;
    if (!reload.is_open() || reload.step == Reload::Step::kFailed) return;
    switch (m.word) {
        case ReloadWord::kPossible:
            reload = {Reload::Step::kPossible, m.stop_timeout};
            return;
        case ReloadWord::kDone:
            reload.step = Reload::Step::kDone;
            if (const auto group = known_.groups.find(m.group); group != known_.groups.end())
                outbox_.say_group(Level::kInfo, "drain-reloaded", group->second,
                                  fmt::format("The server of {} has been reloaded on this host, so "
                                              "that its clients leave between two requests",
                                              group->second.settings.shown()));
            return;
        case ReloadWord::kFailed:
            reload.step = Reload::Step::kFailed;
            reload.failure = m.why;
            return;
    }
}

// A reload starts the server's own stop timeout, and for the clients of all groups.
std::string Drains::why_no_reload(const Group& g, const Reload& reload) const {
    if (reload.step == Reload::Step::kFailed) return reload.failure;
    if (reload.stop_timeout == Duration::max()) return {};
    std::vector<const char*> settings;
    for (const std::string& unit : g.settings.units_to_reload)
        settings.push_back(config::web_server_named(unit)->reload->stop_timeout);
    const std::string cuts = fmt::format("{} would cut", fmt::join(settings, " or "));
    if (reload.stop_timeout < known_.s.config.drain)
        return fmt::format("{} them before {}", cuts, hb::to_string(known_.s.config.drain));
    for (const auto& [name, other] : known_.groups) {
        const auto leaves = drains_.find(name);
        const std::vector<std::string>& units = other.settings.units_to_reload;
        if (other.is_ours() && (leaves == drains_.end() || !leaves->second.is_of_old_host()) &&
            std::ranges::find_first_of(units, g.settings.units_to_reload) != units.end())
            return fmt::format("{} those of {} too", cuts, other.settings.shown());
    }
    return {};
}

// The clients connect again at once, so the new owner has to be there first. A server without any
// is left alone, because HAProxy forgets its runtime settings at a reload.
void Drains::follow_reload(const Group& g, Drain& drain) {
    Reload& reload = drain.reload;
    if (!known_.s.config.drain_reload) reload.step = Reload::Step::kNone;
    if (reload.step != Reload::Step::kPossible && reload.step != Reload::Step::kFailed) return;
    const GroupReport* const there = known_.said_by(*drain.peer, g.settings.name);
    const bool has_moved =
        drain.step == Step::kDraining && there != nullptr && there->state == GroupState::kRunning;
    if (!(has_moved && drain.open > 0) && !known_.s.dropped.k7_moved) return;
    const std::string why = why_no_reload(g, reload);
    reload.step = why.empty() ? Reload::Step::kOrdered : Reload::Step::kNone;
    if (why.empty()) return outbox_.before_publish(ReloadServers{g.settings.name});
    skipped_[g.settings.name] = "the clients were not told to leave, because " + why;
    outbox_.say_group(Level::kWarn, "drain-not-reloaded", g,
                      fmt::format("The clients of {} are not told to leave this host, because {}",
                                  g.settings.shown(), why),
                      {{"HB_REASON", why}});
}

// ---- the deadline (K8)

void Drains::shorten(const ipc::AdminRequest& standby, MonoTime now) {
    for (auto& [name, drain] : drains_)
        if (const auto group = known_.groups.find(name);
            !standby.dry_run && drain.step == Step::kDraining && group != known_.groups.end() &&
            known_.in_scope(group->second, standby))
            drain.shortened = std::min(drain.shortened, now);
}

MonoTime Drains::deadline_of(const GroupName& name, const Drain& drain) const {
    const config::Settings& config = known_.s.config;
    // The old host has the deadline. This one only keeps a peer that hangs from holding on.
    if (!drain.is_of_old_host())
        return drain.since + std::max(config.drain, config.drain_move) + 2 * kToPrepare;
    const DrainReport* const said = drain.peer ? said_to_us(*drain.peer, name) : nullptr;
    const bool is_told = drain.reload.step == Reload::Step::kDone || known_.s.dropped.k8_reloaded;
    if (!drain.is_move || !is_told || said == nullptr) return drain.since + config.drain;
    const Duration longer = std::min({config.drain_move, said->longest, drain.reload.stop_timeout});
    const MonoTime end = drain.since + std::max(config.drain, longer);
    if (drain.shortened == kForever || known_.s.dropped.k8_shorten) return end;
    return std::min(end, drain.shortened + config.drain);
}

// ---- the old host

void Drains::begin_pass() {
    for (auto& [name, drain] : drains_)
        drain.is_wanted = false;
}

bool Drains::prepare(const Group& g, std::optional<NodeId> to, bool is_move, MonoTime now) {
    const GroupName& name = g.settings.name;
    if (!are_on() || !g.settings.has_only_addresses || !known_.view || g.order.is_stopped ||
        (!to && !known_.another_is_eligible(name)))
        return false;
    auto at = drains_.find(name);
    if (at == drains_.end() || !at->second.is_of_old_host()) {
        if (at != drains_.end()) end_process(name, at->second);
        at = drains_.insert_or_assign(name, begin(g, Step::kAsking, to, now)).first;
    }
    Drain& drain = at->second;
    drain.is_wanted = true;
    drain.is_move = is_move;
    if (!drain.peer) drain.peer = to;
    if (const std::string why = why_not_prepared(g, drain, to, now); !why.empty()) {
        outbox_.say_group(
            Level::kWarn, "drain-skipped", g,
            fmt::format("The connections of {} cannot finish on this host, because {}",
                        g.settings.shown(), why),
            {{"HB_REASON", why}});
        skipped_[name] = "the connections could not finish when the group left, because " + why;
        // The stop resets nobody if the dying process still has the addresses.
        end_process(name, drain, /*resets_clients=*/true);
        drains_.erase(at);
        return false;
    }
    const DrainReport* const said = to ? said_to_us(*to, name) : nullptr;
    if (drain.step == Step::kAsking && said != nullptr &&
        said->step == DrainReport::Step::kForwards) {
        drain.step = known_.s.dropped.k4_trial ? Step::kReady : Step::kTrying;
        start_process(g, drain, said->mac);
    }
    if (drain.step != Step::kReady) return true;
    drain.step = Step::kDraining;
    drain.since = now;
    outbox_.say_group(
        Level::kInfo, "drain-begins", g,
        fmt::format("The open connections of {} finish on this host, for at most {}{}",
                    g.settings.shown(), hb::to_string(known_.s.config.drain),
                    drain.is_move && drain.reload.is_open() &&
                            known_.s.config.drain_move > known_.s.config.drain
                        ? ", or longer once the server has been reloaded"
                        : ""));
    return false;
}

bool Drains::follow_old_host(const Group& g, Drain& drain, MonoTime now) {
    if (drain.step != Step::kDraining) return drain.is_wanted;
    if (known_.is_on_standby()) drain.shortened = std::min(drain.shortened, now);
    const MonoTime deadline = deadline_of(g.settings.name, drain);
    const std::string& shown = g.settings.shown();
    if (drain.is_finished)
        outbox_.say_group(Level::kInfo, "drain-finished", g,
                          fmt::format("All connections of {} have finished on this host", shown));
    else if (const std::string why = why_cut_short(g, drain); !why.empty())
        outbox_.say_group(
            Level::kNotice, "drain-cut-short", g,
            fmt::format("The remaining connections of {} are closed, because {}", shown, why),
            {{"HB_REASON", why}});
    else if (now >= deadline)
        outbox_.say_group(
            Level::kInfo, "drain-deadline", g,
            fmt::format(
                "The remaining connections of {} are closed after {}", shown,
                hb::to_string(std::chrono::round<std::chrono::seconds>(deadline - drain.since))));
    else
        return true;
    return false;
}

// ---- the new host

// The rules tell old connections from new ones only if they are there before the address is.
void Drains::answer_peers(MonoTime now) {
    for (const auto& [peer, facts] : known_.peers) {
        const Report* const report = known_.report_of(peer);
        if (report == nullptr || !report->drains) continue;
        for (const auto& [name, said] : report->groups) {
            if (!said.drain || said.drain->step != DrainReport::Step::kAsks ||
                said.drain->peer != known_.s.self || drains_.contains(name))
                continue;
            const auto group = known_.groups.find(name);
            if (group == known_.groups.end() || group->second.state() != GroupState::kStopped)
                continue;
            const Group& g = group->second;
            Drain& drain = drains_[name] = begin(g, Step::kLoading, peer, now);
            drain.failure = why_unfit(g);
            if (follow_new_host(g, drain, now) && drain.step == Step::kLoading)
                start_process(g, drain, said.drain->mac);
        }
    }
}

bool Drains::follow_new_host(const Group& g, Drain& drain, MonoTime now) {
    const DrainReport* const said = said_to_us(*drain.peer, g.settings.name);
    if (said == nullptr ||
        (said->step != DrainReport::Step::kAsks && said->step != DrainReport::Step::kDrains))
        return false;
    if (drain.step == Step::kRefusing) return true;
    std::string why = why_broken(g, drain);
    drain.has_started = drain.has_started || g.is_ours();
    if (why.empty() && drain.has_started && (!g.is_ours() || drain.step == Step::kLoading))
        why = fmt::format("the group has not stayed on {}", known_.name_of(known_.s.self));
    if (why.empty() && now >= deadline_of(g.settings.name, drain))
        why = fmt::format("the time is up on {}", known_.name_of(known_.s.self));
    if (why.empty()) return true;
    end_process(g.settings.name, drain);
    drain.step = Step::kRefusing;
    drain.failure = why;
    return true;
}

// ---- both

void Drains::follow(MonoTime now) {
    for (auto at = drains_.begin(); at != drains_.end();) {
        auto& [name, drain] = *at;
        const auto group = known_.groups.find(name);
        const bool goes_on = group != known_.groups.end() &&
                             (drain.is_of_old_host() ? follow_old_host(group->second, drain, now)
                                                     : follow_new_host(group->second, drain, now));
        const bool serves_on = drain.step != Step::kDraining && group != known_.groups.end() &&
                               group->second.is_ours();
        if (!goes_on) end_process(name, drain, /*resets_clients=*/!serves_on);
        if (goes_on) follow_reload(group->second, drain);
        at = goes_on ? std::next(at) : drains_.erase(at);
    }
    std::erase_if(skipped_, [this](const auto& entry) {
        const auto group = known_.groups.find(entry.first);
        return !are_on() || group == known_.groups.end() || group->second.is_ours();
    });
    if (are_on() && known_.view) answer_peers(now);
}

bool Drains::is_under_way(const Group& g) const {
    const auto found = drains_.find(g.settings.name);
    return found != drains_.end() &&
           (found->second.step == Step::kDraining || found->second.step == Step::kForwarding);
}

bool Drains::hold_departure() const {
    return !known_.s.dropped.k6_leave && std::ranges::any_of(drains_, [](const auto& entry) {
        return entry.second.step == Step::kDraining;
    });
}

std::string Drains::what_is_open(const GroupName& name, const Drain& drain) const {
    const std::string open = drain.open == 0   ? "open connections are"
                             : drain.open == 1 ? "1 open connection is"
                             : drain.open < kMostCounted
                                 ? fmt::format("{} open connections are", drain.open)
                                 : fmt::format("{} or more open connections are", kMostCounted);
    const Duration time = drain.shortened == kForever ? deadline_of(name, drain) - drain.since
                                                      : known_.s.config.drain;
    const bool is_in_minutes = time > 1min && time % 1min == Duration{};
    return fmt::format("{} finishing, for at most {}", open,
                       is_in_minutes ? fmt::format("{}min", time / 1min) : hb::to_string(time));
}

void Drains::describe(const Group& g, GroupReport& report) const {
    if (const auto why = skipped_.find(g.settings.name); why != skipped_.end())
        report.conditions.add({ConditionKind::kNotDrained, cut_for_report(why->second)});
    const auto found = drains_.find(g.settings.name);
    if (found == drains_.end() || !found->second.peer) return;
    const Drain& drain = found->second;
    const auto say = [&](DrainReport::Step step) {
        report.drain = {.step = step, .peer = *drain.peer, .mac = drain.mac};
    };
    switch (drain.step) {
        case Step::kAsking:
        case Step::kTrying:
        case Step::kReady:
            return say(DrainReport::Step::kAsks);
        case Step::kDraining:
            report.conditions.add({ConditionKind::kDraining, what_is_open(g.settings.name, drain)});
            if (drain.reload.is_open())
                report.conditions.add(
                    {ConditionKind::kLettingGo, "the server has yet to be reloaded"});
            return say(DrainReport::Step::kDrains);
        case Step::kLoading:
            return;
        case Step::kForwarding:
            say(DrainReport::Step::kForwards);
            report.drain->longest = known_.s.config.drain_move;
            return;
        case Step::kRefusing:
            say(DrainReport::Step::kRefuses);
            report.drain->why = cut_for_report(drain.failure);
            return;
    }
}

MonoTime Drains::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [name, drain] : drains_) {
        next.at(drain.since + kToPrepare);
        next.at(deadline_of(name, drain));
    }
    return next.get();
}

}  // namespace hb::resource
