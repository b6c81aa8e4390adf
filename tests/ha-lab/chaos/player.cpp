#include "tests/ha-lab/chaos/player.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "tests/ha-lab/chaos/admin.hpp"
#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/stall_watch.hpp"

namespace hb::chaos {
namespace {

constexpr Time kTick = 25ms;
// The suite may wait a minute before it tries a failed start again.
constexpr Time kRecoveryLimit = 90s;
// A witness that was lost stays aside for longer each time. A round may begin without it.
constexpr Time kWaitForWitness = 12s;
// The suite has found a copy of a service by then.
constexpr Time kWaitForCopies = 10s;
constexpr unsigned kScenesOfRest = 3;

// A call of the monitor or a client holds descriptors for a moment, so the least figure counts.
void keep_least(std::vector<Sighting>& least, const Sighting& seen) {
    const auto known = std::ranges::find_if(
        least, [&](const Sighting& old) { return old.node == seen.node && old.pid == seen.pid; });
    if (known == least.end()) return least.push_back(seen);
    known->descriptors = std::min(known->descriptors, seen.descriptors);
    known->kilobytes = std::min(known->kilobytes, seen.kilobytes);
}

bool witness_counts(const Scene& scene) {
    return std::ranges::all_of(scene.looks, &Look::witness_counts);
}

// The scene is one of rest, so each group has one owner.
unsigned owner_in(const Scene& scene, std::string_view group) {
    return *scene.services.at(std::string(group)).begin();
}

bool all_are_home(const Scene& scene) {
    return std::ranges::all_of(kGroups, [&](const Group& group) {
        return owner_in(scene, group.name) == group.preferred;
    });
}

void take_aim(Step& step, const Scene& scene) {
    const unsigned owner = owner_in(scene, step.group);
    if (step.aim == Aim::kAnyNode || (step.aim == Aim::kOwner) == (step.node == owner)) return;
    step.other = std::exchange(step.node, step.aim == Aim::kOwner ? owner : step.other);
}

class Player {
  public:
    Player(const Plan& plan, const Programs& programs, History& history)
        : plan_(plan), history_(history), record_(history.record), stage_(plan, clock_, programs) {}

    void play(const Programs& programs) {
        try {
            record_.rounds.emplace_back();
            stage_.open(plan_, programs);
            finish_round();
            history_.is_played = history_.violations.empty() || !record_.runs.empty();
            if (stage_.traffic() != nullptr && history_.violations.empty())
                stage_.traffic()->bring_clients();
            for (const std::vector<Step>& steps : plan_.rounds)
                back_up(steps, kFirstBackup);
            for (std::vector<Step> steps : plan_.rounds) {
                if (!history_.violations.empty() || record_.second_mount) break;
                for (Step& step : steps)
                    take_aim(step, record_.rounds.back().last);
                play_round(steps);
                finish_round();
            }
        } catch (const std::exception& e) {
            history_.violations.push_back({clock_.now(), e.what(), "the lab failed"});
            history_.is_played = false;
        }
        if (!history_.violations.empty()) log_last_words();
        copy_log();
    }

  private:
    struct Cue {
        Time at{};
        const Step* step = nullptr;
        bool is_repair = false;
    };

    // Only what these steps will restore, since a database takes its time.
    void back_up(const std::vector<Step>& steps, std::string_view backup) {
        for (const Step& step : steps)
            if (step.kind->restores != 0 && step.choice == backup)
                stage_.back_up(step.node, step.kind->restores, step.choice);
    }

    void play_round(const std::vector<Step>& steps) {
        admin_.begin_round();
        const Time backed_up = clock_.now();
        back_up(steps, kLatestBackup);
        const Time began = clock_.now();
        const bool counts = witness_counts(record_.rounds.back().last);
        record_.rounds.push_back(
            {.span = {began, kNever}, .witness_counts = counts, .backed_up = backed_up});
        std::vector<Cue> cues;
        for (const Step& step : steps) {
            cues.push_back({began + step.at, &step, false});
            cues.push_back({began + step.at + step.lasts, &step, true});
        }
        std::ranges::stable_sort(cues, {}, &Cue::at);
        std::map<const Step*, std::size_t> places;
        for (const Cue& cue : cues) {
            wait_until(cue.at, true);
            if (record_.second_mount) return;
            const Step& step = *cue.step;
            if (cue.is_repair) {
                record_.acts[places.at(&step)].span.until = clock_.now();
                if (step.kind->repair != nullptr) step.kind->repair(stage_, step);
                admin_.end(step);
                continue;
            }
            places[&step] = record_.acts.size();
            begin(step);
        }
    }

