#include "daemons/hb-resource/host_agents.hpp"

#include <algorithm>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/base/text.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/host/script_environment.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/host/processes.hpp"
#include "daemons/hb-resource/observers/own_networks.hpp"
#include "daemons/hb-resource/observers/route_lookup.hpp"

namespace hb::resource {

namespace {

// After a change of links or routes: they come in bursts.
constexpr Duration kPlacesPause = 50ms;
// Nothing tells when a missing script comes back.
constexpr Duration kFaultsPause = 2s;
// In this time systemd gets the order to stop, so that it does not restart what is killed.
constexpr Duration kBeforeKill = 250ms;

GroupPlaces places_of(const GroupName& name,
                      const std::vector<std::shared_ptr<ResourceKind>>& resources,
                      bool is_stopped) {
    GroupPlaces result{.group = name};
    for (const auto& resource : resources) {
        if (const auto evidence = resource->evidence()) {
            result.places.push_back(evidence->place);
            if (evidence->mac) result.macs.insert(*evidence->mac);
            if (!evidence->has_neighbours)
                result.without_neighbours.insert(evidence->place.interface);
        }
        resource->add_needs(result.needs);
        const std::string fault = resource->agent_fault();
        if (result.no_unit.empty()) result.no_unit = fault;
        // A problem would move the group, but a service that runs does not need to be started.
        if (!result.problem.empty() || (!fault.empty() && !is_stopped)) continue;
        if (const auto fit = resource->fitness(); !fit) result.problem = fit.error().text;
    }
    return result;
}

}  // namespace

HostAgents::HostAgents(runtime::EventLoop& loop, const config::Settings& settings, const Spec& spec,
                       Sink sink)
    : GroupAgents(loop, std::move(sink)),
      spec_(spec),
      host_(loop,
            {.directories = spec.directories,
             .run_dir = spec.run_dir,
             .cgroup_tree = spec.cgroup_tree,
             .environment = config::script_environment(settings, spec.self, spec.config_dir),
             .settings = settings,
             .self = spec.self,
             .has_core = spec.has_core,
             .tell_master = spec.tell_master},
            sink_,
            {.on_done = [this](OperationDone done) noexcept { call_ended(std::move(done)); },
             .on_change = [this](const HostChange& change) noexcept { notice(change); }}),
      ping_ways_(settings.pings),
      places_timer_(loop, [this]() noexcept { look_at_places(); }),
      faults_timer_(loop, [this]() noexcept { tell_places(); }),
      bgp_(loop, sink_),
      connections_(loop, sink_),
      drains_(loop, sink_),
      reservations_(loop, sink_),
      preparation_(loop, spec.config_dir, spec.self,
                   [this](std::string_view line) {
                       sink_(Event{"unit-prepared", Level::kNotice, std::string(line), {}});
                   }),
      kill_timer_(loop, [this]() noexcept { go_on_killing(); }),
      routes_timer_(loop, [this]() noexcept { look_at_routes(); }) {
    if (spec_.has_core) bgp_.configure(settings);
    preparation_.configure(settings);
    begin(settings, spec.retired);
    if (spec_.has_core && !spec_.state_dir.empty())
        policies_.emplace(loop, spec_.directories.hb_agent, [this](std::string_view line) {
            sink_(Event{"policy-returned", Level::kNotice, std::string(line), {}});
        });
    tell_containers();
    const auto found = [this](HostNews news) {
        if (const auto* tested = std::get_if<HostTested>(std::get_if<OwnershipInput>(&news)))
            host_.distrust_disk(tested->state.ailment >= Ailment::kLate);
        sink_(std::move(news));
    };
    if (!spec.state_dir.empty())
        tests_.emplace(
            loop, spec.state_dir, found, [this](const GroupName& name) { return cgroups_of(name); },
            [this](const IpAddress& one) { return !host_.addresses().kernel().find(one).empty(); });
}

Result<std::unique_ptr<HostAgents>> HostAgents::open(runtime::EventLoop& loop,
                                                     const config::Settings& settings,
                                                     const Spec& spec, Sink sink) {
    std::unique_ptr<HostAgents> agents(new HostAgents(loop, settings, spec, std::move(sink)));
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
        const auto same = std::ranges::find_if(known, [&](const auto& resource) {
            return config::plain_word(resource->written()) == config::plain_word(written) &&
                   config::instance_of(made.line, resource->written()) ==
                       config::instance_of(made.line, written);
        });
        made.resources.push_back(same == known.end() ? make_resource(host_, written) : *same);
        if (same != known.end()) known.erase(same);
    }
    made.told_places.reset();
    made.cgroups.clear();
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
    tell_containers();
    if (auto done = watch_host(); !done)
        sink_(Event{"mounts-unwatched", Level::kError, done.error().text, {}});
}

