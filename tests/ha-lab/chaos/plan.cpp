#include "tests/ha-lab/chaos/plan.hpp"

#include <algorithm>
#include <ranges>

#include "tests/ha-lab/lab/prng.hpp"

namespace hb::chaos {
namespace {

// No step begins later in its round.
constexpr Time kLastBeginning = 13s;

// Any fault that may move a group excuses every stop after it, and any second fault excuses a late
// takeover. So some rounds have only steps that move nothing, and some have a single fault.
enum class Style { kMixed, kGentle, kSingle };

// It has lots of its own, so that a plain round does not depend on the other themes.
Theme draw_theme(std::uint64_t seed) {
    const std::uint64_t lot = sim::Prng(~seed).below(100);
    if (lot >= 85) return Theme::kRescue;
    if (lot >= 70) return Theme::kStrain;
    if (lot >= 58) return Theme::kPlanned;
    return lot < 12 ? Theme::kCut : lot < 32 ? Theme::kRollback : Theme::kPlain;
}

class RoundPlanner {
  public:
    RoundPlanner(const Profile& profile, std::uint64_t seed, Theme theme)
        : profile_(profile), prng_(seed), theme_(theme == Theme::kAny ? draw_theme(seed) : theme) {
        const std::uint64_t lot = prng_.below(100);
        style_ = lot < 12 ? Style::kSingle : lot < 28 ? Style::kGentle : Style::kMixed;
        const bool suits_all = theme_ == Theme::kCut || theme_ == Theme::kPlanned;
        if (profile.has_disk() && theme == Theme::kAny && !suits_all)
            theme_ = prng_.chance(850) ? Theme::kFencing : Theme::kPlain;
        if (!suits_all && (theme_ == Theme::kFencing) != profile.has_disk()) theme_ = Theme::kPlain;
        if (theme_ == Theme::kRescue && profile.changes_nodes) theme_ = Theme::kPlain;
        if (theme_ == Theme::kStrain && (profile.changes_nodes || !profile.has_database))
            theme_ = Theme::kPlain;
        if (theme_ != Theme::kPlain) style_ = Style::kMixed;
        focus_ = any_node();
        desk_ = any_node();
        if (profile.changes_nodes && desk_ == kGuest) desk_ = 1;
    }

    // The command is refused if a node is away, so it comes first, and the faults fall into it.
    std::vector<Step> plan_with(Effects change) {
        const auto kind =
            std::ranges::find_if(kinds(), [=](const Kind& k) { return k.has(change); });
        std::vector<Step> steps = plan();
        const Time lead = between(1ms, kDeadtime);
        for (Step& step : steps)
            step.at += lead;
        steps.insert(steps.begin(), make_step(*kind, 0s));
        return steps;
    }

    // A drain is short, so random steps would rarely meet one.
    std::vector<Step> after_move(std::vector<Step> steps) {
        if (!profile_.has_drains || style_ != Style::kMixed || !prng_.chance(800)) return steps;
        const Time lead = between(1ms, kDrainTime);
        for (Step& step : steps)
            step.at += lead;
        Step move = make_step(*find_kind("move"), 0s);
        move.group = kDataGroup;
        move.aim = Aim::kOwner;
        steps.insert(steps.begin(), move);
        return steps;
    }

    // The step lasts long enough for the judges to demand a takeover or a report.
    std::vector<Step> plan_alone(const Kind& kind) {
        if (kind.has(kIsRescue)) {
            add_rescue(kind, 0);
            return steps_;
        }
        if (kind.has(kIsStrain)) {
            add_strain(kind, 0);
            return steps_;
        }
        Step step = make_step(kind, 0s);
        step.aim = kind.aim;
        if (kind.has(kIsTakenOver | kHarmsDisk | kHangsPath)) step.lasts = until_judged(kind);
        if (!kind.undo.empty()) step.lasts = draw_length(Length::kLong);
        if (kind.has(kTouchesDisk)) spare_guest(step);
        add_with_followers(step);
        return steps_;
    }