    void begin(const Step& step) {
        record_.acts.push_back({step, {clock_.now(), kNever}});
        witness_was_lost_ |= step.kind->has(kLosesWitness);
        const bool meets_suite = stage_.is_in_service(step.node);
        if (step.kind->begin != nullptr) step.kind->begin(stage_, step);
        record_.acts.back().has_struck = !stage_.take_miss() && meets_suite;
        admin_.begin(step);
    }

    // At most one at a time, since the next scene may show that the other one is the owner's.
    void take_back_copy(const Scene& scene) {
        record_.runs = observer_.runs();
        const Circumstances so_far(record_, clock_.now());
        for (const Act* act : so_far.acts()) {
            Step step = act->step;
            const auto nodes = scene.services.find(step.group);
            if (!step.kind->has(kStartsCopy) || step.kind->taken_back_by.empty() ||
                nodes == scene.services.end() || nodes->second.size() < 2 ||
                !nodes->second.contains(step.node) || !copy_is_left_alone(record_, *act))
                continue;
            step.kind = find_kind(step.kind->taken_back_by);
            return begin(step);
        }
    }

    // N4: the others have rolled back, and this node has lost the record with its old files.
    static bool has_missed_rollback(const Circumstances& so_far, const Step& step,
                                    const Scene& scene) {
        const auto is_through = [](const Look& look) {
            return look.answered && !look.problems.contains("change-open");
        };
        if (step.kind->restores != kState || !so_far.has(kChangesNodes)) return false;
        const Look& restored = scene.looks.at(step.node - 1);
        const Look& intact = scene.looks.at(step.other - 1);
        return is_through(restored) && is_through(intact) &&
               restored.configured != intact.configured;
    }

    // For some seconds the status takes different files for a step of a change, and no problem.
    bool has_restored_files() {
        const Circumstances so_far(record_, clock_.now());
        return std::ranges::any_of(so_far.acts(), [&](const Act* act) {
            return act->step.kind->has(kRevertsFiles) &&
                   !observer_.files_agree(act->step.node, act->step.other);
        });
    }

    // The suite takes restored files for an edit, and overwrites no edit.
    void take_back_files(const Scene& scene) {
        const Circumstances so_far(record_, clock_.now());
        for (const Act* act : so_far.acts()) {
            Step step = act->step;
            if (!step.kind->has(kRevertsFiles) && !has_missed_rollback(so_far, step, scene))
                continue;
            if (observer_.files_agree(step.node, step.other)) continue;
            step.kind = find_kind(step.kind->taken_back_by);
            return begin(step);
        }
    }

    // A round with data is not at rest before its writes have been counted.
    bool audit(Round& round) {
        if (stage_.storage() != nullptr) {
            round.writes = stage_.storage()->audit();
            round.last.writes_wait = !round.writes;
            return round.writes.has_value();
        }
        if (stage_.database() == nullptr) return true;
        round.audit = stage_.database()->audit(round.last.looks.front());
        round.last.writes_wait = !round.audit;
        return round.audit.has_value();
    }

    // The suite of a removed host looks after nothing that other programs have started there.
    void dismiss_outsider(const Scene& scene) {
        if (scene.looks.size() < plan_.profile.nodes && scene.unfinished.empty())
            stage_.dismiss_guest();
    }

    void wait_until(Time then, bool looks) {
        for (;;) {
            admin_.watch();
            for (const Death& death : stage_.supervise())
                record_.deaths.push_back(death);
            const Time now = clock_.now();
            if (stage_.storage() != nullptr)
                record_.second_mount = stage_.storage()->second_mount();
            if (now >= then || record_.second_mount) return;
            // A look takes time, and must not delay a step that is due.
            if (looks && now >= next_look_ && then - now > 4 * kTick) {
                next_look_ = now + between_looks_;
                const unsigned node = turns_++ % plan_.profile.nodes + 1;
                record_.looks.push_back(observer_.look(node));
                note_processes(node);
                continue;
            }
            std::this_thread::sleep_for(std::min(kTick, then - now));
        }
    }

    std::vector<Sighting> note_processes(unsigned node) {
        std::vector<Sighting> seen = observer_.processes(node);
        record_.sightings.insert(record_.sightings.end(), seen.begin(), seen.end());
        return seen;
    }

