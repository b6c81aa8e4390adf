// Container and Compose: the engine says what runs, and containers_core.hpp decides what to start.
// The agent notes its containers, so that it misses one that is removed, and can find their
// processes when the engine is down.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <ranges>
#include <thread>
#include <tuple>

#include "common/base/text.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/agents/hb-agent/container_data.hpp"
#include "daemons/agents/hb-agent/container_needs.hpp"
#include "daemons/agents/hb-agent/container_note.hpp"
#include "daemons/agents/hb-agent/deployed_settings.hpp"
#include "daemons/agents/hb-agent/docker_store.hpp"
#include "daemons/agents/hb-agent/engine.hpp"
#include "daemons/agents/hb-agent/json_text.hpp"

namespace hb::agent {
namespace {

constexpr Duration kEnginesGrace = 10s;  // between SIGTERM and SIGKILL
constexpr Duration kForAbandonedStart = 1s;

CareRules care_rules(const Call& call) {
    const std::vector<std::string> jobs = config::comma_list(call["jobs"]);
    return {.patience = std::chrono::seconds(whole_number<int>(call["patience"]).value_or(0)),
            .jobs = {jobs.begin(), jobs.end()},
            .may_repair = call.may_repair};
}

// ---- without the engine

// Both engines name the control group of a container after its id.
std::vector<pid_t> processes_of_container(const NotedContainer& container) {
    std::vector<pid_t> all;
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator("/proc", none))
        if (const auto pid = whole_number<pid_t>(entry.path().filename().string());
            pid && !container.id.empty() &&
            config::script_text(entry.path() / "cgroup").contains(container.id))
            all.push_back(*pid);
    return all;
}

Answer end_processes_of(const ContainerNote& note, const Call& call) {
    const MonoTime began = runtime::now();
    for (int signal = SIGTERM; runtime::now() < call.deadline; std::this_thread::sleep_for(100ms)) {
        bool is_any_left = false;
        for (const NotedContainer& container : note.containers)
            for (const pid_t pid : processes_of_container(container))
                is_any_left = ::kill(pid, signal) == 0 || is_any_left;
        if (!is_any_left) return {};
        signal = runtime::now() < began + kEnginesGrace ? 0 : SIGKILL;
    }
    return {Code::kGenericError, "the processes of the containers do not end"};
}

Answer judge_by_processes(ContainerNote& note, const Call& call, const std::string& why) {
    if (note.containers.empty()) return {Code::kNotInstalled, why};
    std::set<std::string> alive;
    for (const NotedContainer& container : note.containers)
        if (!processes_of_container(container).empty()) alive.insert(container.id);
    if (call.is_probe) return alive.empty() ? Answer{Code::kGenericError, why} : Answer{};
    const bool has_failed = has_failed_unseen(note, alive, care_rules(call), runtime::now());
    write_container_note(call, note);
    if (has_failed) return {Code::kGenericError, why};
    return call.may_repair ? Answer{Code::kNotInstalled, why} : Answer{};
}

// ---- with the engine

// After a power failure, the engine would start the containers at boot, wherever the group runs by
// then. So each look turns their policies off. The result has the policies that they had.
Result<Containers> take_containers(Engine& engine, const ContainerNote& note) {
    auto all = engine.containers(note);
    if (!all || !engine.can_change_policies()) return all;
    std::vector<std::string> ids;
    for (EngineContainer& container : *all) {
        if (container.restart_policy.empty()) {
            container.restart_policy = kept_restart_policy(container);
            continue;
        }
        keep_restart_policy(container);
        ids.push_back(container.id);
        say(fmt::format("taking the restart policy '{}' of {} over from the engine",
                        container.restart_policy, container.name));
    }
    if (ids.empty()) return all;
    ids.insert(ids.begin(), {"update", "--restart=no"});
    std::ranges::for_each(engine.ask(std::move(ids)).complaints, say);
    return all;
}

// Docker revives no container that has never run. Where the guard cannot be relied on, a new one
// therefore loses its policy before its first start. That costs another run of compose.
CommandResult bring_up(Engine& engine, const ContainerNote& note,
                       const std::vector<std::string>& options, const Meanwhile& meanwhile = {}) {
    const std::string pull = engine.pull_option();
    const auto up = [&](const char* how) {
        std::vector<std::string> words = {"up", how, "--no-build"};
        if (!pull.empty()) words.push_back(pull);
        words.append_range(options);
        return words;
    };
    if (engine.can_change_policies() && is_unguarded()) {
        std::ignore = engine.stack()->run(up("--no-start"));
        std::ignore = take_containers(engine, note);
    }
    return engine.stack()->run(up("-d"), meanwhile);
}

// These commands have no time limit of their own, which could leave a part of compose running.
void start_planned(Engine& engine, const CarePlan& plan, const Containers& all,
                   const ContainerNote& note) {
    const auto start = [&](const auto& is_meant) {
        std::vector<std::string> ids;
        // The engine lists the newest first, and compose makes a service after those that it needs.
        for (const EngineContainer& container : all | std::views::reverse) {
            if (!is_meant(container)) continue;
            say(fmt::format("starting the container {} again (its exit code was {})",
                            container.name, container.exit_code));
            ids.push_back(container.id);
        }
        engine.start_side_by_side(ids);
    };
    start([&](const EngineContainer& container) { return plan.start.contains(container.id); });
    if (plan.bring_up.empty()) return;
    if (Compose* const stack = engine.stack(); stack != nullptr && stack->services()) {
        std::vector<std::string> options = {"--no-recreate", "--no-deps"};
        options.append_range(plan.bring_up);
        std::ranges::for_each(bring_up(engine, note, options).complaints, say);
        return;
    }
    start([&](const EngineContainer& container) {
        return plan.bring_up.contains(container.service) && !container.is_one_off;
    });
}

CarePlan care_for(Engine& engine, Containers all, ContainerNote& note, const CareRules& rules,
                  const Call& call) {
    note_containers(note, all);
    for (EngineContainer& container : all)
        if (lacks_ending(note, container)) container.ending = engine.ending_of(container);
    // Compose is slow, and the next new container would keep its restart policy meanwhile.
    const bool is_in_haste = rules.is_deploying && note.deploying_since > runtime::now() - 1min;
    if (Compose* const stack = engine.stack();
        stack != nullptr && !note.knows_services && !is_in_haste)
        if (const auto& services = stack->services(); services && !services->empty())
            note_services(note, all, *services);
    CarePlan plan = plan_care(note, all, rules, runtime::now());
    if (!plan.start.empty() || !plan.bring_up.empty()) {
        ContainerNote during = note;
        during.is_starting = true;
        write_container_note(call, during);
        start_planned(engine, plan, all, note);
    }
    write_container_note(call, note);
    return plan;
}

Answer start_containers(const Call& call) {
    Engine engine(call);
    const auto before = engine.candidates();
    if (!before) return {Code::kNotInstalled, before.error().text};
    prepare_guard(engine, call, {}, true);
    const ContainerNote former = read_container_note(call);
    ContainerNote note{.is_starting = true};
    std::vector<std::string> options;
    // When a running group is repaired, a changed file must not replace its healthy containers.
    for (const EngineContainer& container : *before)
        if (container.is_alive() &&
            std::ranges::contains(former.containers, container.id, &NotedContainer::id))
            note.containers.push_back({.id = container.id});
    if (!note.containers.empty()) options.emplace_back("--no-recreate");
    write_container_note(call, note);

    const auto look = [&]() -> std::string {
        const auto all = take_containers(engine, note);
        if (!all) return all.error().text;
        note_containers(note, *all);
        // What the start has not touched waits for its turn, or belongs to another profile.
        for (NotedContainer& noted : note.containers)
            if (const auto old = std::ranges::find(*before, noted.id, &EngineContainer::id);
                old != before->end() && old->state == "exited" &&
                old->started_at == noted.started_at)
                noted.is_done = true;
        return care_for(engine, *all, note, care_rules(call), call).failure;
    };
    // Compose may wait long for a container, which may need its restart policy to come up.
    const CommandResult started =
        engine.stack() == nullptr ? engine.run({"start", call["name"]})
        : engine.can_change_policies()
            ? bring_up(engine, note, options, [&] { std::ignore = look(); })
            : bring_up(engine, note, options);
    note.is_starting = false;
    const std::string dead = look();
    if (!started.ok()) return started.answer();
    for (const std::string& line : started.complaints)
        if (line.contains("variable is not set")) say(line);
    if (dead.empty()) return {};
    std::ranges::for_each(started.complaints, say);  // podman-compose exits with 0 in any case
    return {Code::kGenericError, dead};
}

Answer stop_containers(const Call& call) {
    Engine engine(call);
    const auto is_active = [](const auto& all) {
        return all && std::ranges::any_of(*all, &EngineContainer::is_active);
    };
    const ContainerNote note = read_container_note(call);
    auto all = take_containers(engine, note);
    // A stack stops in the order of its dependencies.
    if (Compose* const stack = engine.stack();
        is_active(all) && stack != nullptr && !stack->place().first_file.empty()) {
        std::ignore = stack->run({"stop"});
        all = take_containers(engine, note);
    }
    if (all && note.is_starting) {
        std::this_thread::sleep_for(kForAbandonedStart);
        all = take_containers(engine, note);
    }
    if (is_active(all)) {
        std::vector<std::string> words = {"stop"};
        for (const EngineContainer& container : *all)
            words.push_back(container.id);
        std::ignore = engine.run(std::move(words));
        all = take_containers(engine, note);
    }
    if (is_active(all)) return {Code::kGenericError, "the engine does not stop the containers"};
    if (!all) {
        if (note.containers.empty()) return {Code::kNotInstalled, all.error().text};
        if (Answer ended = end_processes_of(note, call); ended.code != Code::kSuccess) return ended;
    }
    write_container_note(call, {});
    return {};
}

// Whether the cluster's status shows that no other node could take this resource's group.
bool has_no_spare() {
    const char* const name = std::getenv("OCF_RESKEY_CRM_meta_group");
    const auto status =
        nlohmann::json::parse(run_command({"hactl", "status", "--json"}).text(), nullptr, false);
    if (name == nullptr || !status.contains("groups")) return false;
    for (const nlohmann::json& group : status["groups"]) {
        if (json_text(group, "/name") != name) continue;
        const auto answers = group.value("takeover", nlohmann::json());
        return answers.is_object() &&
               std::all_of(answers.begin(), answers.end(),
                           [](const nlohmann::json& answer) { return answer == "no"; });
    }
    return false;
}

Answer monitor_containers(const Call& call) {
    Engine engine(call);
    ContainerNote note = read_container_note(call);
    const auto all = take_containers(engine, note);
    if (!all) {
        report_guard_failure();
        return judge_by_processes(note, call, all.error().text);
    }
    const bool is_any_active = std::ranges::any_of(*all, &EngineContainer::is_active);
    if (call.is_probe) prepare_guard(engine, call, *all, false);
    // A probe asks whether anything is here, or else whether it could be.
    if (call.is_probe && is_any_active) return {};
    if (call.is_probe) {
        const std::string missing = engine.what_is_missing(*all);
        if (!missing.empty()) return {Code::kNotInstalled, missing};
        note_needs_of_start(engine, call, *all);
        return {Code::kNotRunning, {}};
    }
    if (note.containers.empty() && !is_any_active) return {Code::kNotRunning, {}};
    CareRules rules = care_rules(call);
    rules.is_deploying = engine.stack() != nullptr && engine.stack()->is_at_work();
    note.is_starting = false;
    const CarePlan plan = care_for(engine, *all, note, rules, call);
    // Containers that are down do not wait for this.
    if (plan.start.empty() && plan.bring_up.empty()) {
        prepare_guard(engine, call, *all, true);
        if (!rules.is_deploying) compare_with_files(engine, *all, note, runtime::now());
        write_container_note(call, note);
        note_what_runs(engine, call, *all, note, unlike_its_files(*all, note));
    }
    // A failure would stop the healthy containers too, only to start them here again.
    if (const std::string& fault = plan.failure.empty() ? plan.repaired : plan.failure;
        !fault.empty() && call.may_repair && is_any_active && has_no_spare())
        return {Code::kDegraded, fault};
    if (!plan.failure.empty()) return {Code::kGenericError, plan.failure};
    if (!plan.repaired.empty()) return {Code::kRepaired, plan.repaired};
    return plan.ailing.empty() ? Answer{} : Answer{Code::kDegraded, plan.ailing};
}

Answer validate_containers(const Call& call) {
    Engine engine(call);
    const auto all = engine.containers();
    if (!all) return {Code::kNotInstalled, all.error().text};
    if (const std::string missing = engine.what_is_missing(*all); !missing.empty())
        return {Code::kNotInstalled, missing};
    std::set<std::string> policies;
    for (const EngineContainer& container : *all)
        policies.insert(container.restart_policy);
    if (Compose* const stack = engine.stack()) {
        if (stack->services()->empty())
            return {Code::kNotInstalled,
                    "compose lists no services, so their images cannot be checked. Compose 1 and "
                    "podman-compose need the package python3-yaml for that"};
        for (const auto& [name, service] : *stack->services())
            policies.insert(service.restart_policy);
    }
    for (const char* policy : {"always", "unless-stopped"})
        if (!engine.can_change_policies() && policies.contains(policy) &&
            run_command({"systemctl", "is-enabled", "podman-restart.service"}).ok())
            return {Code::kNotConfigured,
                    fmt::format("with the restart policy '{}', podman-restart.service can start a "
                                "second copy when the standby boots. Disable that unit",
                                policy)};
    Compose* const stack = engine.stack();
    if (stack == nullptr) return {};
    if (const std::string service = stack->service_that_always_pulls();
        !service.empty() && !engine.can_change_policies() && !stack->speaks_json())
        return {Code::kNotConfigured,
                fmt::format("podman-compose cannot be told to pull only what is missing, so a "
                            "failover may need the registry. Remove the pull_policy of {}",
                            service)};
    ContainerNote note;
    note_containers(note, *all);
    compare_with_files(engine, *all, note, runtime::now());
    if (const std::string name = unlike_its_files(*all, note); !name.empty())
        return {Code::kNotConfigured,
                fmt::format("a start would replace the running container {}, because it has other "
                            "settings than the stack's files give. If a variable of your shell has "
                            "set them, put it into {}/.env",
                            name, stack->place().home)};
    if (const std::string service = stack->service_that_always_pulls(); !service.empty())
        return {Code::kNotConfigured,
                fmt::format("a start pulls only the images that are missing, whatever the "
                            "pull_policy of {} says. Pull new images on all nodes yourself, and "
                            "remove that setting",
                            service)};
    return {};
}

}  // namespace

const Agent kContainerActions = {config::kContainerType,  start_containers,    stop_containers,
                                 monitor_containers,      validate_containers, list_container_data,
                                 list_container_processes};
const Agent kComposeActions = {config::kComposeType,    start_containers,    stop_containers,
                               monitor_containers,      validate_containers, list_container_data,
                               list_container_processes};

}  // namespace hb::agent