    std::vector<Step> plan() {
        if (style_ == Style::kSingle)
            return plan_alone(
                draw_kind(prng_.chance(600) || profile_.has_disk() ? kIsTakenOver : kHarmsDisk));
        if (theme_ == Theme::kRescue) {
            const Kind& kind = draw_kind(0, kIsRescue);
            add_rescue(kind, prng_.between(1, 3));
        }
        if (theme_ == Theme::kStrain) {
            // Other faults excuse most of what a strain does, so it is often alone.
            const Kind& kind = draw_kind(0, kIsStrain);
            add_strain(kind, prng_.chance(500) ? 0 : prng_.between(1, 3));
        }
        if (theme_ == Theme::kCut) add_cut_and_fault();
        if (theme_ == Theme::kRollback) add_rollback();
        if (theme_ == Theme::kFencing) add_fencing();
        if (theme_ == Theme::kPlanned) add_planned_work();
        if (theme_ == Theme::kPlain) add_at_random(prng_.between(3, 6));
        std::ranges::stable_sort(steps_, {}, &Step::at);
        return steps_;
    }

  private:
    [[nodiscard]] Time until_judged(const Kind& kind) const {
        return (kind.has(kHarmsDisk | kHangsPath) ? kSickTimeout : 0s) + takeover_limit(profile_) +
               500ms;
    }

    void add_at_random(std::int64_t count, Time at = 0s) {
        for (auto left = count; left > 0; --left) {
            const Step step = make_step(draw_kind(), at);
            add_with_followers(step);
            if (step.kind->has(kSlowsService) && prng_.chance(600)) add_loss_during(step);
            if (prng_.chance(400)) add_again(step);
            // Most steps fall into the one before; some come just after its repair.
            at = (prng_.chance(800) ? step.at : step.at + step.lasts) + draw_gap();
        }
    }

    // Only one node is ever withdrawn, because without both the outage would be real.
    void add_planned_work() {
        Time at = 0s;
        for (auto left = prng_.between(2, 5); left > 0; --left) {
            Step step = make_step(draw_kind(kIsPlanned), at);
            if (step.kind->has(kWithdrawsNode)) {
                step.node = focus_;
                step.other = focus_ % profile_.nodes + 1;
            }
            // A problem has to last for 10 s before hb-message tells it.
            if (step.kind->length != Length::kNone && prng_.chance(300)) step.lasts += 10s;
            add(step);
            at = (prng_.chance(400) ? at : at + step.lasts + kDrainTime) + draw_gap();
        }
    }

    // Every length is as likely as any other, because a gap between two rules may be anywhere.
    void add_cut_and_fault() {
        Step cut = make_step(draw_kind(kCutsHeartbeats), 0s);
        cut.lasts = between(kDeadtime / 10, 3 * kDeadtime);
        add(cut);
        // What a cut hits depends on its place between two heartbeats, so it often comes again.
        const Time flaps_until = prng_.chance(600) ? kLastBeginning : 0s;
        for (;;) {
            const Time next = cut.at + cut.lasts + between(kDeadtime / 2, kDeadtime);
            if (next > flaps_until) break;
            cut.at = next;
            add(cut);
        }
        focus_ = cut.other;
        const Kind& kind = draw_kind(prng_.chance(700) ? kIsTakenOver : kIsProblem);
        Step fault = make_step(kind, cut.at + cut.lasts + between(1ms, kDeadtime / 2));
        fault.lasts = draw_length(Length::kLong);
        steps_.push_back(fault);
    }

    void add_rescue(const Kind& kind, std::int64_t faults) {
        Step step = make_step(kind, 0s);
        step.aim = kind.aim;
        if (kind.has(kDeclaresLost)) return add_loss(step, faults);
        // A restore needs some commits to take back.
        if (kind.has(kRestoresBackup)) step.at = kDeadtime;
        steps_.push_back(step);
        add_at_random(faults, step.at + between(kDeadtime / 2, 3 * kDeadtime));
    }

