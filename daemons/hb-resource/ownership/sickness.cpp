#include "daemons/hb-resource/ownership/sickness.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {
namespace {

// A service may meet a fault of its disk this long before the self-test writes there.
constexpr Duration kLongestUnnoticed = 90s;
// The witness and the peer each write once to their disks before the vote counts.
constexpr Duration kTimeToVote = 2s;
// A start waits this long for the first read of a shared disk.
constexpr Duration kFirstRead = 2s;

// Killing processes does not end the writes of a mounted disk.
bool holds_disk(const Group& g) {
    return g.is_active() && (g.settings.holds_storage || g.copies.has_mirror);
}

}  // namespace

void Sickness::heard(const HostTested& tested) {
    tested_ = tested;
    Finding worst = tested.state;
    for (const auto& [path, finding] : tested.volumes)
        if (finding.ailment > worst.ailment) worst = finding;
    for (const auto& [path, finding] : tested.devices)
        if (finding.ailment == Ailment::kHangs ||
            (finding.ailment == Ailment::kLate && finding.ailment > worst.ailment))
            worst = finding;
    if (worst.ailment == Ailment::kLate || std::exchange(logged_, worst.text) == worst.text) return;
    if (worst.ailment == Ailment::kNone)
        outbox_.say(Level::kNotice, "host-well", "this host passes its self-test again");
    else
        outbox_.say(Level::kError, "host-sick", "this host fails its self-test: " + worst.text);
}

void Sickness::heard(const ipc::GroupsHealth& health) {
    failing_checks_.clear();
    for (const ipc::RunFailed& failure : health.failed)
        failing_checks_.insert(failure.group);
}

void Sickness::adopt(const Group& g, const GroupReport& published, MonoTime now) {
    if (published.is_unsteady && !published.has_recovered) connectivity_.was_disturbed(now);
    cases_[g].has_stepped_aside = published.conditions.has(ConditionKind::kSteppedAside);
    if (cases_[g].has_stepped_aside || published.conditions.has(ConditionKind::kSick))
        cases_[g].worst = Ailment::kHangs;
}

// ---- H1, H4

std::vector<const Group*> Sickness::examine(MonoTime now) {
    std::vector<const Group*> excused;
    for (const auto& [name, g] : known_.groups) {
        Case& c = cases_[g];
        c.finding = tested_.state;
        for (const auto& [path, finding] : tested_.volumes)
            if (finding.ailment > c.finding.ailment && g.copies.tested_volumes.contains(path))
                c.finding = finding;
        examine_disks(g, now);
        if (!c.is_doubted()) c.full_disk = c.finding.text;
        c.given_up.note(g.state() == GroupState::kFailed || !g.starts.last_failure.empty(), now);
        if (has_recovered(g, now) && c.given_up.since &&
            c.given_up.after(kLongestUnnoticed) >= c.ailing.after({}) &&
            !known_.s.dropped.h4_recovers)
            excused.push_back(&g);
        c.ailing.note(c.worst != Ailment::kNone, now);
    }
    return excused;
}

// H9. A stop may take a volume away, but a read that hangs has to be seen to its end.
bool Sickness::tests(const Group& g, const config::SharedDisk& disk) const {
    if (disk.path.empty()) return false;
    return !disk.needs_group || g.state() == GroupState::kRunning ||
           (g.is_active() && cases_[g].is_disk_late);
}

// Only a disk that hangs makes its owner sick. After an error the group can still be stopped, so
// its monitor moves it sooner, and without fencing.
void Sickness::examine_disks(const Group& g, MonoTime now) {
    Case& c = cases_[g];
    bool is_late = false;
    bool hangs = false;
    bool is_unread = false;
    c.no_disk.clear();
    c.reads_disks = !g.settings.disks.empty() && !g.is_active();
    for (const config::SharedDisk& disk : g.settings.disks) {
        const auto tested = tested_.devices.find(disk.path);
        const Finding found = !tests(g, disk)                   ? Finding{}
                              : tested == tested_.devices.end() ? Finding{.is_first = true}
                                                                : tested->second;
        c.reads_disks = c.reads_disks && found.is_read;
        const bool waits = found.ailment == Ailment::kLate || found.ailment == Ailment::kHangs;
        if (waits && g.is_active()) {
            if (found.ailment <= c.finding.ailment) continue;
            c.finding = found;
            is_late = true;
        } else if (found.ailment >= Ailment::kFails &&
                   !(found.is_missing && disk.may_lack_path())) {
            c.no_disk = found.text;
            hangs = hangs || waits;
        } else if (found.is_first && !g.is_active()) {
            is_unread = true;
        }
    }
    c.is_disk_late = is_late;
    // A host that was reset for its hanging path must not take the group again when it has booted.
    c.unread.note(is_unread, now);
    c.awaits_read = is_unread && now < c.unread.after(kFirstRead);
    c.yields_disk = (hangs || (is_unread && !c.awaits_read)) && another_has_disks(g);
}

