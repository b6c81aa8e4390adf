#include "daemons/guards/hb-fence/fence_agents.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <limits>
#include <utility>

#include "common/config/fence_types.hpp"
#include "common/config/host/find_agent.hpp"
#include "daemons/guards/hb-fence/agent_rules.hpp"

namespace hb::fence {

namespace {

constexpr Duration kGrace = 2s;  // between SIGTERM and SIGKILL

// Python's warnings about itself are no news of a device.
std::vector<std::string> agent_environment() {
    return {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C",
            "HOME=/", "PYTHONWARNINGS=ignore", "PYTHONDONTWRITEBYTECODE=1"};
}

}  // namespace

FenceAgents::FenceAgents(skeleton::Process& process, const config::Settings& settings)
    : process_(process),
      node_names_(settings.nodes),
      fencing_(settings.fencing),
      burial_(process.loop(), [this]() noexcept { dead_.clear(); }) {}

bool FenceAgents::wants_number(const config::FenceDevice& device,
                               const config::FenceTarget& target) const {
    const config::FenceType* type = config::find_fence_type(device.type);
    return type != nullptr && type->wants_numbers &&
           target.plug == node_names_.at(rank(target.node));
}

void FenceAgents::start(const RunAgent& run, Done done) {
    start(run, std::move(done), {});
}

void FenceAgents::kill(std::uint64_t call) {
    if (const auto at = agents_.find(call); at != agents_.end()) at->second.process->end(kGrace);
}

void FenceAgents::start(const RunAgent& run, Done done, const std::string& outlet) {
    const config::FenceDevice& device = fencing_.devices.at(run.device);
    std::optional<config::FenceTarget> target;
    if (const auto* found = run.target ? device.find(*run.target) : nullptr) target = *found;
    const bool lists = target && outlet.empty() && wants_number(device, *target);
    if (!outlet.empty()) target->plug = outlet;
    const std::string program = config::find_fence_agent(device.agent);
    const std::string node = run.target ? node_names_.at(rank(*run.target)) : std::string();
    runtime::ChildSpec spec;
    spec.argv = {program.empty() ? device.agent : program};
    spec.environment = agent_environment();
    spec.input = lists ? agent_input(device, AgentAction::kList, nullptr, {})
                       : agent_input(device, run.action, target ? &*target : nullptr, node);
    spec.death_signal = SIGKILL;
    spec.timeout = fencing_.timeout;
    spec.grace = kGrace;
    spec.most_lines = std::numeric_limits<std::size_t>::max();  // keep_line() has the bound
    const std::uint64_t call = run.call;
    auto process = runtime::ChildProcess::start(
        process_.loop(), spec,
        {.on_line =
             [this, call, node](std::string_view line) noexcept {
                 const auto at = agents_.find(call);
                 if (at == agents_.end()) return;
                 Agent& agent = at->second;
                 keep_line(agent.lines,
                           without_secrets(line, fencing_.devices.at(agent.what.device)), node);
             },
         .on_exit = [this,
                     call](const runtime::ExitStatus& status) noexcept { ended(call, status); }});
    if (!process) return done({call, Outcome::kFailed, process.error().text});
    agents_[call] = {run, std::move(done), lists, std::move(*process), {}};
}

void FenceAgents::ended(std::uint64_t call, const runtime::ExitStatus& status) {
    auto node = agents_.extract(call);
    if (node.empty()) return;
    Agent& agent = node.mapped();
    const AgentAction asked = agent.lists ? AgentAction::kList : agent.what.action;
    const Outcome outcome = judge(asked, status);
    const bool quiet = outcome != Outcome::kFailed && (agent.what.action == AgentAction::kStatus ||
                                                       agent.what.action == AgentAction::kMonitor);
    for (const std::string& line : agent.lines) {
        if (line.empty()) continue;
        process_.log({"agent-output",
                      quiet ? Level::kDebug : Level::kInfo,
                      fmt::format("[{} {}] {}", fencing_.devices.at(agent.what.device).type,
                                  to_string(asked), line),
                      {}});
    }
    dead_.push_back(std::move(agent.process));
    burial_.schedule();
    if (agent.lists && outcome == Outcome::kDone) {
        const auto outlet = outlet_of(node_names_.at(rank(*agent.what.target)), agent.lines);
        if (outlet) return start(agent.what, std::move(agent.done), *outlet);
        return agent.done({call, Outcome::kFailed, outlet.error().text});
    }
    agent.done({call, outcome, complaint(status, agent.lines), !spells_out_off(agent.lines)});
}

}  // namespace hb::fence