    void add_strain(const Kind& kind, std::int64_t faults) {
        Step step = make_step(kind, 0s);
        step.aim = kind.aim;
        steps_.push_back(step);
        // The replica has time to replay what the strain has written.
        const Time soon = between(kDeadtime / 2, kDeadtime);
        if (kind.has(kNeedsBlackout))
            for (unsigned node = 1; node <= profile_.nodes; ++node)
                add_outage(node, soon, soon + between(100ms, kDeadtime));
        if (!kind.brings.empty()) {
            step.kind = find_kind(step.fill(kind.brings));
            step.at = kind.has(kOutgrowsVolume) ? between(100ms, 4 * kDeadtime) : soon;
            step.lasts = step.kind->length == Length::kNone ? 0s : step.lasts + kDeadtime;
            step.choice.clear();
            steps_.push_back(step);
        }
        add_at_random(faults, between(soon, kLastBeginning));
    }

    // As the manual asks, the host is off, and is switched on only when it can reach the others.
    void add_loss(Step order, std::int64_t faults) {
        const Time fails = between(100ms, kDeadtime);
        add_outage(order.node, fails, kNever);
        order.at = fails + between(2 * kDeadtime, 3 * kDeadtime);
        steps_.push_back(order);
        // The command has most to do if the witness cannot vote.
        if (faults > 0 && profile_.witness && prng_.chance(700)) {
            Step fault = make_step(draw_kind(kLosesWitness), fails - 50ms);
            fault.lasts = order.at + 2 * kDeadtime;
            add(fault);
        }
        focus_ = order.other;
        add_at_random(faults);
        Time repaired = order.at + 3 * kDeadtime;
        for (const Step& step : steps_ | std::views::drop(1))
            repaired = std::max(repaired, step.at + step.lasts);
        steps_.front().lasts = repaired + kDeadtime - fails;
    }

    // Behind a firewall both nodes live and reach the fence devices, so they race.
    Step make_firewall() {
        Step step = make_step(draw_kind(kCutsHeartbeats, 0, kHidesAddress | kFreezes), 0s);
        if (prng_.chance(700)) step.choice = kBothWays;
        return step;
    }

    // The peer has fenced the host by the time that it boots, and so leaves it alone.
    void add_boot_behind_firewall() {
        Step firewall = make_firewall();
        const Time boots = between(3 * kDeadtime, 5 * kDeadtime);
        firewall.choice = kBothWays;
        firewall.lasts = boots + (prng_.chance(500) ? kWaitForBoot : 0s) + 6 * kDeadtime;
        add(firewall);
        add_outage(firewall.node, 10ms, boots);
    }

    void add_cause_of_fencing() {
        const std::uint64_t lot = prng_.below(100);
        if (lot < 12) return add_boot_behind_firewall();
        const Effects subject = lot < 24   ? kHangsPath
                                : lot < 38 ? kHangsStop
                                : lot < 58 ? kFreezes | kAbandonsGroups | kLosesMemory
                                           : 0;
        // A witness hears both nodes through such a firewall, and then votes for neither.
        const bool races = lot >= (profile_.witness ? 95U : 75U);
        Step step = races ? make_firewall()
                          : make_step(draw_kind(subject == 0 ? kCutsHeartbeats : 0, subject), 0s);
        const Time whole = until_judged(*step.kind);
        step.lasts = prng_.chance(700) ? whole : between(kDeadtime, whole);
        if (!step.kind->has(kHangsStop) || prng_.chance(500)) return add_with_followers(step);
        // The node has to let go of its groups, and cannot.
        add(step);
        step.kind = &draw_kind(kCutsHeartbeats, 0, kFreezes);
        step.choice = make_step(*step.kind, 0s).choice;
        step.at = 100ms;
        add(step);
    }

