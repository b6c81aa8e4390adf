#include "daemons/hb-resource/groups/host_agents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/config/ocf_times.hpp"
#include "common/config/script_environment.hpp"
#include "common/config/script_facts.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/groups/call_settings.hpp"
#include "daemons/hb-resource/groups/script_rules.hpp"

namespace hb::resource {

namespace {

// After a change of links or routes: they come in bursts.
constexpr Duration kPlacesPause = 50ms;

// Does its status keep a contract? Of scripts that is not known.
bool is_trusted(const config::Resource& resource, const config::AgentDirectories& directories) {
    const auto found = config::find_agent(resource, directories);
    return found && found->kind != config::AgentKind::kScript;
}

// What is built in leaves no process behind that could end.
bool is_service(const config::Resource& resource, const config::AgentDirectories& directories) {
    const auto found = config::find_agent(resource, directories);
    return found && found->kind != config::AgentKind::kBuiltIn &&
           found->path != directories.hb_agent;
}

// "route WORDS" or "rule WORDS"; empty: it is neither.
std::string routing_entry(const config::Resource& resource,
                          const config::AgentDirectories& directories) {
    const bool is_route = resource.type == "VirtualRoute";
    if (!is_route && resource.type != "VirtualRule") return {};
    const auto found = config::find_agent(resource, directories);
    if (!found || found->path != directories.hb_agent) return {};
    const char* const name = is_route ? "route" : "rule";
    const auto words =
        std::ranges::find(found->parameters, name, &std::pair<std::string, std::string>::first);
    return words == found->parameters.end() ? std::string()
                                            : fmt::format("{} {}", name, words->second);
}

bool is_in_another_group(const std::string& entry, const GroupName& name,
                         const config::Settings& settings,
                         const config::AgentDirectories& directories) {
    return std::ranges::any_of(settings.groups, [&](const config::Group& group) {
        return group.name != name &&
               std::ranges::any_of(group.resources, [&](const config::Resource& other) {
                   return routing_entry(other, directories) == entry;
               });
    });
}

std::string identity_of(const config::Resource& resource,
                        const config::AgentDirectories& directories) {
    if (const auto spec = config::address_of(resource)) return spec->address.to_string();
    if (std::string entry = routing_entry(resource, directories); !entry.empty()) return entry;
    const auto found = config::find_agent(resource, directories);
    return found && found->kind == config::AgentKind::kUnit ? found->unit : resource.word;
}

// Of the other built-in agents no other program makes a copy: a route that is like ours is the
// host's own.
Copies copies_of(const config::Resource& resource, const config::AgentDirectories& directories) {
    if (config::address_of(resource)) return Copies::kAddress;
    const auto found = config::find_agent(resource, directories);
    if (found && found->kind == config::AgentKind::kUnit) return Copies::kUnit;
    if (found && found->path == directories.hb_agent && found->type != "Filesystem")
        return Copies::kIgnored;
    return Copies::kAsked;
}

config::CallTimes asked_for(const config::Resource& resource,
                            const config::AgentDirectories& directories) {
    const auto agent = config::find_agent(resource, directories);
    if (!agent || agent->kind != config::AgentKind::kOcf) return {};
    return config::ocf_times(config::script_text(agent->path));
}

// A parameter of an agent of that type, whosever it is; empty: it is of another type.
std::string parameter_of(const config::Resource& resource,
                         const config::AgentDirectories& directories, std::string_view type,
                         std::string_view name) {
    const auto found = config::find_agent(resource, directories);
    if (!found || found->type != type) return {};
    const auto parameter =
        std::ranges::find(found->parameters, name, &std::pair<std::string, std::string>::first);
    return parameter == found->parameters.end() ? std::string() : parameter->second;
}

}  // namespace

bool has_status(const config::Resource& resource, const config::AgentDirectories& directories) {
    const auto found = config::find_agent(resource, directories);
    return !found || found->kind != config::AgentKind::kScript ||
           config::knows_status(config::script_text(found->path));
}

HostAgents::HostAgents(runtime::EventLoop& loop, const config::Settings& settings, const Spec& spec,
                       Callbacks callbacks)
    : GroupAgents(loop, std::move(callbacks)),
      loop_(loop),
      spec_(spec),
      directories_(spec.directories),
      started_(spec.run_dir, [this](const Event& event) noexcept { callbacks_.on_event(event); }),
      scripts_(
          loop, config::script_environment(settings, spec.self, spec.config_dir), spec.cgroup_tree,
          {.on_done = [this](const OperationDone& done) noexcept { ended(done); },
           .on_event = [this](const Event& event) noexcept { callbacks_.on_event(event); },
           .call_started =
               [this](pid_t pid, std::uint32_t cgroup) noexcept {
                   return callbacks_.call_started(pid, cgroup);
               },
           .call_finished = [this](pid_t pid) noexcept { callbacks_.call_finished(pid); },
           .on_slow = [this](const GroupTrouble& line) noexcept { callbacks_.on_trouble(line); }}),
      units_(loop, {.on_done = [this](const OperationDone& done) noexcept { ended(done); },
                    .on_event = [this](const Event& event) noexcept { callbacks_.on_event(event); },
                    .on_change =
                        [this](const GroupName& group, const std::string& word) noexcept {
                            unit_changed(group, word);
                        }}),
      ping_ways_(settings.pings),
      places_timer_(loop, [this]() noexcept { look_at_places(); }) {
    begin(settings, spec.retired);
}

RunnerSettings HostAgents::runner_settings(const config::Settings& settings,
                                           const config::Group& group) const {
    RunnerSettings runner = spec_.limits;
    runner.group = group.name;
    runner.preferred = settings.node_name(group.preferred);
    runner.restarts = settings.monitoring.restarts;
    runner.restart_window = settings.monitoring.restart_window;
    for (const config::Resource& resource : group.resources) {
        const bool is_address = config::address_of(resource).has_value();
        const config::CallTimes times =
            call_times(settings, resource, asked_for(resource, directories_));
        const std::string entry = routing_entry(resource, directories_);
        runner.resources.push_back(
            {.word = resource.word,
             .together = is_address,
             .alone = is_address,
             .monitor = {.interval = has_status(resource, directories_)
                                         ? monitor_interval(settings.monitoring, resource)
                                         : Duration::zero(),
                         .trusted = is_trusted(resource, directories_),
                         .is_service = is_service(resource, directories_)},
             .start_timeout = times.start,
             .stop_timeout = times.stop,
             .status_timeout = times.status,
             .identity = identity_of(resource, directories_),
             .copies = copies_of(resource, directories_),
             .is_guarded = !entry.empty(),
             .is_shared =
                 !entry.empty() && is_in_another_group(entry, group.name, settings, directories_)});
    }
    return runner;
}

void HostAgents::configure(const config::Settings& settings, bool other_ping_nodes) {
    scripts_.set_environment(config::script_environment(settings, spec_.self, spec_.config_dir));
    GroupAgents::configure(settings, other_ping_nodes);
    if (other_ping_nodes) ping_ways_ = PingWays(settings.pings);
    look_at_places();
}

// ---- which resources there are

HostAgents::Resource HostAgents::make_resource(const config::Resource& written) const {
    Resource made{
        .written = written,
        .identity = identity_of(written, directories_),
        .mount_point = parameter_of(written, directories_, "Filesystem", "directory"),
        .source = IpAddress::parse(parameter_of(written, directories_, "IPsrcaddr", "ipaddress"))};
    if (const auto address = config::address_of(written)) {
        made.is_address = true;
        made.address = *address;
    }
    made.is_routing = !routing_entry(written, directories_).empty();
    made.has_status = has_status(written, directories_);
    if (const auto agent = config::find_agent(written, directories_);
        agent && agent->kind == config::AgentKind::kScript)
        made.has_word_for_running = has_word_for_running(config::script_text(agent->path));
    return made;
}

void HostAgents::has_resources(const config::Group& group, const GroupName& whole) {
    Group& made = groups_[group.name];
    std::vector<Resource> known =
        whole.empty() ? std::exchange(made.resources, {}) : groups_.at(whole).resources;
    made.resources.clear();
    for (const config::Resource& written : group.resources) {
        const auto same = std::ranges::find_if(
            known, [&](const Resource& r) { return r.written.word == written.word; });
        made.resources.push_back(same == known.end() ? make_resource(written) : *same);
        if (same != known.end()) known.erase(same);
    }
    made.places_told = false;
    made.whole = whole;
}

void HostAgents::regroup(const config::Settings& settings, const config::Regrouping& change) {
    GroupAgents::regroup(settings, change);
    if (auto done = watch_mounts(); !done)
        callbacks_.on_event({"mounts-unwatched", Level::kError, done.error().text, {}});
    if (auto done = watch_routing(); !done)
        callbacks_.on_event({"routing-unwatched", Level::kError, done.error().text, {}});
}

Result<std::unique_ptr<HostAgents>> HostAgents::open(runtime::EventLoop& loop,
                                                     const config::Settings& settings,
                                                     const Spec& spec, Callbacks callbacks) {
    std::unique_ptr<HostAgents> agents(new HostAgents(loop, settings, spec, std::move(callbacks)));
    HostAgents* const self = agents.get();
    auto addresses = AddressService::open(
        loop,
        {.on_done =
             [self](const AddressDone& done) noexcept {
                 self->ended({done.id, done.outcome, done.detail});
             },
         .on_event = [self](const Event& event) noexcept { self->callbacks_.on_event(event); },
         .on_change =
             [self]() noexcept {
                 // Of a thousand addresses that come or go, no link changes.
                 if (self->addresses_ &&
                     self->addresses_->kernel().links_version() != self->links_seen_)
                     self->look_at_carrier();
                 if (self->places_timer_.armed() == kForever)
                     self->places_timer_.arm(runtime::now() + kPlacesPause);
             },
         .on_synced = [self]() noexcept { self->look_at_places(); },
         .on_address =
             [self](const IpAddress& address) noexcept {
                 self->look_for_copy(address.to_string());
             }});
    if (!addresses) return std::unexpected(addresses.error());
    agents->addresses_ = std::move(*addresses);
    if (auto done = agents->watch_mounts(); !done) return std::unexpected(done.error());
    if (auto done = agents->watch_routing(); !done)
        self->callbacks_.on_event({"routing-unwatched", Level::kError, done.error().text, {}});
    return agents;
}

void HostAgents::announce(const GroupName& group) {
    for (const Resource& resource : groups_.at(group).resources)
        if (resource.is_address) addresses_->announce(resource.address);
}

void HostAgents::leave_alone(const GroupName& group, bool on) {
    if (on)
        for (const Resource& resource : groups_.at(group).resources)
            if (resource.is_address) addresses_->let_be(resource.address);
    GroupAgents::leave_alone(group, on);
}

// ---- calls

void HostAgents::keep_running(const GroupName& group) {
    for (Resource& resource : groups_.at(group).resources) {
        resource.was_source = resource.source.has_value();
        if (resource.is_address) addresses_->hold(resource.address);
        if (!resource.mount_point.empty() && mounts_) mounts_->expect(resource.mount_point);
    }
    if (std::exchange(groups_.at(group).may_have_lost_routing, false)) look_at_routing(group);
}

void HostAgents::run(std::uint64_t id, const RunOperation& operation) {
    const Resource& resource = groups_.at(operation.group).resources[operation.resource];
    // What was started here does not change by a copy, and its errors are no news.
    if (!resource.is_address && !operation.of_copy)
        calls_[id] = {resource.written.word, operation.group, operation.operation};
    if (resource.is_address) {
        if (operation.of_copy && is_hosts_own(resource.address))
            return ended({id, OperationDone::Outcome::kUnknown, "it is the host's own"});
        addresses_->run(
            {id, operation.operation, resource.address, runtime::now() + operation.timeout});
        return;
    }
    // Looked for each time: it may have been put there, or taken away, since.
    const auto agent = config::find_agent(resource.written, directories_);
    if (!agent) {
        if (!operation.of_copy)
            callbacks_.on_event({"script-missing",
                                 Level::kError,
                                 agent.error().text,
                                 {{"HB_GROUP", operation.group}}});
        return ended({id, OperationDone::Outcome::kFailed, agent.error().text});
    }
    if (operation.operation == Operation::kStatus && !resource.has_status)
        return ended({id,
                      started_.may_run(resource.written.word) ? OperationDone::Outcome::kRunning
                                                              : OperationDone::Outcome::kNotRunning,
                      ""});
    if (operation.operation == Operation::kStart) {
        if (std::string idle = config::why_idle(*agent, directories_); !idle.empty())
            return ended({id, OperationDone::Outcome::kFailed, std::move(idle)});
        started_.starting(resource.written.word);
    }
    if (agent->kind == config::AgentKind::kUnit)
        return units_.run({.id = id,
                           .operation = operation.operation,
                           .unit = agent->unit,
                           .word = resource.written.word,
                           .group = operation.group,
                           .timeout = operation.timeout,
                           .interval = operation.interval});
    run_script(id, operation, *agent, resource);
}

void HostAgents::run_script(std::uint64_t id, const RunOperation& operation,
                            const config::FoundAgent& agent, const Resource& resource) {
    ScriptOperation script{.id = id,
                           .operation = operation.operation,
                           .script = agent.path,
                           .args = agent.args,
                           .word = resource.written.word,
                           .group = operation.group,
                           .is_init_script = config::is_init_script(agent, directories_),
                           .has_word_for_running = resource.has_word_for_running,
                           .never_came_up = started_.never_came_up(resource.written.word),
                           .error_when_stopped = started_.error_when_stopped(resource.written.word),
                           .timeout = operation.timeout,
                           .interval = operation.interval};
    script.is_quiet = operation.of_copy && operation.operation == Operation::kStatus;
    script.knows_better =
        script.is_init_script && !config::find_unit(resource.written.type, directories_);
    const GroupName& whole = groups_.at(operation.group).whole;
    if (agent.kind == config::AgentKind::kOcf)
        script.ocf = {.provider = agent.provider,
                      .type = agent.type,
                      .instance = config::ocf_instance(whole.empty() ? operation.group : whole,
                                                       resource.written.word),
                      .parameters = agent.parameters};
    scripts_.run(std::move(script));
}

// A lease or a router has given it to the host, or it is where LVS keeps it: on a dummy or a
// tunnel.
bool HostAgents::is_hosts_own(const config::AddressSpec& spec) const {
    const KernelTable& kernel = addresses_->kernel();
    return std::ranges::any_of(kernel.find(spec.address), [&](const KernelAddress& found) {
        const KernelLink* const link = kernel.link(found.link);
        const bool is_hidden = link != nullptr && !link->can_arp && link->name != "lo";
        return found.valid.has_value() || (is_hidden && spec.interface.empty());
    });
}

// The kernel answers for an address at once.
void HostAgents::cancel(std::uint64_t id) {
    scripts_.cancel(id);
    units_.cancel(id);
}

void HostAgents::ended(OperationDone done) {
    if (auto call = calls_.extract(done.id); !call.empty()) {
        const auto& [word, group, operation] = call.mapped();
        started_.judge(word, group, operation, done);
    }
    answer(std::move(done));
}

// ---- units

// It may be our own doing: then the group is not monitored at the moment, and nothing is asked.
void HostAgents::unit_changed(const GroupName& group, const std::string& word) noexcept {
    const auto known = groups_.find(group);
    if (known == groups_.end()) return;
    const std::vector<Resource>& resources = known->second.resources;
    for (std::size_t i = 0; i < resources.size(); i++) {
        if (resources[i].written.word != word) continue;
        look(group, i);
        look_for_copy(resources[i].identity);
    }
}

// ---- mounts

Result<void> HostAgents::watch_mounts() {
    std::set<std::string> mount_points;
    for (const auto& [name, group] : groups_)
        for (const Resource& resource : group.resources)
            if (!resource.mount_point.empty()) mount_points.insert(resource.mount_point);
    if (mount_points == mount_points_) return {};
    if (mount_points.empty()) {
        mounts_.reset();
        mount_points_.clear();
        return {};
    }
    MountChanges directories;
    for (const std::string& directory : mount_points)
        directories.watch(directory);
    auto opened = MountWatch::open(
        loop_, std::move(directories),
        [this](const std::string& directory) noexcept { mount_changed(directory); });
    if (!opened) return std::unexpected(opened.error());
    mounts_ = std::move(*opened);
    mount_points_ = std::move(mount_points);
    return {};
}

// It may be our own doing: then the group is not monitored at the moment, and nothing is asked.
void HostAgents::mount_changed(const std::string& directory) noexcept {
    for (auto& [name, group] : groups_)
        for (std::size_t i = 0; i < group.resources.size(); i++) {
            if (group.resources[i].mount_point != directory) continue;
            look(name, i);
            look_for_copy(group.resources[i].identity);
        }
}

// ---- routes

Result<void> HostAgents::watch_routing() {
    const bool any = std::ranges::any_of(groups_, [](const auto& group) {
        return std::ranges::any_of(group.second.resources, &Resource::is_routing);
    });
    if (!any || routing_) return {};
    auto opened = RoutingWatch::open(loop_, [this]() noexcept {
        for (auto& [name, group] : groups_) {
            group.may_have_lost_routing = true;
            look_at_routing(name);
        }
    });
    if (!opened) return std::unexpected(opened.error());
    routing_ = std::move(*opened);
    return {};
}

void HostAgents::look_at_routing(const GroupName& name) {
    const std::vector<Resource>& resources = groups_.at(name).resources;
    for (std::size_t i = 0; i < resources.size(); i++)
        if (resources[i].is_routing) look(name, i);
}

// The kernel takes routes away with the address that is their source; others change them. As with
// mounts, it may be our own doing.
void HostAgents::look_at_sources() {
    for (auto& [name, group] : groups_)
        for (std::size_t i = 0; i < group.resources.size(); i++) {
            Resource& resource = group.resources[i];
            if (!resource.source) continue;
            const KernelTable& kernel = addresses_->kernel();
            const bool is_source = kernel.is_source(*resource.source);
            const std::uint64_t losses = kernel.losses_of_source(*resource.source);
            const bool lost = std::exchange(resource.source_losses, losses) != losses;
            const bool none = std::exchange(resource.was_source, is_source) && !is_source;
            if (!lost && !none) continue;
            look(name, i);
        }
}

// ---- places

void HostAgents::look_at_places() noexcept {
    places_timer_.disarm();
    if (!addresses_ || !addresses_->synced()) return;
    look_at_sources();
    for (auto& [name, group] : groups_) {
        if (is_released(name)) continue;
        GroupPlaces places = places_of(name, group);
        if (group.places_told && places == group.places) continue;
        group.places = places;
        group.places_told = true;
        if (places.problem.empty()) group.lives_on.clear();
        for (const PlacedAddress& place : places.places)
            group.lives_on.insert(place.interface);
        callbacks_.on_places(places);
    }
    // Ways last: with them nodes are compared (T4).
    look_at_carrier();
    if (ping_ways_.look(addresses_->kernel()) && callbacks_.on_ping_places)
        callbacks_.on_ping_places(ping_ways_.places());
}

void HostAgents::look_at_carrier() {
    if (!callbacks_.on_no_carrier || !addresses_ || !addresses_->synced()) return;
    links_seen_ = addresses_->kernel().links_version();
    std::set<std::string> missing;
    for (const auto& [name, group] : groups_)
        if (!is_released(name)) missing.insert(group.lives_on.begin(), group.lives_on.end());
    std::erase_if(missing, [this](const std::string& interface) {
        const KernelLink* link = addresses_->kernel().link(interface);
        return link != nullptr && link->up && link->carrier;
    });
    if (missing == no_carrier_) return;
    no_carrier_ = missing;
    callbacks_.on_no_carrier(NoCarrier{std::move(missing)});
}

GroupPlaces HostAgents::places_of(const GroupName& name, const Group& group) const {
    GroupPlaces result{.group = name};
    for (const Resource& resource : group.resources) {
        std::string problem;
        if (resource.is_address) {
            const Result<PlacedAddress> where = addresses_->place(resource.address);
            if (!where)
                problem = where.error().text;
            else if (const KernelLink* link = addresses_->kernel().link(where->interface)) {
                result.macs.insert(link->mac);
                if (!link->can_arp) result.without_neighbours.insert(link->name);
            }
            if (where) result.places.push_back(*where);
        } else if (auto agent = config::find_agent(resource.written, directories_); !agent) {
            problem = agent.error().text;
        }
        if (result.problem.empty()) result.problem = problem;
    }
    return result;
}

}  // namespace hb::resource
