// A route or a routing rule: a service that is put back at once, without a restart of its group,
// and that several groups may share.
#include <algorithm>
#include <utility>

#include "daemons/hb-resource/kinds/service.hpp"

namespace hb::resource {

namespace {

// Returns "route WORDS" or "rule WORDS", or nothing for any other resource.
std::optional<std::string> routing_entry(const config::Resource& resource,
                                         const config::AgentDirectories& directories) {
    const config::ResourceRole role = config::role_of(resource);
    const bool is_route = role == config::ResourceRole::kRoute;
    if (!is_route && role != config::ResourceRole::kRule) return std::nullopt;
    const auto agent = config::find_agent(resource, directories);
    if (!agent || agent->path != directories.hb_agent) return std::nullopt;
    const std::string name = is_route ? "route" : "rule";
    const auto words = parameter_of(agent, role, name);
    return words ? std::optional(name + " " + *words) : std::nullopt;
}

class RouteKind final : public Service {
  public:
    using Service::Service;

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& group) const override {
        RunnerResource result = Service::describe(settings, group);
        const auto entry = routing_entry(written_, host_.directories());
        if (!entry) return result;  // a script of that name has been installed since
        const auto is_same = [&](const config::Resource& other) {
            return routing_entry(other, host_.directories()) == entry;
        };
        result.identity = *entry;
        result.is_guarded = true;
        result.is_shared = std::ranges::any_of(settings.groups, [&](const config::Group& other) {
            return other.name != group && std::ranges::any_of(other.resources, is_same);
        });
        return result;
    }

    void add_watches(HostWatches& wanted) const override { wanted.routing = true; }

    Concern notice(const HostChange& change) override {
        if (change.kind != HostChange::Kind::kRoutingLoss) return Service::notice(change);
        may_be_lost_ = true;
        return Concern::kMayBeGone;
    }

    // A loss that was reported during the start was ignored, because the group was not monitored
    // yet.
    Concern keep_running() override {
        return std::exchange(may_be_lost_, false) ? Concern::kMayBeGone : Concern::kNone;
    }

  private:
    bool may_be_lost_ = false;
};

}  // namespace

std::shared_ptr<ResourceKind> make_route(HostServices& host, const config::Resource& written) {
    if (!routing_entry(written, host.directories())) return nullptr;
    return std::make_shared<RouteKind>(host, written);
}

}  // namespace hb::resource