    // What could give the proof fails first. The regular check has time to notice that, or has not.
    void add_fencing() {
        if (prng_.chance(500)) focus_ = kGroups.front().preferred;
        add_cause_of_fencing();
        const Step cause = steps_.front();
        if (prng_.chance(400)) add_at_random(prng_.between(1, 2), between(0s, kLastBeginning));
        if (!prng_.chance(profile_.has_devices ? 650 : 250)) return;
        const Kind& kind = profile_.has_devices ? draw_kind(0, kHarmsDevice)
                                                : draw_kind(kLosesWitness, 0, kMovesAny);
        const bool waits = kind.has(kAlwaysLies | kLosesWitness) && prng_.chance(600);
        const Time lead = waits ? kFenceCheck + 2 * kDeadtime : between(10ms, kDeadtime);
        for (Step& step : steps_)
            step.at += lead;
        Step fault = make_step(kind, 0s);
        fault.lasts = lead + cause.lasts;
        fault.node = cause.node;
        fault.other = cause.other;
        add(fault);
        std::swap(fault.node, fault.other);
        if (prng_.chance(650)) add(fault);
    }

    // The guest's disks are wiped when it leaves, and older files name other nodes.
    void spare_guest(Step& step) const {
        if (!profile_.changes_nodes) return;
        if (step.node == kGuest) step.node = desk_;
        step.other = kGuest - step.node;
        if (step.kind->restores != 0) step.choice = kLatestBackup;
    }

    // One in a round: a second one could erase all that the cluster knows of the first. It comes
    // late, so that the backup lacks commits whose position has been saved.
    void add_rollback() {
        const Kind& kind = draw_kind(0, kTouchesDisk);
        Step step = make_step(kind, between(kDeadtime, kLastBeginning));
        spare_guest(step);
        if (kind.has(kBootsTwice)) step.lasts *= 2;  // a new copy has time to get in sync
        Time leaves = kind.has(kBootsTwice) ? step.at + step.lasts : step.at;
        if (!kind.has(kEndsSuite)) {
            // The witness has something to forget only if it has voted.
            leaves = step.at / 2;
            step.at = leaves + draw_length(Length::kLong);
            add_outage(step.node, leaves, step.at + step.lasts);
        }
        steps_.push_back(step);
        add_outage_of_others(step.node, leaves, step.at + step.lasts);
        add_at_random(prng_.between(0, 2));
    }

    // A primary that runs corrects an old disk at once. So the others mostly go too: before the
    // node, with it, or just before it returns. They are back with it, or when it has acted alone.
    void add_outage_of_others(unsigned node, Time leaves, Time returns) {
        const std::uint64_t lot = prng_.below(100);
        if (lot < 20) return;
        const Time from = lot < 35   ? between(0s, leaves)
                          : lot < 70 ? leaves - between(1ms, 100ms)
                                     : returns - between(400ms, kDeadtime / 2);
        const Time later =
            prng_.chance(600) ? between(0s, kDeadtime) : draw_length(Length::kLong) + 2 * kDeadtime;
        for (unsigned other = 1; other <= profile_.nodes; ++other)
            if (other != node && (other != kGuest || prng_.chance(500)))
                add_outage(other, from, returns + later);
    }

    void add_outage(unsigned node, Time from, Time until) {
        Step outage = make_step(draw_kind(kLosesMemory), from);
        outage.lasts = until - from;
        outage.node = node;
        outage.other = node % profile_.nodes + 1;
        steps_.push_back(outage);
    }

    Time between(Time low, Time high) { return Time(prng_.between(low.count(), high.count())); }
    unsigned any_node() { return 1 + static_cast<unsigned>(prng_.below(profile_.nodes)); }