    // Waits until the cluster has been at rest for some scenes, or has had its time.
    void wait_for_rest(Round& round) {
        const Time repaired = clock_.now();
        // A change that is taken back has several phases to wait out, and is then made again.
        const Time limit = kRecoveryLimit * (plan_.profile.changes_nodes ? 2 : 1);
        Time files_due = kWaitForCopies;
        for (unsigned calm = 0;;) {
            wait_until(clock_.now() + between_looks_, false);
            if (record_.second_mount) return;
            stage_.switch_on();
            Scene& scene = round.last = observer_.scene();
            scene.unfinished = admin_.unfinished();
            scene.witness_is_due =
                plan_.profile.witness && !witness_was_lost_ && stalls_.stalls().empty();
            record_.looks.insert(record_.looks.end(), scene.looks.begin(), scene.looks.end());
            const bool is_busy = stage_.awaits_outage() || has_restored_files();
            calm = what_is_amiss(scene).empty() && !is_busy ? calm + 1 : 0;
            for (unsigned node = 1; node <= plan_.profile.nodes; ++node)
                for (const Sighting& seen : note_processes(node))
                    keep_least(round.at_rest, seen);
            const Time waited = clock_.now() - repaired - stalls_.stalled_since(repaired);
            const bool awaits_witness =
                plan_.profile.witness && !witness_counts(scene) && waited < kWaitForWitness;
            // A failback that is still due would fall into the next round.
            const bool awaits_failback = calm > 0 && plan_.auto_failback && !all_are_home(scene) &&
                                         calm * between_looks_ <= kFailbackDelay + 1s;
            if (calm >= kScenesOfRest && !awaits_witness && !awaits_failback) {
                if (audit(round)) return;
                calm = 0;
            }
            if (calm > 0) continue;
            round.at_rest.clear();
            if (waited > limit || !record_.deaths.empty()) return;
            admin_.tidy_up(scene);
            if (waited > kWaitForCopies) dismiss_outsider(scene);
            if (waited > kWaitForCopies) take_back_copy(scene);
            if (waited < files_due) continue;
            files_due = waited + 3 * kWaitForCopies;
            take_back_files(scene);
        }
    }

    void finish_round() {
        wait_for_rest(record_.rounds.back());
        if (!record_.second_mount) dismiss_outsider(record_.rounds.back().last);
        record_.rounds.back().span.until = clock_.now();
        record_.runs = observer_.runs();
        record_.commands = admin_.commands();
        record_.stalls = stalls_.stalls();
        record_.erasures = stage_.erasures();
        record_.outages = stage_.outages();
        record_.lies = stage_.lies();
        record_.alarms = stage_.alarms();
        if (const Database* const database = stage_.database()) {
            record_.commits = database->commits();
            record_.works = database->works();
            record_.drops = database->drops();
        }
        if (const Traffic* const traffic = stage_.traffic()) {
            record_.drains = traffic->drains();
            record_.choruses = traffic->choruses();
            record_.breakages = traffic->breakages();
        }
        history_.violations = judge(record_);
    }

    void log_last_words() {
        const std::string commands =
            fmt::format("{0} status; {0} data; tail -n 40 {1}/postgresql.log", kHactl,
                        lab::ReplicatedPostgresql::kDriverFiles);
        for (unsigned n = 1; n <= plan_.profile.nodes; ++n) {
            lab::Node& node = stage_.node(n);
            if (stage_.is_awake(n))
                stage_.lab().log().write(node.name(),
                                         node.run({"sh", "-c", commands}, kPatience).out);
        }
    }

    // The log gets the times of the story.
    void copy_log() {
        for (const lab::LogLine& line : stage_.lab().log().lines())
            history_.log +=
                fmt::format("{:9.3f}  {:<16} {}\n", lab::to_ms(clock_.of(line.at)) / 1000,
                            line.source, line.text);
    }

    const Plan& plan_;
    History& history_;
    Record& record_;
    Clock clock_;
    StallWatch stalls_{clock_};
    Stage stage_;
    Observer observer_{stage_, clock_};
    Admin admin_{stage_, observer_, clock_};
    const Time between_looks_ =
        plan_.profile.has_database || plan_.profile.has_disk() ? 1000ms : 500ms;
    Time next_look_{};
    unsigned turns_ = 0;
    bool witness_was_lost_ = false;
};

}  // namespace

History play(const Plan& plan, const Programs& programs) {
    History history;
    history.record.profile = plan.profile;
    history.record.auto_failback = plan.auto_failback;
    try {
        Player(plan, programs, history).play(programs);
    } catch (const std::exception& e) {
        history.violations.push_back({0s, e.what(), "the lab failed"});
        history.is_played = false;
    }
    return history;
}

}  // namespace hb::chaos
