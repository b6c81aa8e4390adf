#include "daemons/agents/hb-agent/containers_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace hb::agent {
namespace {

// A container that ends again and again at once must not keep the host busy.
constexpr Duration kBetweenContainerStarts = 5s;
constexpr unsigned kShortRunsWithoutPause = 5;
constexpr Duration kLongestUnlistedJob = 10min;
constexpr Duration kLongestDeployment = 10min;  // `compose up` without -d never ends
constexpr int kPatienceForBackup = 15;          // times the usual

bool has_lasted(MonoTime since, Duration time, MonoTime now) {
    return since <= now - time;
}

bool policy_restarts(const NotedContainer& noted, int exit_code) {
    std::string_view limit = noted.policy;
    const std::string_view name = take_until(limit, ':');
    if (name != "on-failure") return name == "always" || name == "unless-stopped";
    const unsigned most = whole_number<unsigned>(limit).value_or(0);
    return exit_code != 0 && (most == 0 || noted.retries < most);
}

class CarePlanner {
  public:
    CarePlanner(const ContainerNote& note, const Containers& all, CareRules rules, MonoTime now)
        : note_(note), all_(all), rules_(std::move(rules)), now_(now) {}

    void observe(NotedContainer& noted) const {
        const EngineContainer* const container = find(noted);
        if (container != nullptr && container->is_alive()) {
            noted.alive_since = std::min(noted.alive_since, now_);
            noted.down_since = kForever;
            if (has_lasted(noted.alive_since, steady(), now_)) noted.crashing_since = kForever;
            return;
        }
        noted.down_since = std::min(noted.down_since, now_);
        if (container != nullptr && noted.ending == RunEnding::kUnknown &&
            container->ending != RunEnding::kUnknown)
            take_ending(noted, *container);
        if (container == nullptr) noted.crashing_since = kForever;
        if (!rules_.may_repair) {
            noted.down_since = now_;
            noted.is_overdue = true;
        }
        // A script gets some time between two of its commands.
        if (rules_.is_deploying && noted.tried_at < noted.down_since)
            noted.down_since = std::max(noted.down_since, now_ - steady());
    }

    void decide(NotedContainer& noted, CarePlan& plan) const {
        if (noted.is_done) return;
        const EngineContainer* const container = find(noted);
        noted.is_left_failed = container != nullptr && may_be_failed_job(noted, *container);
        if (noted.is_left_failed) {
            plan.ailing = fmt::format("{}. If it is meant to, add jobs={}",
                                      what_is_wrong(noted, container), noted.service);
            return;
        }
        if (may_be_in_backup(noted) && !rules_.is_deploying &&
            has_lasted(noted.down_since, rules_.patience / 2, now_))
            plan.ailing = what_is_wrong(noted, container);
        if (is_missed_by_clients(noted, container)) plan.ailing = what_is_wrong(noted, container);
        // The services that need a stopped database are stopped too, or crash.
        const bool waits_for_admin =
            rules_.is_deploying ||
            std::ranges::any_of(note_.containers, [this](const NotedContainer& each) {
                return may_be_in_backup(each);
            });
        if (waits_for_admin && !rules_.is_deploying) noted.crashing_since = kForever;
        if (noted.is_wanted && !waits_for_admin) judge(noted, container, plan);
        if (noted.down_since == kForever) return;
        const bool has_ended = container != nullptr && container->has_ended() &&
                               noted.ending != RunEnding::kUnknown &&
                               noted.ending != RunEnding::kStopped;
        const bool has_paused = has_lasted(noted.tried_at, kBetweenContainerStarts, now_);
        if (has_ended && follows_policy(noted, *container)) {
            if (!has_paused && noted.short_runs > kShortRunsWithoutPause) return;
            noted.retries++;
            noted.short_runs++;
            noted.tried_at = now_;
            plan.start.insert(noted.id);
            return;
        }
        if (!noted.is_wanted || waits_for_admin) return;
        if (!rules_.may_repair) {
            plan.failure = what_is_wrong(noted, container);
            return;
        }
        if (!has_paused || (!has_ended && !noted.is_overdue &&
                            !has_lasted(noted.down_since, rules_.patience / 2, now_)))
            return;
        // However long it has waited for the admin, its start gets some time.
        if (noted.tried_at < noted.down_since)
            noted.down_since = std::max(noted.down_since, now_ - rules_.patience / 2);
        noted.tried_at = now_;
        const bool has_failed = has_ended && noted.ending != RunEnding::kUnlogged;
        if (has_failed) plan.repaired = what_is_wrong(noted, container);
        // Compose would also remove the replicas that an admin has added.
        if (has_failed || std::ranges::count(all_, noted.service, &EngineContainer::service) > 1)
            plan.start.insert(noted.id);
        else
            plan.bring_up.insert(noted.service);
    }

  private:
    // A run of this length was no crash on the way up.
    [[nodiscard]] Duration steady() const { return rules_.patience / 4; }

