// A container or a compose stack: a service that the engine may start by itself, and whose agent
// says in each probe what a start would lack, such as an image.
#include <algorithm>
#include <utility>

#include "common/config/compose_files.hpp"
#include "daemons/hb-resource/groups/call_settings.hpp"
#include "daemons/hb-resource/kinds/service.hpp"

namespace hb::resource {
namespace {

class ContainerKind final : public Service, public std::enable_shared_from_this<ContainerKind> {
  public:
    using Service::Service;

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& group) const override {
        RunnerResource result = Service::describe(settings, group);
        result.monitor.is_service = true;
        result.copies = Copies::kAsked;
        return result;
    }

    void run(std::uint64_t id, const RunOperation& operation, const GroupName& line) override {
        if (operation.operation == Operation::kStatus && operation.interval == Duration{})
            host_.continue_with(
                id, [self = shared_from_this()](OperationDone& done) { self->take_probe(done); });
        Service::run(id, operation, line);
    }

    [[nodiscard]] std::string agent_fault() const override {
        std::string fault = Service::agent_fault();
        return fault.empty() && is_probed_in_earnest() ? lacks_ : fault;
    }
    [[nodiscard]] Result<void> fitness() const override {
        if (std::string fault = agent_fault(); !fault.empty()) return failure(std::move(fault));
        return {};
    }

  private:
    void take_probe(OperationDone& done) {
        using enum OperationDone::Outcome;
        if (done.outcome == kTimeout || done.outcome == kUnknown) return;
        if (std::exchange(lacks_, done.lacks) != done.lacks) host_.suspect_agent();
        if (lacks_.empty()) return;
        done.outcome = kNotRunning;
        if (is_probed_in_earnest()) done.hint = OperationDone::Hint::kCannotStart;
    }

    // Otherwise nothing would notice the repair, or nothing is missing once the group runs.
    [[nodiscard]] bool is_probed_in_earnest() const {
        const config::Settings& settings = host_.settings();
        return monitor_interval(settings.monitoring, written_) > Duration{} &&
               std::ranges::none_of(settings.groups, [this](const config::Group& group) {
                   return std::ranges::count(group.resources, written_.word,
                                             &config::Resource::word) > 0 &&
                          config::needs_its_group(group, written_);
               });
    }

    std::string lacks_;
};

}  // namespace

std::shared_ptr<ResourceKind> make_container(HostServices& host, const config::Resource& written) {
    const auto agent = config::find_agent(written, host.directories());
    if (!agent || !config::is_container_agent(*agent)) return nullptr;
    return std::make_shared<ContainerKind>(host, written);
}

}  // namespace hb::resource