    [[nodiscard]] bool allows(const Kind& kind) const {
        if (kind.has(kChangesNodes | kOnlyFollows)) return false;
        // The node of a step with an aim is not known yet, so it occupies that thing on every node.
        if (!kind.occupies.empty() && std::ranges::any_of(steps_, [&](const Step& step) {
                return step.aim != Aim::kAnyNode && step.kind->occupies == kind.occupies;
            }))
            return false;
        // After a rollback it may be the last copy, and the admin looks before he discards that.
        if (kind.has(kDiscardsCopy) && theme_ == Theme::kRollback) return false;
        // The lab could not write a backup to such a disk.
        if (kind.has(kHarmsDisk) && theme_ == Theme::kRollback) return false;
        // An admin does not change other things in the middle of a rescue.
        if (kind.has(kDiscardsCopy | kChangesFiles) && theme_ == Theme::kRescue) return false;
        // The other themes draw a loss of power, which a shutdown must not stand in for.
        if (kind.has(kIsPlanned) && kind.has(kLosesMemory) && theme_ != Theme::kPlanned)
            return false;
        if (!kind.suits(profile_)) return false;
        return style_ != Style::kGentle ||
               (!kind.has(kMovesAny | kMovesGroup) && kind.brings.empty());
    }

    // Each kind draws as many lots as its weight, by its name, and the highest lot wins. So a new
    // row of the table changes only the rounds in which it wins, and most seeds keep their meaning.
    // The kinds around which a theme is built are drawn only as its `subject`.
    const Kind& draw_kind(Effects needed = 0, Effects subject = 0, Effects unwanted = 0) {
        const std::uint64_t salt = prng_.next();
        const Kind* winner = &kinds().front();
        std::uint64_t highest = 0;
        for (const Kind& kind : kinds()) {
            if (!allows(kind) || kind.has(unwanted) || (kind.effects & needed) != needed) continue;
            if (subject == 0 ? kind.has(kTouchesDisk | kIsRescue | kIsStrain | kHarmsDevice)
                             : !kind.has(subject))
                continue;
            std::uint64_t seed = salt;
            for (const char letter : kind.name)
                seed = seed * 131 + static_cast<unsigned char>(letter);
            sim::Prng lots(seed);
            for (unsigned n = 0; n < kind.weight; ++n) {
                const std::uint64_t lot = lots.next();
                if (lot < highest) continue;
                highest = lot;
                winner = &kind;
            }
        }
        return *winner;
    }

    // At almost the same instant, before the last fault is noticed, or while the cluster reacts.
    Time draw_gap() {
        const std::uint64_t lot = prng_.below(100);
        if (lot < 25) return between(1ms, 100ms);
        if (lot < 75) return between(100ms, kDeadtime);
        return between(kDeadtime, 2 * kDeadtime + profile_.handover);
    }

    Time draw_length(Length length) {
        const std::uint64_t lot = prng_.below(100);
        const Time until_taken_over = kDeadtime + longest_safe_stop(profile_) + 1s;
        if (length == Length::kNone) return 0s;
        if (length == Length::kMoment) return between(5ms, 400ms);
        if (length == Length::kSickness) return between(kSickTimeout / 2, 5 * kSickTimeout / 2);
        if (length == Length::kStrain) return kStrainTime;
        if (length == Length::kLong || lot < 60)
            return between(until_taken_over, until_taken_over + 3s);
        return lot < 80 ? between(50ms, kDeadtime) : between(kDeadtime, until_taken_over);
    }

    Step make_step(const Kind& kind, Time at) {
        Step step{.kind = &kind, .at = at, .lasts = draw_length(kind.length)};
        // Faults meet each other more often if most of them hit one node.
        step.node = prng_.chance(600) ? focus_ : any_node();
        // Edits on two nodes are a conflict, which the manual leaves to an admin.
        if (kind.has(kChangesFiles)) step.node = desk_;
        const auto further = static_cast<unsigned>(prng_.below(profile_.nodes - 1));
        step.other = (step.node + further) % profile_.nodes + 1;
        step.group = kind.group.empty() ? kGroups.at(prng_.index(kGroups.size())).name : kind.group;
        if (!kind.choices.empty()) step.choice = kind.choices[prng_.index(kind.choices.size())];
        return step;
    }