void HostAgents::release(const GroupName& group) {
    GroupAgents::release(group);
    tell_containers();
}

void HostAgents::tell_containers() {
    if (!policies_) return;
    std::set<std::string> instances;
    for (const auto& [name, group] : groups_)
        for (const auto& resource : group.resources)
            if (config::runs_containers(resource->written()) && !is_released(name))
                instances.insert(config::instance_of(group.line, resource->written()));
    policies_->keep_only(std::move(instances));
}

void HostAgents::configure(const config::Settings& settings, bool other_ping_nodes) {
    host_.scripts().set_environment(
        config::script_environment(settings, spec_.self, spec_.config_dir));
    host_.configure(settings);
    preparation_.configure(settings);
    if (spec_.has_core) bgp_.configure(settings);
    GroupAgents::configure(settings, other_ping_nodes);
    if (other_ping_nodes) ping_ways_ = PingWays(settings.pings);
    look_at_places();
}

// ---- calls

void HostAgents::run(std::uint64_t id, const RunOperation& operation) {
    Group& group = groups_.at(operation.group);
    group.last_calls[operation.resource] = id;
    group.resources[operation.resource]->run(id, operation, group.line);
}

void HostAgents::call_ended(OperationDone done) noexcept {
    if (done.hint == OperationDone::Hint::kEndedInOrder && tests_)
        for (const auto& [name, group] : groups_)
            for (const auto& [resource, id] : group.last_calls)
                if (id == done.id && tests_->has_lent_port(name))
                    done.hint = OperationDone::Hint::kMadeRoom;
    answer(std::move(done));
    // The call may have changed a rule, or a route in any table.
    routes_timer_.arm(std::min(routes_timer_.armed(), runtime::now() + kPlacesPause));
}

void HostAgents::act(const HostAction& action) {
    const Overloaded pass_on{
        [&](const AnnounceGroup& m) {
            for (const auto& resource : groups_.at(m.group).resources)
                resource->announce();
        },
        [&](const KeepAnnouncing& m) { host_.addresses().keep_announcing(m.on); },
        [&](const PrepareUnits& m) { preparation_.prepare(m.units); },
        [&](const KeepQuiet& m) { host_.addresses().keep_quiet(m.address, m.on); },
        [&](const UseRouteMetric& m) { host_.use_route_metric(m.metric); },
        [&](const EndDriverCall& m) { host_.drivers().end(m.id); },
        [&](const TestPlan& plan) {
            pace_ = plan.pace;
            if (tests_) tests_->plan(plan);
            std::multimap<std::string, GroupName> units;
            for (const auto& [group, service] : plan.services)
                for (const std::string& unit : service.units)
                    if (service.runs_here) units.emplace(unit, group);
            host_.units().follow_jobs(std::move(units));
        },
        [&](const StartDrain& m) { drains_.start(m, why_clients_would_suffer(m)); },
        [&](const ReloadServers& m) { drains_.reload(m); },
        [&](const EndDrain& m) { drains_.end(m); },
        [&](const OrderDisk& m) { reservations_.order(m); },
        [&](const ipc::ConnectionsSetup& m) { connections_.configure(m); },
        [&](const ipc::GroupHolders& m) { connections_.holders_are(m); },
        [&](const ipc::ConnectionPages& m) { connections_.pages_arrived(m); }};
    std::visit(pass_on, action);
}

std::optional<HostTrouble> HostAgents::trouble() const {
    std::optional<HostTrouble> found = connections_.trouble();
    for (const auto& [name, group] : groups_)
        for (const auto& resource : group.resources)
            if (!found) found = resource->trouble();
    if (!found) found = preparation_.trouble();
    return found || !policies_ ? found : policies_->trouble();
}

void HostAgents::leave_alone(const GroupName& group, bool on) {
    if (on)
        for (const auto& resource : groups_.at(group).resources)
            resource->leave_alone();
    GroupAgents::leave_alone(group, on);
}

void HostAgents::keep_running(const GroupName& group) {
    find_processes(group);
    const auto& resources = groups_.at(group).resources;
    for (std::size_t i = 0; i < resources.size(); i++)
        follow(resources[i]->keep_running(), group, i);
}

// ---- the processes of groups

// Nothing tells which of two scripts a process belongs to. The other one may have done something
// that no kill undoes. For a database it does not matter, because its replica can shut it out.
void HostAgents::find_processes(const GroupName& name) {
    Group& group = groups_.at(name);
    std::vector<std::string> paths;
    for (const auto& resource : group.resources)
        paths.push_back(resource->cgroup(name));
    for (std::size_t i = 0; i < paths.size(); i++)
        if (!paths[i].empty() &&
            (config::is_replicated(group.resources[i]->written()) ||
             std::ranges::count(paths, paths[i]) == 1) &&
            holds_whole_service(paths[i]))
            group.cgroups[i] = paths[i];
}

