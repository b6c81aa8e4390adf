#include "daemons/hb-resource/kinds/service.hpp"

#include <utility>

#include "common/config/host/script_facts.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/ocf_times.hpp"
#include "common/config/provider_addresses.hpp"
#include "common/config/resolved.hpp"
#include "daemons/hb-resource/groups/call_settings.hpp"
#include "daemons/hb-resource/groups/script_rules.hpp"
#include "daemons/hb-resource/groups/unit_rules.hpp"
#include "daemons/hb-resource/host/processes.hpp"

namespace hb::resource {

using config::AgentKind;

// systemd and the container engines kill a service after its own time limit, which is often longer
// than a minute. To give up earlier would block a group that is about to stop.
constexpr Duration kSupervisedStop = 10min;

Service::Service(HostServices& host, const config::Resource& written)
    : ResourceKind(host, written), agent_(config::find_agent(written, host.directories())) {
    if (agent_)
        unit_ = agent_->unit;
    else if (const auto masked = config::find_unit(written.type, host.directories()))
        unit_ = masked->name;
    if (!agent_ || agent_->kind != AgentKind::kScript) return;
    const std::string text = config::script_text(agent_->path);
    has_status_ = config::knows_status(text);
    has_word_for_running_ = has_word_for_running(text);
}

RunnerResource Service::describe(const config::Settings& settings, const GroupName&) const {
    const auto agent = config::find_agent(written_, host_.directories());
    const auto is = [&](AgentKind kind) { return agent && agent->kind == kind; };
    const bool is_built_in =
        is(AgentKind::kBuiltIn) || (agent && agent->path == host_.directories().hb_agent);

    config::CallTimes times;
    if (is(AgentKind::kOcf)) times = config::ocf_times(config::script_text(agent->path));
    const bool is_of_systemd =
        is(AgentKind::kUnit) || (agent && config::is_init_script(*agent, host_.directories()) &&
                                 config::find_unit(written_.type, host_.directories()));
    if (is_of_systemd || config::runs_containers(written_)) times.stop = kSupervisedStop;
    RunnerResource result = configured_calls(settings, written_, times);
    result.monitor.lacks_status =
        is(AgentKind::kScript) && !config::knows_status(config::script_text(agent->path));
    // Only a script's status keeps no contract, and a built-in agent leaves no process that could
    // end.
    result.monitor.trusted = agent && !is(AgentKind::kScript);
    result.monitor.is_service = agent && !is_built_in;
    result.is_unit =
        is(AgentKind::kUnit) && config::role_of(written_) == config::ResourceRole::kService;
    result.is_script = is(AgentKind::kScript);
    result.is_notice = result.alone = config::agent_of(written_).type == "MailTo";
    result.identity = is(AgentKind::kUnit) ? agent->unit : written_.word;
    // No other program copies the work of a built-in agent: a route like ours is the host's own.
    result.copies = is(AgentKind::kUnit)                         ? Copies::kUnit
                    : is_built_in || result.monitor.lacks_status ? Copies::kIgnored
                                                                 : Copies::kAsked;
    if (config::is_provider_address(settings, written_)) {
        result.provider = is_built_in ? Provider::kTellsWhere : Provider::kAgent;
        // An API allows only so many requests, and a general `monitor` line is not meant for it.
        const auto names_it = [this](const config::MonitorOverride& line) {
            return line.resource == written_.word || line.resource == written_.type;
        };
        if (std::ranges::none_of(settings.monitoring.overrides, names_it))
            result.longest_pause = 1min;
        result.can_be_tried = is_built_in;
        result.monitor.is_service = false;
        result.alone = true;
        result.copies = Copies::kIgnored;
    }
    return result;
}

Result<config::FoundAgent> Service::present_agent() const {
    if (!host_.distrusts_disk()) return config::find_agent(written_, host_.directories());
    // Such a script would only call systemctl, and both would have to be read from the disk.
    if (agent_ && config::is_init_script(*agent_, host_.directories()) &&
        !cgroup_of_unit(config::full_unit_name(written_.type)).empty())
        return config::FoundAgent{.kind = AgentKind::kUnit,
                                  .unit = config::full_unit_name(written_.type)};
    return agent_;
}

std::string Service::cgroup(const GroupName& group) const {
    if (!agent_ || agent_->kind == AgentKind::kBuiltIn ||
        agent_->path == host_.directories().hb_agent)
        return {};
    if (agent_->kind == AgentKind::kUnit) return cgroup_of_unit(agent_->unit);
    if (config::is_init_script(*agent_, host_.directories()))
        if (std::string path = cgroup_of_unit(config::full_unit_name(written_.type)); !path.empty())
            return path;
    return host_.scripts().cgroups().path_of(group);
}

void Service::run(std::uint64_t id, const RunOperation& operation, const GroupName& line) {
    const std::string& word = written_.word;
    // A copy does not change what the suite has started here, and its errors are no news.
    if (!operation.of_copy && !operation.of_provider) host_.judge_answer(id, word, operation);
    auto agent = present_agent();
    if (!fault_of(agent).empty()) host_.suspect_agent();
    if (agent) unit_ = agent->unit;
    // A unit that is masked or removed goes on running, and systemd can still stop it.
    if (!agent && !unit_.empty() && operation.operation != Operation::kStart)
        agent = config::FoundAgent{.kind = AgentKind::kUnit, .unit = unit_};
    agent_ = agent;
    if (!agent) {
        if (!operation.of_copy)
            host_.say({"script-missing",
                       Level::kError,
                       agent.error().text,
                       {{"HB_GROUP", operation.group}}});
        return host_.answer({id, OperationDone::Outcome::kFailed, agent.error().text});
    }
    if (operation.operation == Operation::kStatus && !has_status_)
        return host_.answer({id,
                             host_.started().may_run(word) ? OperationDone::Outcome::kRunning
                                                           : OperationDone::Outcome::kNotRunning,
                             ""});
    if (operation.operation == Operation::kStart) {
        if (std::string idle = config::why_idle(*agent, host_.directories()); !idle.empty())
            return host_.answer({id, OperationDone::Outcome::kFailed, std::move(idle)});
        host_.started().starting(word);
    }
    const bool is_unit = agent->kind == AgentKind::kUnit;
    UnitOperation call{.id = id,
                       .operation = operation.operation,
                       .unit = is_unit ? agent->unit : config::unit_of(written_),
                       .word = word,
                       .group = operation.group,
                       .timeout = operation.timeout,
                       .interval = operation.interval};
    if (operation.operation == Operation::kStop) host_.unmount_after(call);
    if (!is_unit) return run_script(id, operation, line, *agent);
    host_.units().run(std::move(call));
}

void Service::run_script(std::uint64_t id, const RunOperation& operation, const GroupName& line,
                         const config::FoundAgent& agent) {
    const std::string& word = written_.word;
    ScriptOperation script{.id = id,
                           .operation = operation.operation,
                           .script = agent.path,
                           .args = agent.args,
                           .word = word,
                           .group = operation.group,
                           .is_init_script = config::is_init_script(agent, host_.directories()),
                           .has_word_for_running = has_word_for_running_,
                           .never_came_up = host_.started().never_came_up(word),
                           .error_when_stopped = host_.started().error_when_stopped(word),
                           .timeout = operation.timeout,
                           .interval = operation.interval};
    script.is_quiet =
        operation.is_trial || (operation.of_copy && operation.operation == Operation::kStatus);
    script.may_cancel_stop = operation.of_provider;
    script.knows_better =
        script.is_init_script && !config::find_unit(written_.type, host_.directories());
    if (agent.kind == AgentKind::kOcf)
        script.ocf = {.provider = agent.provider,
                      .type = agent.type,
                      .instance = config::instance_of(line, written_),
                      .parameters = agent.parameters};
    if (script.ocf && operation.is_trial)
        script.ocf->parameters.emplace_back("CRM_meta_trial", "1");
    adjust(script);
    host_.scripts().run(std::move(script));
}

Result<void> Service::fitness() const {
    const auto agent = present_agent();
    if (!agent) return failure(fault_of(agent));
    return {};
}

std::string Service::agent_fault() const {
    const auto agent = present_agent();
    // This is no matter of fitness, because the service can run without the provider's address.
    for (const char* name : {"route", "where"})
        if (const auto program = parameter_of(agent, config::ResourceRole::kProviderAddress, name);
            program && !host_.distrusts_disk() && !config::is_executable_file(*program))
            return *program + " is missing or not executable";
    return fault_of(agent);
}

std::string Service::fault_of(const Result<config::FoundAgent>& agent) const {
    if (!agent)
        return unit_.empty() || host_.distrusts_disk() ||
                       config::find_unit(unit_, host_.directories())
                   ? agent.error().text
                   : load_fault(unit_, {.load = "not-found"});
    if (agent->kind == AgentKind::kUnit) return host_.units().fault_of(agent->unit);
    return host_.distrusts_disk() ? std::string() : config::why_idle(*agent, host_.directories());
}

ResourceKind::Concern Service::notice(const HostChange& change) {
    const bool is_its_unit = change.kind == HostChange::Kind::kUnit && change.name == written_.word;
    return is_its_unit ? Concern::kMayHaveChanged : Concern::kNone;
}

std::optional<std::string> parameter_of(const Result<config::FoundAgent>& agent,
                                        config::ResourceRole role, std::string_view name) {
    if (!agent || agent->role != role) return std::nullopt;
    for (const auto& [given, value] : agent->parameters)
        if (given == name) return value;
    return std::nullopt;
}

}  // namespace hb::resource
