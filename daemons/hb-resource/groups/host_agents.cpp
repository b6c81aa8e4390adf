#include "daemons/hb-resource/groups/host_agents.hpp"

#include <algorithm>
#include <utility>

#include "common/config/script_environment.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/groups/restarts_file.hpp"

namespace hb::resource {

namespace {

// After a change of links or routes: they come in bursts.
constexpr Duration kPlacesPause = 50ms;

GroupPlaces places_of(const GroupName& name,
                      const std::vector<std::shared_ptr<ResourceKind>>& resources) {
    GroupPlaces result{.group = name};
    for (const auto& resource : resources) {
        if (const auto evidence = resource->evidence()) {
            result.places.push_back(evidence->place);
            if (evidence->mac) result.macs.insert(*evidence->mac);
            if (!evidence->has_neighbours)
                result.without_neighbours.insert(evidence->place.interface);
        }
        if (!result.problem.empty()) continue;
        if (const auto fit = resource->fitness(); !fit) result.problem = fit.error().text;
    }
    return result;
}

}  // namespace

HostAgents::HostAgents(runtime::EventLoop& loop, const config::Settings& settings, const Spec& spec,
                       Callbacks callbacks)
    : GroupAgents(loop, std::move(callbacks)),
      spec_(spec),
      host_(loop,
            {.directories = spec.directories,
             .run_dir = spec.run_dir,
             .cgroup_tree = spec.cgroup_tree,
             .environment = config::script_environment(settings, spec.self, spec.config_dir),
             .settings = settings,
             .self = spec.self},
            callbacks_,
            {.on_done = [this](OperationDone done) noexcept { answer(std::move(done)); },
             .on_change = [this](const HostChange& change) noexcept { notice(change); }}),
      ping_ways_(settings.pings),
      places_timer_(loop, [this]() noexcept { look_at_places(); }),
      bgp_(loop, std::move(callbacks_.on_bgp)) {
    bgp_.configure(settings);
    begin(settings, spec.retired);
    if (!spec.run_dir.empty()) recall_restarts(read_restarts(spec.run_dir));
}

Result<std::unique_ptr<HostAgents>> HostAgents::open(runtime::EventLoop& loop,
                                                     const config::Settings& settings,
                                                     const Spec& spec, Callbacks callbacks) {
    std::unique_ptr<HostAgents> agents(new HostAgents(loop, settings, spec, std::move(callbacks)));
    HostAgents* const self = agents.get();
    Result<void> done =
        self->host_.open_addresses({.on_change = [self]() noexcept { self->kernel_changed(); },
                                    .on_synced = [self]() noexcept { self->look_at_places(); },
                                    .on_address =
                                        [self](const IpAddress& address) noexcept {
                                            self->look_for_copy(address.to_string());
                                        }});
    if (done) done = self->watch_host();
    if (!done) return std::unexpected(done.error());
    return agents;
}

// ---- which resources there are

void HostAgents::has_resources(const config::Group& group, const GroupName& whole) {
    Group& made = groups_[group.name];
    made.line = whole.empty() ? group.name : whole;
    auto known = groups_.at(made.line).resources;
    made.resources.clear();
    for (const config::Resource& written : group.resources) {
        const auto same = std::ranges::find_if(
            known, [&](const auto& resource) { return resource->written().word == written.word; });
        made.resources.push_back(same == known.end() ? make_resource(host_, written) : *same);
        if (same != known.end()) known.erase(same);
    }
    made.told_places.reset();
}

RunnerSettings HostAgents::runner_settings(const config::Settings& settings,
                                           const config::Group& group) const {
    RunnerSettings runner = spec_.limits;
    runner.group = group.name;
    runner.preferred = settings.node_name(group.preferred);
    runner.restarts = settings.monitoring.restarts;
    runner.restart_window = settings.monitoring.restart_window;
    for (const auto& resource : groups_.at(group.name).resources)
        runner.resources.push_back(resource->describe(settings, group.name));
    return runner;
}

void HostAgents::regroup(const config::Settings& settings, const config::Regrouping& change) {
    GroupAgents::regroup(settings, change);
    if (auto done = watch_host(); !done)
        callbacks_.on_event({"mounts-unwatched", Level::kError, done.error().text, {}});
}

void HostAgents::configure(const config::Settings& settings, bool other_ping_nodes) {
    host_.scripts().set_environment(
        config::script_environment(settings, spec_.self, spec_.config_dir));
    host_.configure(settings);
    bgp_.configure(settings);
    GroupAgents::configure(settings, other_ping_nodes);
    if (other_ping_nodes) ping_ways_ = PingWays(settings.pings);
    look_at_places();
}

// ---- calls

void HostAgents::run(std::uint64_t id, const RunOperation& operation) {
    const Group& group = groups_.at(operation.group);
    group.resources[operation.resource]->run(id, operation, group.line);
}

void HostAgents::announce(const GroupName& group) {
    for (const auto& resource : groups_.at(group).resources)
        resource->announce();
}

void HostAgents::leave_alone(const GroupName& group, bool on) {
    if (on)
        for (const auto& resource : groups_.at(group).resources)
            resource->leave_alone();
    GroupAgents::leave_alone(group, on);
}

void HostAgents::keep_running(const GroupName& group) {
    const auto& resources = groups_.at(group).resources;
    for (std::size_t i = 0; i < resources.size(); i++)
        follow(resources[i]->keep_running(), group, i);
}

void HostAgents::keep_restarts(const Restarts& all) {
    if (!spec_.run_dir.empty()) write_restarts(spec_.run_dir, all);
}

// ---- changes of the host

// Returns an error if mounts cannot be watched. Unwatched routes are only logged.
Result<void> HostAgents::watch_host() {
    HostWatches wanted;
    for (const auto& [name, group] : groups_)
        for (const auto& resource : group.resources)
            resource->add_watches(wanted);
    if (auto done = host_.watch_routing(wanted); !done)
        callbacks_.on_event({"routing-unwatched", Level::kError, done.error().text, {}});
    return host_.watch_mounts(wanted);
}

void HostAgents::notice(const HostChange& change) noexcept {
    for (const auto& [name, group] : groups_) {
        if (!change.group.empty() && change.group != name) continue;
        for (std::size_t i = 0; i < group.resources.size(); i++)
            follow(group.resources[i]->notice(change), name, i);
    }
}

void HostAgents::follow(ResourceKind::Concern concern, const GroupName& group,
                        std::size_t resource) {
    if (concern == ResourceKind::Concern::kNone) return;
    look(group, resource);
    if (concern == ResourceKind::Concern::kMayHaveChanged)
        look_for_copy(identity_of(group, resource));
}

// ---- places

void HostAgents::kernel_changed() noexcept {
    // When a thousand addresses come or go, no link changes.
    if (host_.knows_kernel() && host_.addresses().kernel().links_version() != links_seen_)
        look_at_carrier();
    if (places_timer_.armed() == kForever) places_timer_.arm(runtime::now() + kPlacesPause);
}

void HostAgents::look_at_places() noexcept {
    places_timer_.disarm();
    if (!host_.knows_kernel()) return;
    notice({HostChange::Kind::kKernelTable});
    for (auto& [name, group] : groups_) {
        if (is_released(name)) continue;
        const GroupPlaces places = places_of(name, group.resources);
        if (places == group.told_places) continue;
        group.told_places = places;
        if (places.problem.empty()) group.lives_on.clear();
        for (const PlacedAddress& place : places.places)
            group.lives_on.insert(place.interface);
        callbacks_.on_places(places);
    }
    // Ways last: with them nodes are compared (T4).
    look_at_carrier();
    if (ping_ways_.look(host_.addresses().kernel()) && callbacks_.on_ping_places)
        callbacks_.on_ping_places(ping_ways_.places());
}

void HostAgents::look_at_carrier() {
    if (!callbacks_.on_no_carrier) return;
    const KernelTable& kernel = host_.addresses().kernel();
    links_seen_ = kernel.links_version();
    std::set<std::string> missing;
    for (const auto& [name, group] : groups_)
        if (!is_released(name)) missing.insert(group.lives_on.begin(), group.lives_on.end());
    std::erase_if(missing, [&](const std::string& interface) {
        const KernelLink* link = kernel.link(interface);
        return link != nullptr && link->up && link->carrier;
    });
    if (missing == no_carrier_) return;
    no_carrier_ = missing;
    callbacks_.on_no_carrier(NoCarrier{std::move(missing)});
}

}  // namespace hb::resource