    [[nodiscard]] const EngineContainer* find(const NotedContainer& noted) const {
        const auto found = std::ranges::find(all_, noted.id, &EngineContainer::id);
        return found == all_.end() ? nullptr : &*found;
    }

    // The suite leaves a container to the admin for a while, but all is not well meanwhile.
    [[nodiscard]] bool is_missed_by_clients(const NotedContainer& noted,
                                            const EngineContainer* container) const {
        if (container != nullptr && noted.ending != RunEnding::kStopped) return false;
        const bool has_served = (container != nullptr && container->publishes_ports) ||
                                std::ranges::none_of(all_, &EngineContainer::is_alive);
        return has_served && noted.is_wanted && !rules_.is_deploying &&
               has_lasted(noted.down_since, steady() / 3, now_);
    }

    // A start in the middle of a cold backup or a restore would damage the copy or the data.
    [[nodiscard]] bool may_be_in_backup(const NotedContainer& noted) const {
        const EngineContainer* const container = find(noted);
        return !noted.is_overdue && noted.is_wanted && !noted.is_done &&
               noted.ending == RunEnding::kStopped && noted.tried_at < noted.down_since &&
               container != nullptr && container->has_data && !container->publishes_ports &&
               all_.size() > 1 &&
               !has_lasted(noted.down_since, kPatienceForBackup * rules_.patience, now_);
    }

    // Many stacks work with a helper that fails at each start, such as one whose bucket exists.
    [[nodiscard]] bool may_be_failed_job(const NotedContainer& noted,
                                         const EngineContainer& container) const {
        return noted.is_wanted && !noted.is_needed && noted.ending == RunEnding::kByItself &&
               noted.tried_at == kNever && !policy_restarts(noted, container.exit_code) &&
               !container.publishes_ports && container.lasted < steady() / 3 &&
               std::ranges::any_of(
                   all_,
                   [](const EngineContainer& other) {
                       return other.publishes_ports || other.is_alive();
                   });
    }

    void take_ending(NotedContainer& noted, const EngineContainer& container) const {
        noted.ending = container.ending;
        // The log is short, so it says nothing of a run that may have ended long ago.
        if (noted.ending == RunEnding::kUnlogged && noted.alive_since == kForever)
            noted.ending = noted.is_wanted ? RunEnding::kByItself : RunEnding::kStopped;
        noted.is_done = !policy_restarts(noted, container.exit_code) && is_job(noted, container);
        const bool is_bad = container.exit_code != 0 || container.publishes_ports ||
                            (all_.size() == 1 && container.lasted <= 1s);
        const bool has_crashed =
            is_bad && container.lasted < steady() &&
            (noted.ending == RunEnding::kByItself || noted.ending == RunEnding::kKilled);
        noted.crashing_since = has_crashed ? std::min(noted.crashing_since, now_) : kForever;
        if (container.lasted >= kBetweenContainerStarts) noted.short_runs = 0;
    }

    [[nodiscard]] bool is_job(const NotedContainer& noted, const EngineContainer& container) const {
        const std::string awaited = "," + container.service + ":service_completed_successfully";
        const auto awaits = [&](const EngineContainer& other) {
            return ("," + other.depends_on).contains(awaited);
        };
        const bool is_listed = rules_.jobs.contains(container.service);
        if (container.exit_code != 0) return is_listed && noted.ending == RunEnding::kByItself;
        if (is_listed || std::ranges::any_of(all_, awaits)) return true;
        return noted.ending == RunEnding::kByItself && note_.containers.size() > 1 &&
               !container.publishes_ports &&
               (container.lasted < kLongestUnlistedJob || noted.policy.starts_with("on-failure"));
    }

    [[nodiscard]] bool follows_policy(const NotedContainer& noted,
                                      const EngineContainer& container) const {
        // Nothing tells the policy of a single container if version 0.3.0 has turned it off.
        const bool is_lone_worker = container.project.empty() && container.exit_code == 0;
        if (!policy_restarts(noted, container.exit_code) && !is_lone_worker) return false;
        if (noted.ending != RunEnding::kByItself) return rules_.may_repair && !rules_.is_deploying;
        // `compose stop` leaves no trace on a container that is between two runs. In maintenance,
        // the admin may go on to start the stack on another node.
        return rules_.may_repair || std::ranges::any_of(all_, &EngineContainer::is_alive) ||
               !std::ranges::contains(note_.containers, RunEnding::kStopped,
                                      &NotedContainer::ending);
    }

    void judge(const NotedContainer& noted, const EngineContainer* container,
               CarePlan& plan) const {
        const bool is_down = noted.down_since != kForever;
        if (has_lasted(noted.down_since, steady(), now_) && noted.tried_at >= noted.down_since) {
            plan.ailing = what_is_wrong(noted, container);
            if (has_lasted(noted.down_since, rules_.patience, now_))
                plan.failure = plan.ailing + ", and cannot be started";
        } else if (has_lasted(noted.crashing_since, steady(), is_down ? now_ : noted.alive_since)) {
            plan.ailing = fmt::format("the container of {} keeps crashing", noted.service);
            if (is_down && has_lasted(noted.crashing_since, rules_.patience, now_))
                plan.failure = plan.ailing;
        }
    }

