// An address that BGP announces: an ordinary address on lo, and a route that the routing daemon
// exports. The route comes after the address and goes before it, so no client is drawn to a host
// that would drop its packets.
#include <fmt/format.h>

#include <utility>

#include "common/config/address_spec.hpp"
#include "common/config/resolved.hpp"
#include "daemons/hb-resource/kinds/resource_kind.hpp"

namespace hb::resource {
namespace {

class RoutedKind final : public ResourceKind, public std::enable_shared_from_this<RoutedKind> {
  public:
    RoutedKind(HostServices& host, const config::Resource& written, const IpAddress& address)
        : ResourceKind(host, written), address_(address), local_(make_address(host, written)) {}

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& group) const override {
        RunnerResource result = local_->describe(settings, group);
        result.is_routed = true;
        return result;
    }

    void run(std::uint64_t id, const RunOperation& operation, const GroupName& line) override {
        if (operation.operation == Operation::kStop) {
            held_.reset();
            if (const Result<void> gone = host_.routes().remove(address_); !gone)
                return host_.answer({id, OperationDone::Outcome::kFailed, gone.error().text});
        } else {
            const bool is_start = operation.operation == Operation::kStart;
            const bool is_monitor = operation.interval != Duration{} && !operation.of_copy;
            host_.continue_with(
                id, [self = shared_from_this(), is_start, is_monitor](OperationDone& done) {
                    is_start ? self->finish_start(done) : self->finish_status(done, is_monitor);
                });
        }
        local_->run(id, operation, line);
    }

    [[nodiscard]] std::optional<Evidence> evidence() const override { return std::nullopt; }
    // The core knows the BGP sessions, and compares the nodes by them.
    [[nodiscard]] Result<void> fitness() const override { return local_->fitness(); }

    void add_watches(HostWatches& wanted) const override { wanted.routing = true; }
    Concern notice(const HostChange& change) override {
        const bool has_failed = change.kind == HostChange::Kind::kRoutingLoss && !restore();
        return has_failed ? Concern::kMayBeGone : Concern::kNone;
    }
    Concern keep_running() override {
        if (!held_)
            held_ =
                host_.routes().find(address_).value_or(std::nullopt).value_or(host_.route_metric());
        const Concern concern = local_->keep_running();
        return restore() ? concern : Concern::kMayBeGone;
    }
    void leave_alone() override {
        held_.reset();
        local_->leave_alone();
    }

  private:
    void say(const char* id, Level level, const std::string& text) {
        host_.say({id, level, text, {{"HB_ADDRESS", address_.to_string()}}});
    }

    void finish_start(OperationDone& done) {
        if (done.outcome != OperationDone::Outcome::kOk) return;
        const std::uint32_t metric = held_.value_or(host_.route_metric());
        if (const Result<bool> added = host_.routes().set(address_, metric); !added) {
            done = {done.id, OperationDone::Outcome::kFailed, added.error().text};
            return;
        }
        held_ = metric;
        say("route-added", Level::kInfo,
            fmt::format("Added the route for {} with metric {}", address_.to_string(), metric));
    }

    // A route that is left without its address still draws clients, so it counts as running until
    // the group is stopped or repaired. The monitor has to see that the address is missing.
    void finish_status(OperationDone& done, bool is_monitor) {
        using enum OperationDone::Outcome;
        if (const Result<void> restored = restore(); !restored)
            done = {done.id, kNotRunning, restored.error().text};
        if (is_monitor || held_ || done.outcome != kNotRunning) return;
        if (const auto found = host_.routes().find(address_); !found)
            done = {done.id, kUnknown, found.error().text};
        else if (found->has_value())
            done = {done.id, kRunning, "the route exists, but the address is missing"};
    }

    [[nodiscard]] Result<void> restore() {
        if (!held_) return {};
        const Result<bool> added = host_.routes().set(address_, *held_);
        if (!added) return std::unexpected(added.error());
        if (*added)
            say("route-restored", Level::kWarn,
                fmt::format("The route for {} was missing, and has been added again",
                            address_.to_string()));
        return {};
    }

    IpAddress address_;
    std::shared_ptr<ResourceKind> local_;
    std::optional<std::uint32_t> held_;  // the metric, while the route has to be there
};

}  // namespace

std::shared_ptr<ResourceKind> make_routed(HostServices& host, const config::Resource& written) {
    const auto spec = config::address_of(written);
    if (!spec || config::role_of(written) != config::ResourceRole::kRoutedAddress) return nullptr;
    return std::make_shared<RoutedKind>(host, written, spec->address);
}

}  // namespace hb::resource
