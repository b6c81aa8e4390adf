#include "daemons/hb-resource/kinds/host_services.hpp"

#include <utility>

#include "common/config/host/script_environment.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-resource/host/own_address.hpp"
#include "daemons/lib/shared/pulled_mounts.hpp"

namespace hb::resource {

HostServices::HostServices(runtime::EventLoop& loop, Spec spec, Sink sink, Callbacks callbacks)
    : loop_(loop),
      settings_(std::move(spec.settings)),
      self_(spec.self),
      directories_(std::move(spec.directories)),
      has_core_(spec.has_core),
      sink_(std::move(sink)),
      callbacks_(std::move(callbacks)),
      unlisted_mounts_file_(state_path(spec.run_dir, StateFile::kUnlistedMounts)),
      started_(std::move(spec.run_dir), [this](const Event& event) noexcept { say(event); }),
      scripts_(loop, std::move(spec.environment), std::move(spec.cgroup_tree),
               {.on_done = [this](const OperationDone& done) noexcept { answer(done); },
                .on_event = [this](const Event& event) noexcept { say(event); },
                .tell_master = spec.tell_master,
                .on_slow = [this](const GroupTrouble& line) noexcept { sink_(line); }}),
      drivers_(loop, scripts_.cgroups(),
               {.on_done = [this](DriverDone done) noexcept { driver_done(std::move(done)); },
                .on_advance =
                    [this](const DriverAdvanced& advanced) noexcept {
                        if (has_core_) sink_(advanced);
                    },
                .tell_master = spec.tell_master}),
      units_(loop, {.on_done = [this](const OperationDone& done) noexcept { answer(done); },
                    .on_event = [this](const Event& event) noexcept { say(event); },
                    .on_change =
                        [this](const GroupName& group, const std::string& word) noexcept {
                            callbacks_.on_change({HostChange::Kind::kUnit, word, group});
                        },
                    .on_fault = [this]() noexcept { suspect_agent(); },
                    .on_foreign_job =
                        [this](const GroupName& group) noexcept {
                            callbacks_.on_change({HostChange::Kind::kForeignJob, {}, group});
                        }}) {}

Result<void> HostServices::open_addresses(AddressService::Callbacks callbacks) {
    callbacks.on_done = [this](const AddressDone& done) noexcept {
        answer({done.id, done.outcome, done.detail});
    };
    callbacks.on_event = [this](const Event& event) noexcept { say(event); };
    auto opened = AddressService::open(loop_, std::move(callbacks));
    if (!opened) return std::unexpected(opened.error());
    addresses_ = std::move(*opened);
    addresses_->number_labels(config::labels_addresses(settings_));
    return {};
}

void HostServices::configure(const config::Settings& settings) {
    settings_ = settings;
    if (addresses_) addresses_->number_labels(config::labels_addresses(settings_));
}

Result<void> HostServices::watch_mounts(const HostWatches& wanted) {
    if (wanted.mount_points == mount_points_) return {};
    std::unique_ptr<MountWatch> watch;
    if (!wanted.mount_points.empty()) {
        MountChanges directories;
        for (const std::string& directory : wanted.mount_points)
            directories.watch(directory);
        auto opened = MountWatch::open(
            loop_, std::move(directories), [this](const std::string& directory) noexcept {
                callbacks_.on_change({HostChange::Kind::kMount, directory});
            });
        if (!opened) return std::unexpected(opened.error());
        watch = std::move(*opened);
    }
    mounts_ = std::move(watch);
    mount_points_ = wanted.mount_points;
    return {};
}

Result<void> HostServices::watch_routing(const HostWatches& wanted) {
    if (!wanted.routing || routing_) return {};
    auto opened = RoutingWatch::open(
        loop_, [this]() noexcept { callbacks_.on_change({HostChange::Kind::kRoutingLoss}); });
    if (!opened) return std::unexpected(opened.error());
    routing_ = std::move(*opened);
    return {};
}

void HostServices::expect_mount(const std::string& directory) {
    if (mounts_) mounts_->expect(directory);
}

void HostServices::run_data(const DataOperation& operation) {
    if (has_core_) return sink_(operation);
    if (operation.operation != Operation::kStop || !operation.spec.nodes.contains(self_))
        return answer({operation.id, OperationDone::Outcome::kNotRunning, ""});
    call_driver({.id = operation.id,
                 .spec = operation.spec,
                 .action = {.verb = Verb::kDemote, .is_drastic = true},
                 .timeout = operation.timeout},
                "");
}

void HostServices::call_driver(const DriverCall& call, const std::string& password) {
    const bool is_status = call.action.verb == Verb::kStatus;
    drivers_.run(call,
                 {.program = config::driver_path(call.spec.driver, directories_),
                  .node = settings_.node_name(self_),
                  .password = password,
                  .ends = is_status ? own_data_ends(call.spec, settings_, self_, call.peer_hosts)
                                    : DataEnds{}});
}

void HostServices::driver_done(DriverDone done) {
    if (has_core_) return sink_(done);
    const bool is_ok = done.end == DriverDone::End::kOk;
    answer({done.id, is_ok ? OperationDone::Outcome::kOk : OperationDone::Outcome::kFailed,
            std::move(done.text)});
}

void HostServices::judge_answer(std::uint64_t id, const std::string& word,
                                const RunOperation& operation) {
    judged_[id] = {word, operation.group, operation.operation};
}

void HostServices::unmount_after(const UnitOperation& stop) {
    const std::string text =
        runtime::read_state_file(unlisted_mounts_file_).value_or(std::nullopt).value_or("");
    for (std::string& mount : mounts_to_release(text, stop.unit, settings_))
        unmounts_.emplace(stop.id, stop)->second.unit = std::move(mount);
}

void HostServices::answer(OperationDone done) {
    using enum OperationDone::Outcome;
    if (done.outcome != kOk && done.outcome != kNotRunning) unmounts_.erase(done.id);
    if (const auto next = unmounts_.find(done.id); next != unmounts_.end())
        return units_.run(std::move(unmounts_.extract(next).mapped()));
    if (auto step = next_steps_.extract(done.id); !step.empty()) step.mapped()(done);
    if (auto call = judged_.extract(done.id); !call.empty()) {
        const auto& [word, group, operation] = call.mapped();
        started_.judge(word, group, operation, done);
    }
    callbacks_.on_done(std::move(done));
}

// There is nothing to cancel for an address, because the kernel answers at once.
void HostServices::cancel(std::uint64_t id) {
    scripts_.cancel(id);
    units_.cancel(id);
    if (has_core_) sink_(DataOperationCancelled{id});
}

}  // namespace hb::resource