bool Sickness::another_has_disks(const Group& g) const {
    return known_.view && std::ranges::any_of(known_.view->members, [&](const Member& m) {
               const GroupReport* const said =
                   m.node == known_.s.self ? nullptr : known_.said_by(m.node, g.settings.name);
               return said != nullptr && (said->reads_disks || said->state != GroupState::kStopped);
           });
}

bool Sickness::has_recovered(const Group& g, MonoTime now) {
    Case& c = cases_[g];
    const Ailment ailment = c.finding.ailment;
    if (ailment != Ailment::kLate) c.worst = std::max(c.worst, ailment);
    if (c.worst > Ailment::kLate) connectivity_.was_disturbed(now);
    // A slow disk is late again and again, and works all the same.
    c.mended.note(!c.is_sick() &&
                      (ailment == Ailment::kLate ? c.mended.since.has_value() : ailment < c.worst),
                  now);
    if (c.is_doubted() || now < c.mended.after(lasting())) return false;
    c.worst = ailment;
    c.mended = {};
    c.has_stepped_aside = false;
    return true;
}

// ---- H2, H3

// Returns the empty text if nothing shows that clients suffer.
std::string Sickness::symptom(const Group& g) const {
    const Case& c = cases_[g];
    if (g.maintenance.on) return {};
    if (g.copies.owes_promise && cannot_store() && !g.is_active())
        return "the primary is waiting for a record that this node cannot store";
    if (!g.is_active()) return {};
    // Without a process, the test write has not even begun.
    // A replica that gives up on a hanging primary does not end the stall.
    if (g.copies.commits_wait && c.finding.ailment != Ailment::kNoProcesses &&
        (c.is_doubted() || !g.copies.waits_for_replica || !c.stall.empty()))
        return "the database does not commit a test write";
    if (!c.is_doubted()) return {};
    if (g.state() == GroupState::kStarting) return "the group does not start";
    if (g.state() != GroupState::kRunning) return "the group does not stop";
    const ConditionKind kind = g.status().trouble_kind;
    if (!g.status().trouble.empty() &&
        (kind == ConditionKind::kStalled || kind == ConditionKind::kRestarting ||
         kind == ConditionKind::kLacksUnit))
        return "a resource has failed";
    if (failing_checks_.contains(g.settings.name)) return "the health check fails";
    // A health check that passes shows that the stuck process is not one that clients need.
    const config::Settings& settings = known_.s.config;
    const auto vouches = [&](const config::HealthCheck& check) {
        return check.on_owner && std::ranges::contains(settings.groups_of(check), g.settings.name);
    };
    if ((stuck_.contains(g.settings.name) && std::ranges::none_of(settings.health, vouches)) ||
        known_.s.dropped.h3_fails)
        return "the service is stuck waiting for a disk";
    return {};
}

bool Sickness::another_is_fit(const Group& g) const {
    if (!known_.view) return false;
    bool is_any_fit = known_.s.dropped.h3_fit;
    for (const Member& m : known_.view->members) {
        if (m.node == known_.s.self) continue;
        const Report* const report = known_.report_of(m.node);
        if (report == nullptr) return false;
        // A replica that has lost its hanging primary is eligible again once that is gone.
        Conditions found = known_.conditions_of(m.node, g.settings.name);
        found.remove(ConditionKind::kNoData);
        const GroupReport* const said = known_.said_by(m.node, g.settings.name);
        // H9: the storage itself may hang, and not just this host's path to it.
        const bool needs_read =
            cases_[g].is_disk_late && !cannot_store() && !known_.s.dropped.h9_read;
        if (objection({}, found, g.is_active() ? Motive::kSickness : Motive::kSickSpare) ==
                nullptr &&
            said != nullptr && (said->reads_disks || !needs_read) &&
            (!g.copies.successors || g.copies.successors->contains(m.node)))
            is_any_fit = true;
    }
    return is_any_fit;
}

void Sickness::observe(const Group& g, MonoTime now) {
    Case& c = cases_[g];
    const std::string how = symptom(g);
    c.failing.note(!how.empty(), now);
    c.has_spare.note((c.is_doubted() || c.failing.since) && another_is_fit(g), now);
    if (!g.is_active() || !c.has_stepped_aside) c.killed = {};
    c.stall = now >= c.failing.after(lasting()) ? how : std::string();
    c.needs_power_off = false;

    // Where a disk only returns errors and the group has nowhere to go, a restart is its one
    // chance.
    const bool holds = c.is_doubted() && g.is_active() && !known_.departure.is_asked() &&
                       (c.finding.ailment != Ailment::kFails || c.has_spare.since);
    if (std::exchange(c.holds_restarts, holds) != holds)
        outbox_.after_publish(HoldRestarts{g.settings.name, holds});
}

