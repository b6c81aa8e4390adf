// Container and Compose: the engine says what runs. The agent notes which containers it has
// started, so that it misses one that is removed, and can find their processes when the engine is
// down.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <thread>
#include <tuple>

#include "common/base/text.hpp"
#include "common/config/compose_files.hpp"
#include "common/config/script_facts.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/agents/engine.hpp"
#include "daemons/hb-resource/agents/marker.hpp"

namespace hb::agent {
namespace {

// An admin may be replacing a container with 'compose up'.
constexpr Duration kBeforeSecondQuestion = 2s;
constexpr Duration kEnginesGrace = 10s;  // between SIGTERM and SIGKILL

// ---- the note: the id of each container, and its service if it has to run

std::string note_path(const Call& call) {
    return marker_path(config::kContainerType, call);
}

Containers read_note(const Call& call) {
    const std::string text = runtime::read_state_file(note_path(call)).value_or("").value_or("");
    Containers noted;
    for (std::string_view line : split(text, '\n'))
        if (const std::string id(take_until(line, ' ')); !id.empty())
            noted.push_back({.id = id, .service = std::string(line), .is_extra = line.empty()});
    return noted;
}

void write_note(const Call& call, const Containers& wanted) {
    std::string text;
    for (const EngineContainer& container : wanted)
        text += fmt::format("{} {}\n", container.id, container.is_extra ? "" : container.service);
    if (make_marker_directory()) std::ignore = runtime::replace_state_file(note_path(call), text);
}

// ---- without the engine

// Both engines name the control group of a container after its id.
std::vector<pid_t> processes_of_container(const EngineContainer& container) {
    std::vector<pid_t> all;
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator("/proc", none))
        if (const auto pid = whole_number<pid_t>(entry.path().filename().string());
            pid && config::script_text(entry.path() / "cgroup").contains(container.id))
            all.push_back(*pid);
    return all;
}

Answer end_processes_of(const Containers& noted, const Call& call) {
    const MonoTime began = runtime::now();
    for (int signal = SIGTERM; runtime::now() < call.deadline; std::this_thread::sleep_for(100ms)) {
        bool is_any_left = false;
        for (const EngineContainer& container : noted)
            for (const pid_t pid : processes_of_container(container))
                is_any_left = ::kill(pid, signal) == 0 || is_any_left;
        if (!is_any_left) return {};
        signal = runtime::now() < began + kEnginesGrace ? 0 : SIGKILL;
    }
    return {Code::kGenericError, "the processes of the containers do not end"};
}

// ---- with the engine

bool is_job(const EngineContainer& container, const Containers& all, const Call& call) {
    const std::string awaited = "," + container.service + ":service_completed_successfully";
    return std::ranges::count(split(call["jobs"], ','), container.service) > 0 ||
           std::ranges::any_of(all, [&](const EngineContainer& other) {
               return ("," + other.depends_on).contains(awaited);
           });
}

// After a power failure, the engine would start them at boot, wherever the group runs by then.
void end_restart_policies(const Engine& engine, const Containers& all) {
    for (const EngineContainer& container : all)
        if (!container.restart_policy.empty() && engine.can_change_policies() &&
            engine.run({"update", "--restart=no", container.id}).ok())
            say(
                fmt::format("turned the restart policy '{}' of {} off, because the cluster decides "
                            "where it runs",
                            container.restart_policy, container.name));
}

// Returns what is wrong with the first of the wanted services that does not run, or the empty text.
std::string first_dead(const Containers& wanted, const Containers& all, const Call& call) {
    for (const EngineContainer& noted : wanted) {
        if (noted.is_extra) continue;
        // An admin may have replaced the container.
        auto found = std::ranges::find(all, noted.id, &EngineContainer::id);
        if (found == all.end())
            found = std::ranges::find_if(all, [&](const EngineContainer& other) {
                return other.service == noted.service && !other.is_extra;
            });
        if (found == all.end()) return fmt::format("the container of {} is gone", noted.service);
        const bool has_ended_well = found->state == "exited" && found->exit_code == 0;
        if (found->is_alive() || (has_ended_well && is_job(*found, all, call))) continue;
        if (found->state != "exited")
            return fmt::format("the container {} is in the state '{}'", found->name, found->state);
        return fmt::format("the container {} has exited with the code {}{}", found->name,
                           found->exit_code,
                           has_ended_well && call["name"].empty()
                               ? fmt::format(". If it is meant to, add jobs={}", found->service)
                               : "");
    }
    return {};
}

Answer start_containers(const Call& call) {
    const Engine engine(call);
    const auto before = engine.containers();
    if (!before) return {Code::kNotInstalled, before.error().text};
    const CommandResult started = engine.start();
    const auto all = engine.containers(*before);
    if (!all) return {Code::kGenericError, all.error().text};
    // What the start has not touched belongs to a former compose file, or to another profile.
    Containers wanted = *all;
    std::erase_if(wanted, [&](const EngineContainer& container) {
        const auto old = std::ranges::find(*before, container.id, &EngineContainer::id);
        return !container.is_active() && old != before->end() &&
               old->started_at == container.started_at && container.state == "exited";
    });
    write_note(call, wanted);
    end_restart_policies(engine, *all);
    if (!started.ok()) return started.answer();
    const std::string dead = wanted.empty() ? "no container runs" : first_dead(wanted, *all, call);
    if (dead.empty()) return {};
    std::ranges::for_each(started.complaints, say);  // podman-compose exits with 0 in any case
    return {Code::kGenericError, dead};
}

Answer stop_containers(const Call& call) {
    const Engine engine(call);
    const auto is_active = [](const auto& all) {
        return all && std::ranges::any_of(*all, &EngineContainer::is_active);
    };
    const Containers noted = read_note(call);
    auto all = engine.containers(noted);
    if (all) end_restart_policies(engine, *all);
    if (is_active(all) && !engine.compose_file().empty()) {
        engine.stop_in_order();
        all = engine.containers(noted);
    }
    if (is_active(all)) {
        std::vector<std::string> words = {"stop"};
        for (const EngineContainer& container : *all)
            words.push_back(container.id);
        std::ignore = engine.run(std::move(words));
        all = engine.containers(noted);
    }
    if (is_active(all)) return {Code::kGenericError, "the engine does not stop the containers"};
    if (!all) {
        if (noted.empty()) return {Code::kNotInstalled, all.error().text};
        if (Answer ended = end_processes_of(noted, call); ended.code != Code::kSuccess)
            return ended;
    }
    write_note(call, {});
    return {};
}

// An admin may add services and remove them, and may start those of a profile for a while. Compose
// is slow, so it is asked only after such a change.
Containers with_changes_of_admin(Containers noted, const Containers& all, const Engine& engine) {
    const std::size_t before = noted.size();
    const auto is_gone = [&](const EngineContainer& container) {
        return std::ranges::count(all, container.id, &EngineContainer::id) == 0;
    };
    for (const EngineContainer& container : all)
        if (container.is_alive() &&
            std::ranges::count(noted, container.id, &EngineContainer::id) == 0)
            noted.push_back(container);
    if (noted.size() == before && std::ranges::none_of(noted, is_gone)) return noted;
    const auto services = engine.services();
    for (std::size_t i = 0; services && i < noted.size(); i++) {
        const auto service =
            std::ranges::find(*services, noted[i].service, &config::ComposeService::name);
        if (service == services->end() || (service->has_profile && i >= before))
            noted[i].is_extra = true;
    }
    return noted;
}

Answer judge_by_processes(const Containers& noted, const Call& call, const std::string& why) {
    if (noted.empty()) return {Code::kNotInstalled, why};
    const auto is_alive = [](const auto& c) { return !processes_of_container(c).empty(); };
    const bool runs =
        call.is_probe
            ? std::ranges::any_of(noted, is_alive)
            : std::ranges::all_of(noted, [&](const auto& c) { return c.is_extra || is_alive(c); });
    return runs ? Answer{} : Answer{Code::kGenericError, why};
}

Answer judge_containers(const Engine& engine, const Call& call) {
    const Containers noted = read_note(call);
    const auto all = engine.containers(noted);
    if (!all) return judge_by_processes(noted, call, all.error().text);
    const bool is_any_active = std::ranges::any_of(*all, &EngineContainer::is_active);
    // A probe asks whether anything is here, or else whether it could be.
    if (call.is_probe && is_any_active) return {};
    if (call.is_probe) {
        const std::string missing = engine.what_is_missing();
        return {missing.empty() ? Code::kNotRunning : Code::kNotInstalled, missing};
    }
    Containers wanted = with_changes_of_admin(noted, *all, engine);
    if (const std::string dead = first_dead(wanted, *all, call); !dead.empty())
        return {Code::kGenericError, dead};
    if (!is_any_active) return {Code::kNotRunning, {}};
    std::erase_if(wanted, [&](const EngineContainer& container) {
        const auto found = std::ranges::find(*all, container.id, &EngineContainer::id);
        return found == all->end() || !found->is_alive();
    });
    write_note(call, wanted);
    end_restart_policies(engine, *all);
    return {};
}

Answer monitor_containers(const Call& call) {
    const Engine engine(call);
    Answer first = judge_containers(engine, call);
    const bool has_time = runtime::now() + 6 * kBeforeSecondQuestion < call.deadline;
    if (call.is_probe || first.code == Code::kSuccess || !has_time) return first;
    std::this_thread::sleep_for(kBeforeSecondQuestion);
    return judge_containers(engine, call);
}

Answer validate_containers(const Call& call) {
    const Engine engine(call);
    if (const std::string missing = engine.what_is_missing(); !missing.empty())
        return {Code::kNotInstalled, missing};
    const std::string file = engine.compose_file();
    std::string policy = config::boot_policy_in(file.empty() ? "" : config::script_text(file));
    for (const EngineContainer& container : engine.containers().value_or(Containers()))
        if (container.restart_policy == "always" || container.restart_policy == "unless-stopped")
            policy = container.restart_policy;
    if (policy.empty()) return {};
    return {Code::kNotConfigured,
            fmt::format("with the restart policy '{}', the engine can start a second copy when the "
                        "standby boots. Remove the policy{}; ha-suite restarts a failed container",
                        policy, file.empty() ? "" : " from " + file)};
}

}  // namespace

const Agent kContainerActions = {config::kContainerType, start_containers, stop_containers,
                                 monitor_containers, validate_containers};
const Agent kComposeActions = {config::kComposeType, start_containers, stop_containers,
                               monitor_containers, validate_containers};

}  // namespace hb::agent