    static std::string what_is_wrong(const NotedContainer& noted,
                                     const EngineContainer* container) {
        if (container == nullptr) return fmt::format("the container of {} is gone", noted.service);
        if (!container->has_ended())
            return fmt::format("the container {} is in the state '{}'", container->name,
                               container->state);
        if (noted.ending == RunEnding::kStopped)
            return fmt::format("the container {} has been stopped", container->name);
        return fmt::format("the container {} has exited with the code {}", container->name,
                           container->exit_code);
    }

    const ContainerNote& note_;
    const Containers& all_;
    CareRules rules_;
    MonoTime now_;
};

}  // namespace

void note_containers(ContainerNote& note, const Containers& all) {
    for (const EngineContainer& container : all) {
        auto noted = std::ranges::find(note.containers, container.id, &NotedContainer::id);
        if (noted == note.containers.end()) {
            noted = note.containers.insert(
                noted, {.id = container.id, .is_wanted = !container.is_one_off});
            note.knows_services = note.knows_services && container.is_one_off;
        }
        noted->service = container.service;
        noted->project = container.project;
        if (!container.restart_policy.empty() && !container.is_one_off)
            noted->policy = container.restart_policy;
        if (std::exchange(noted->started_at, container.started_at) == container.started_at)
            continue;
        noted->alive_since = noted->down_since = kForever;
        noted->ending = RunEnding::kUnknown;
        noted->is_done = noted->is_overdue = false;
    }
    std::erase_if(note.containers, [&](const NotedContainer& noted) {
        const bool is_gone = !std::ranges::contains(all, noted.id, &EngineContainer::id);
        const bool is_missed = noted.is_wanted && !noted.is_done && !noted.is_left_failed;
        // The admin may have taken its service out of the stack.
        if (is_missed && (is_gone || noted.ending == RunEnding::kStopped))
            note.knows_services = false;
        const auto replaces = [&](const EngineContainer& other) {
            return other.service == noted.service && !other.is_one_off;
        };
        return is_gone && (!is_missed || std::ranges::any_of(all, replaces));
    });
}

void note_services(ContainerNote& note, const Containers& all, const StackServices& services) {
    note.knows_services = true;
    for (NotedContainer& noted : note.containers) {
        const auto container = std::ranges::find(all, noted.id, &EngineContainer::id);
        const auto service = services.find(noted.service);
        noted.is_wanted =
            service != services.end() && (container == all.end() || !container->is_one_off);
        noted.is_needed = noted.is_wanted && service->second.is_needed;
        if (noted.is_wanted && noted.policy.empty()) noted.policy = service->second.restart_policy;
    }
}

bool lacks_ending(const ContainerNote& note, const EngineContainer& container) {
    const auto noted = std::ranges::find(note.containers, container.id, &NotedContainer::id);
    return container.has_ended() && !container.is_one_off && noted != note.containers.end() &&
           !noted->is_done && noted->ending == RunEnding::kUnknown;
}

CarePlan plan_care(ContainerNote& note, const Containers& all, const CareRules& rules,
                   MonoTime now) {
    note.deploying_since = rules.is_deploying ? std::min(note.deploying_since, now) : kForever;
    CareRules present = rules;
    if (has_lasted(note.deploying_since, kLongestDeployment, now)) present.is_deploying = false;
    const CarePlanner planner(note, all, present, now);
    CarePlan plan;
    for (NotedContainer& noted : note.containers)
        planner.observe(noted);
    for (NotedContainer& noted : note.containers)
        planner.decide(noted, plan);
    if (!present.is_deploying && std::ranges::all_of(note.containers, &NotedContainer::is_done))
        plan.failure = "no container runs";
    return plan;
}

bool has_failed_unseen(ContainerNote& note, const std::set<std::string>& alive,
                       const CareRules& rules, MonoTime now) {
    bool has_failed = false;
    for (NotedContainer& noted : note.containers) {
        if (!noted.is_wanted || noted.is_done || noted.is_left_failed) continue;
        if (alive.contains(noted.id)) {
            noted.down_since = kForever;
            continue;
        }
        noted.down_since = rules.may_repair ? std::min(noted.down_since, now) : now;
        if (!rules.may_repair || has_lasted(noted.down_since, rules.patience, now))
            has_failed = true;
    }
    return has_failed;
}

std::string policy_to_give_back(const std::string& former, const StoredRun& run) {
    if (run.goes_on) return former;
    // Under this policy, Docker also revives a container that has failed because it was stopped.
    if (former.starts_with("on-failure")) return run.has_begun && run.has_failed ? "" : former;
    return former.empty() || (run.has_begun && !run.was_stopped) ? "" : "unless-stopped";
}

}  // namespace hb::agent