void Sickness::decide(MonoTime now) {
    for (const auto& [name, g] : known_.groups)
        observe(g, now);
    for (const auto& [name, g] : known_.groups)
        if (g.sickness.is_sick() && !known_.s.dropped.h3_aside) act(g, now);
}

void Sickness::act(const Group& g, MonoTime now) {
    Case& c = cases_[g];
    const Proof proof =
        cannot_store() && !known_.s.dropped.d25_proof ? g.copies.proof : Proof::kAtHand;
    // This costs a node that runs nothing no more than a moment's absence, so it need not wait.
    if (g.copies.owes_promise && proof == Proof::kVote && c.has_spare.since &&
        !known_.holds_anything())
        return fall_silent(now);
    // Hosts on the same storage do not recover in the same instant.
    if (now < c.failing.after(known_.s.config.sick_timeout) || now < c.has_spare.after(lasting()))
        return;

    if (proof == Proof::kNone)
        c.stall += ", and without a witness or fencing the other copy may not go on alone";
    else if (holds_disk(g) || proof == Proof::kFencing || now >= c.killed.after(lasting()) ||
             (proof == Proof::kVote && !step_aside_from_all(now)))
        ask_for_power_off(g);
    else
        step_aside(g, now);
}

void Sickness::step_aside(const Group& g, MonoTime now) {
    Case& c = cases_[g];
    c.has_stepped_aside = true;
    if (!g.is_active() || c.killed.since) return;
    c.killed.since = now;
    outbox_.say_group(Level::kError, "stepping-aside", g,
                      fmt::format("leaving {} to another node, and killing what does not stop: {}",
                                  g.settings.shown(), c.finding.text));
    stopping_.kill(g, "this host fails its self-test");
}

// ---- H5

void Sickness::ask_for_power_off(const Group& g) {
    const auto has_to_stay = [this](const auto& each) {
        const Group& other = each.second;
        return other.is_active() && (other.maintenance.on || !another_is_fit(other));
    };
    cases_[g].needs_power_off =
        !known_.s.dropped.h5_off && std::ranges::none_of(known_.groups, has_to_stay);
}

// The other copy could not go on after a reset if it needed this node's promise.
bool Sickness::wants_reset() const {
    return std::ranges::any_of(known_.groups, [](const auto& g) {
        return g.second.sickness.needs_power_off && g.second.copies.proof != Proof::kNone;
    });
}

// ---- D25

// A silent node loses all its groups, so it first has to be sure that none of them runs.
bool Sickness::step_aside_from_all(MonoTime now) {
    for (const auto& [name, g] : known_.groups)
        if (g.is_active() && (g.maintenance.on || holds_disk(g) || g.copies.proof == Proof::kNone ||
                              now < cases_[g].has_spare.after({})))
            return false;
    for (const auto& [name, g] : known_.groups)
        step_aside(g, now);
    return true;
}

void Sickness::fall_silent(MonoTime now) {
    if (now < next_silence_ || known_.s.dropped.d25_silence || !step_aside_from_all(now)) return;
    const Duration length = 2 * known_.long_deadtime(now) + kTimeToVote;
    silent_until_ = now + length;
    next_silence_ = now + 2 * length;
    outbox_.say(Level::kWarn, "falling-silent",
                fmt::format("this node cannot store its promise to stay a replica. It sends no "
                            "heartbeats for {}, so that the witness votes for its peer",
                            rounded(length)));
}

void Sickness::add_to(TestPlan& plan) const {
    for (const auto& [name, g] : known_.groups) {
        plan.volumes.insert(g.copies.tested_volumes.begin(), g.copies.tested_volumes.end());
        plan.doubted.insert(g.copies.doubted_volumes.begin(), g.copies.doubted_volumes.end());
        for (const config::SharedDisk& disk : g.settings.disks)
            if (tests(g, disk)) plan.devices.insert(disk.path);
        plan.must_write = plan.must_write || g.copies.owes_promise || !g.sickness.stall.empty();
        const Ailment ailment = g.sickness.finding.ailment;
        if (g.is_active() && (ailment == Ailment::kLate || ailment == Ailment::kHangs))
            plan.suspects.insert(name);
    }
}

MonoTime Sickness::next_deadline(MonoTime from) const {
    Soonest next(from);
    next.at(next_silence_);
    for (const auto& [name, g] : known_.groups) {
        const Case& c = cases_[g];
        for (const Spell* spell : {&c.mended, &c.failing, &c.has_spare, &c.killed})
            if (spell->since) next.at(spell->after(lasting()));
        next.at(c.failing.after(known_.s.config.sick_timeout));
        next.at(c.unread.after(kFirstRead));
    }
    return next.get();
}

}  // namespace hb::resource