GroupCgroups HostAgents::cgroups_of(const GroupName& name) {
    const auto origins = host_.scripts().cgroups().origins_of(name);
    GroupCgroups found{.of_services = {}, .of_sockets = {origins.begin(), origins.end()}};
    std::string of_database;
    for (const auto& resource : groups_.at(name).resources) {
        found.published_ports.merge(resource->published_ports());
        const std::string path = resource->cgroup(name);
        if (config::is_replicated(resource->written()) && !path.empty()) of_database = path;
        if (path.empty() || !found.of_services.insert(path).second) continue;
        found.of_sockets.merge(cgroup_ids(path));
    }
    found.of_services.erase(of_database);
    return found;
}

bool HostAgents::can_kill(const GroupName& group, std::size_t resource) {
    find_processes(group);
    return groups_.at(group).cgroups.contains(resource);
}

void HostAgents::kill_processes(std::uint64_t id, const GroupName& group, std::size_t resource) {
    kills_[id] = groups_.at(group).cgroups.at(resource);
    kill_timer_.arm(runtime::now() + kBeforeKill);
}

void HostAgents::go_on_killing() noexcept {
    std::erase_if(kills_, [this](const auto& call) {
        const bool is_done = kill_for_good(call.second);
        if (is_done) answer({call.first, OperationDone::Outcome::kOk, ""});
        return is_done;
    });
    if (!kills_.empty()) kill_timer_.arm(runtime::now() + kBeforeKill);
}

// ---- changes of the host

// Returns an error if mounts cannot be watched. Unwatched routes are only logged.
Result<void> HostAgents::watch_host() {
    HostWatches wanted;
    for (const auto& [name, group] : groups_)
        for (const auto& resource : group.resources)
            resource->add_watches(wanted);
    if (auto done = host_.watch_routing(wanted); !done)
        sink_(Event{"routing-unwatched", Level::kError, done.error().text, {}});
    return host_.watch_mounts(wanted);
}

void HostAgents::notice(const HostChange& change) noexcept {
    if (change.kind == HostChange::Kind::kForeignJob) {
        if (tests_) tests_->was_reloaded(change.group);
        return;
    }
    if (change.kind == HostChange::Kind::kAgentFault)
        return faults_timer_.arm(std::min(faults_timer_.armed(), runtime::now() + kPlacesPause));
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
    look_at_routes();
    tell_places();
    // Ways last: with them nodes are compared (T4).
    look_at_carrier();
    if (ping_ways_.look(host_.addresses().kernel())) sink_(ping_ways_.places());
}

void HostAgents::tell_places() {
    faults_timer_.disarm();
    if (!host_.knows_kernel()) return;
    if (auto now = own_networks(host_.settings(), host_.addresses().kernel());
        std::exchange(networks_, now) != now)
        sink_(OwnNetworks{std::move(now)});
    for (auto& [name, group] : groups_) {
        if (is_released(name)) continue;
        const GroupPlaces places = places_of(name, group.resources, is_stopped(name));
        if (!places.no_unit.empty()) faults_timer_.arm(runtime::now() + kFaultsPause);
        if (places == group.told_places) continue;
        group.told_places = places;
        if (places.problem.empty()) group.lives_on.clear();
        for (const PlacedAddress& place : places.places)
            group.lives_on.insert(place.interface);
        sink_(places);
    }
}

void HostAgents::look_at_carrier() {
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
    sink_(NoCarrier{std::move(missing)});
}

// Only changes of the main table are reported to this process, so it also asks now and then.
void HostAgents::look_at_routes() noexcept {
    if (!tests_) return;
    routes_timer_.arm(runtime::now() + pace_.interval);
    if (!host_.knows_kernel()) return;
    std::set<std::string> interfaces{"lo"};  // which has the routed addresses
    for (const auto& [name, group] : groups_)
        interfaces.insert(group.lives_on.begin(), group.lives_on.end());
    const auto present = routed_families(host_.addresses().kernel(), interfaces);
    if (!present || present == default_routes_) return;
    const bool is_first = !std::exchange(default_routes_, present);
    sink_(DefaultRoutes{*present, is_first ? recall_routes() : 0});
}

std::uint32_t HostAgents::recall_routes() const {
    const auto text = runtime::read_state_file(state_path(spec_.run_dir, StateFile::kRoutes));
    const auto stored = whole_number<std::uint32_t>(text.value_or("").value_or("")).value_or(0);
    if ((stored & kOnlyOfHost) == 0)
        for (const auto& [name, group] : groups_)
            for (const auto& resource : group.resources)
                if (config::role_of(resource->written()) == config::ResourceRole::kRoute) return 0;
    return stored & (kIpv4Bit | kIpv6Bit);
}

}  // namespace hb::resource