    bool add(const Step& step) {
        const std::string thing = step.fill(step.kind->occupies);
        const auto is_in_the_way = [&](const Step& s) {
            return !thing.empty() && s.fill(s.kind->occupies) == thing &&
                   s.at <= step.at + step.lasts && step.at <= s.at + s.lasts;
        };
        if (step.at > kLastBeginning || std::ranges::any_of(steps_, is_in_the_way)) return false;
        steps_.push_back(step);
        return true;
    }

    void add_with_followers(Step step) {
        while (add(step) && !step.kind->brings.empty()) {
            step.kind = find_kind(step.kind->brings);
            step.at += between(20ms, 300ms);
            step.lasts = draw_length(step.kind->length);
            step.choice.clear();
            // To ask for a group that is already here would start nothing.
            for (const Group& group : kGroups)
                if (group.preferred == step.other) step.group = group.name;
        }
    }

    // The middle of a start or a stop is the worst time to lose a node.
    void add_loss_during(const Step& slow) {
        const Kind& kind = draw_kind(kIsTakenOver);
        Step loss = make_step(kind, slow.at + between(300ms, kDeadtime));
        loss.node = slow.node;
        loss.other = slow.other;
        add(loss);
    }

    // The fault comes back while the cluster is still busy with its repair.
    void add_again(Step step) {
        step.at += step.lasts + between(50ms, 2 * kDeadtime);
        step.lasts = draw_length(step.kind->length);
        add_with_followers(step);
    }

    const Profile& profile_;
    sim::Prng prng_;
    Theme theme_;
    Style style_ = Style::kMixed;
    unsigned focus_ = 1;
    unsigned desk_ = 1;
    std::vector<Step> steps_;
};

}  // namespace

Plan make_plan(const Profile& profile, std::uint64_t seed, unsigned rounds, Theme theme) {
    std::uint64_t salt = std::uint64_t{profile.nodes} * 2 + (profile.witness ? 1 : 0);
    if (profile.has_database) salt += profile.changes_nodes || profile.is_routed ? 32U : 16U;
    if (profile.has_disk()) salt += profile.has_devices ? 8U : 48U;
    sim::Prng prng(profile.has_drains ? ~(seed * 64 + salt) : seed * 64 + salt);
    Plan plan{.profile = profile, .seed = seed, .auto_failback = prng.chance(400)};
    plan.profile.handover = prng.chance(500) ? kLongHandover : 0s;
    for (unsigned n = 0; n < rounds; ++n) {
        RoundPlanner round(plan.profile, prng.next(), theme);
        const Effects change = n % 2 == 0 ? kRemovesGuest : kAddsGuest;
        plan.rounds.push_back(profile.changes_nodes ? round.plan_with(change)
                                                    : round.after_move(round.plan()));
    }
    return plan;
}

Plan beginning_with(Plan plan, const std::vector<std::string>& names) {
    sim::Prng prng(~(plan.seed * 64 + plan.profile.name.size()));
    auto place = plan.rounds.begin();
    for (const std::string& name : names) {
        const Kind& kind = *find_kind(name);
        if (!kind.suits(plan.profile) || kind.has(kChangesNodes)) continue;
        RoundPlanner round(plan.profile, prng.next(), Theme::kRescue);
        place = plan.rounds.insert(place, round.plan_alone(kind)) + 1;
    }
    return plan;
}

Plan without(Plan plan, const std::vector<std::string>& names) {
    for (std::vector<Step>& round : plan.rounds)
        std::erase_if(round, [&](const Step& step) {
            return std::ranges::find(names, step.kind->name) != names.end();
        });
    return plan;
}

}  // namespace hb::chaos
