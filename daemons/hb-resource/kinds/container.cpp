// A container or a compose stack: a service that the engine may start by itself, and whose agent
// says in each probe what a start would lack, such as an image. While the group runs, the agent
// starts single containers again, so a failure that it reports is final.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/config/call_times.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/ocf_call.hpp"
#include "common/config/resolved.hpp"
#include "common/model/docker_guard.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-resource/groups/call_settings.hpp"
#include "daemons/hb-resource/kinds/service.hpp"
#include "daemons/hb-resource/observers/engine_events.hpp"
#include "daemons/lib/shared/container_findings.hpp"

namespace hb::resource {
namespace {

std::string filter_of_events(const config::FoundAgent& agent) {
    if (const auto name = parameter_of(agent, agent.role, "name")) return "container=" + *name;
    const auto project = parameter_of(agent, agent.role, "project");
    return "label=com.docker.compose.project" + (project ? "=" + *project : "");
}

class ContainerKind final : public Service, public std::enable_shared_from_this<ContainerKind> {
  public:
    ContainerKind(HostServices& host, const config::Resource& written,
                  const config::FoundAgent& agent)
        : Service(host, written) {
        if (parameter_of(agent, agent.role, "engine") != "podman")
            events_.emplace(host.loop(), filter_of_events(agent), [this]() noexcept {
                host_.tell({HostChange::Kind::kUnit, written_.word});
            });
    }

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& group) const override {
        RunnerResource result = Service::describe(settings, group);
        result.monitor.is_service = true;
        result.copies = Copies::kAsked;
        // Compose waits for the health checks that the stack declares, and ends that wait itself.
        if (config::role_of(written_) == config::ResourceRole::kStack)
            result.start_timeout =
                config::call_times(settings, written_, {.start = kStartOfStack}).start;
        // Somebody has to apply the restart policies even with `monitor off`.
        if (result.monitor.interval == Duration{}) {
            result.monitor.interval = kUnmonitoredInterval;
            result.copies = Copies::kIgnored;
        }
        return result;
    }

    void run(std::uint64_t id, const RunOperation& operation, const GroupName& line) override {
        if (operation.operation == Operation::kStatus) {
            const bool is_probe = operation.interval == Duration{};
            if (events_ && !host_.distrusts_disk())
                events_->follow(is_probe ? kBetweenProbes : kBetweenLooks);
            host_.continue_with(id, [self = shared_from_this(), is_probe, line,
                                     repairs = may_repair()](OperationDone& done) {
                if (self->events_) {
                    self->events_->set_needed(done.outcome == OperationDone::Outcome::kRunning);
                    self->unguarded_ =
                        runtime::read_state_file(kUnguardedFile).value_or("").value_or("");
                }
                if (is_probe)
                    self->take_probe(done, line);
                else
                    self->take_status(done, repairs, line);
            });
        } else {
            if (events_) events_->set_needed(false);
            if (!std::exchange(needs_.unlike_files, "").empty()) host_.suspect_agent();
        }
        Service::run(id, operation, line);
    }

    [[nodiscard]] std::set<unsigned> published_ports() const override { return published_; }

    [[nodiscard]] Concern keep_running() override {
        is_kept_ = true;
        // A container may have ended while nobody was looking.
        return Concern::kMayBeGone;
    }
    void leave_alone() override { is_kept_ = false; }

    [[nodiscard]] std::optional<HostTrouble> trouble() const override {
        if (!unguarded_.empty())
            return HostTrouble{HostTrouble::Kind::kProgramFails, kDockerGuard, unguarded_};
        return events_ ? events_->trouble() : std::nullopt;
    }
    [[nodiscard]] std::string agent_fault() const override {
        std::string fault = Service::agent_fault();
        return fault.empty() && is_probed_in_earnest() ? lacks_ : fault;
    }
    void add_needs(StartNeeds& needs) const override {
        if (needs.unlike_files.empty()) needs.unlike_files = needs_.unlike_files;
        if (!is_probed_in_earnest()) return;
        needs.images.insert(needs_.images.begin(), needs_.images.end());
        if (needs.taken_port.empty()) needs.taken_port = needs_.taken_port;
        if (needs.missing_path.empty()) needs.missing_path = needs_.missing_path;
        if (needs.new_path.empty()) needs.new_path = needs_.new_path;
    }

  private:
    static constexpr Duration kUnmonitoredInterval = 10s;
    static constexpr Duration kBetweenLooks = 500ms;
    static constexpr Duration kBetweenProbes = 10s;  // the events may be those of another stack
    static constexpr Duration kForRepair = 60s;
    static constexpr Duration kStartOfStack = 10min;  // as long as its stop

    [[nodiscard]] bool is_monitored() const {
        return monitor_interval(host_.settings().monitoring, written_) > Duration{};
    }
    [[nodiscard]] bool may_repair() const { return is_kept_ && is_monitored(); }

    void adjust(ScriptOperation& call) const override {
        // A probe on the standby runs compose 1 up to four times, which is slow on a busy host.
        if (call.operation == Operation::kStatus && call.interval == Duration{})
            call.timeout = std::max(call.timeout, kForRepair);
        if (!call.ocf || call.interval == Duration{} || !may_repair()) return;
        call.ocf->parameters.emplace_back("CRM_meta_repair", "1");
        call.ocf->parameters.emplace_back("CRM_meta_group", call.group);
        call.timeout = std::max(call.timeout, kForRepair);
    }

    void take_status(OperationDone& done, bool was_repairing, const GroupName& line) {
        using enum OperationDone::Outcome;
        // Compose has pulled what was missing, or the admin has seen to it.
        if (done.outcome == kRunning) {
            const ContainerFindings found = findings_of(line);
            note({}, {.images = images_in(found), .unlike_files = found.unlike_files});
            published_ = found.published_ports;
        }
        if (!is_monitored()) {
            done.outcome = kRunning;
        } else if (done.outcome == kTimeout || done.ocf_code == config::kOcfNotInstalled ||
                   was_repairing != may_repair()) {
            done.outcome = kUnknown;  // a slow engine says nothing of the containers
            if (!done.ocf_reason.empty()) done.detail = done.ocf_reason;
        } else if (done.ocf_code == config::kOcfRepaired) {
            done.outcome = kRunning;
            done.restarted = 1;
        } else if (done.ocf_code == config::kOcfDegraded) {
            done.hint = OperationDone::Hint::kAiling;
        } else if (done.outcome == kFailed && !done.ocf_reason.empty()) {
            done.hint = OperationDone::Hint::kBeyondRepair;
        }
    }

    void take_probe(OperationDone& done, const GroupName& line) {
        using enum OperationDone::Outcome;
        if (done.outcome == kTimeout || done.outcome == kUnknown) return;
        if (done.ocf_code == config::kOcfNotRunning)
            take_findings(findings_of(line), line);
        else
            note(done.ocf_code == config::kOcfNotInstalled ? done.ocf_reason : "", {});
        if (!lacks_.empty()) done.outcome = kNotRunning;
        const bool is_all_there =
            lacks_.empty() && needs_.taken_port.empty() && needs_.missing_path.empty();
        if (!is_all_there && is_probed_in_earnest()) done.hint = OperationDone::Hint::kCannotStart;
    }

    [[nodiscard]] ContainerFindings findings_of(const GroupName& line) const {
        return read_container_findings(config::instance_of(line, written_));
    }

    [[nodiscard]] std::map<std::uint64_t, ServiceImage> images_in(
        const ContainerFindings& found) const {
        std::map<std::uint64_t, ServiceImage> all;
        for (const auto& [service, image] : found.images)
            all[fingerprint64(
                fmt::format("{} {} {}", written_.word, service, image.architecture))] = {
                image.name, fingerprint64(image.layers), image.is_pulled};
        return all;
    }

    void take_findings(const ContainerFindings& found, const GroupName& line) {
        const auto& groups = host_.settings().groups;
        const auto group = std::ranges::find(groups, line, &config::Group::name);
        const auto stays_missing = [&](const std::string& path) {
            return group != groups.end() && !config::may_come_with_group(*group, written_, path);
        };
        StartNeeds needs{.images = images_in(found)};
        if (!found.taken_ports.empty())
            needs.taken_port = fmt::format("another program listens on TCP port {} there",
                                           found.taken_ports.front());
        if (const auto path = std::ranges::find_if(found.missing_paths, stays_missing);
            path != found.missing_paths.end())
            needs.missing_path =
                fmt::format("a container mounts {}, which is missing there", *path);
        if (const auto path = std::ranges::find_if(found.new_paths, stays_missing);
            path != found.new_paths.end())
            needs.new_path = fmt::format("{} is missing, so a start would mount it empty", *path);
        const bool lacks_object = !found.missing_objects.empty() && stays_missing({});
        note(lacks_object ? found.missing_objects.front() + " is missing" : "", std::move(needs));
    }

    void note(std::string lacks, StartNeeds needs) {
        if (lacks == lacks_ && needs == needs_) return;
        lacks_ = std::move(lacks);
        needs_ = std::move(needs);
        host_.suspect_agent();
    }

    // Otherwise nothing would notice the repair, or nothing is missing once the group runs.
    [[nodiscard]] bool is_probed_in_earnest() const {
        return is_monitored() &&
               std::ranges::none_of(host_.settings().groups, [this](const config::Group& group) {
                   return std::ranges::contains(group.resources, written_.word,
                                                &config::Resource::word) &&
                          config::needs_its_group(group, written_);
               });
    }

    // This does not make the node unfit, because a start may still work: compose pulls an image.
    std::string lacks_;
    StartNeeds needs_;
    std::set<unsigned> published_;
    std::string unguarded_;
    bool is_kept_ = false;  // its group is not in maintenance
    std::optional<EngineEvents> events_;
};

}  // namespace

std::shared_ptr<ResourceKind> make_container(HostServices& host, const config::Resource& written) {
    const auto agent = config::find_agent(written, host.directories());
    if (!agent || !config::is_container_agent(*agent)) return nullptr;
    return std::make_shared<ContainerKind>(host, written, *agent);
}

}  // namespace hb::resource
