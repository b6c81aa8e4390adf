#include "tests/sim/kernel_agents.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/resolved.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/process.hpp"

namespace hb::sim {

KernelAgents::KernelAgents(Node& node, runtime::Clock& clock, const config::Settings& settings,
                           const std::vector<config::Group>& retired, resource::Sink sink)
    : GroupAgents(clock, std::move(sink)),
      node_(node),
      tests_(clock, [this]() noexcept { test_host(); }) {
    for (const GroupSpec& g : node.cluster().config().groups)
        for (std::size_t r = 0; r < g.resources; r++)
            in_kernel_[g.word(r)] = {g.name, r};
    for (config::DataSpec& spec : config::data_specs(
             settings_of(node.cluster().config(), node.cluster().config().timings())))
        data_.emplace("Replicated::" + spec.name, std::move(spec));
    dropped_ = node.cluster().config().drop_resource;
    node.kernel().seen_stopped().clear();
    begin(settings, retired);
    if (node.cluster().config().sick_timeout) tests_.arm(clock.now());
}

bool KernelAgents::acts() const {
    return node_.before_action(Kind::kResource);
}

void KernelAgents::configure(const config::Settings& settings, bool other_ping_nodes) {
    GroupAgents::configure(settings, other_ping_nodes);
    look_at_places();
}

void KernelAgents::start(const GroupName& group) {
    if (!acts()) return;
    node_.cluster().tell([&](Checker& c) { c.starts(node_.id(), group); });
    GroupAgents::start(group);
}

void KernelAgents::stop(const GroupName& group) {
    if (!acts()) return;
    if (!is_removed_part(group))
        node_.cluster().tell([&](Checker& c) { c.stops(node_.id(), group); });
    GroupAgents::stop(group);
}

void KernelAgents::forget_restarts(const GroupName& group) {
    node_.cluster().tell([&](Checker& c) { c.forgiven(node_.id(), group); });
    GroupAgents::forget_restarts(group);
}

void KernelAgents::act(const resource::HostAction& action) {
    std::visit(Overloaded{[&](const resource::AnnounceGroup& m) { announce(m.group); },
                          [&](const resource::KeepQuiet& m) {
                              quiet_.erase(m.address);
                              if (m.on) quiet_.insert(m.address);
                          },
                          [&](const resource::UseRouteMetric& m) { metric_ = m.metric; },
                          [&](const resource::TestPlan& m) { follow(m); },
                          [&](const resource::EndDriverCall& m) { end_driver_call(m.id); },
                          [&](const resource::StartDrain& m) {
                              if (acts()) node_.cluster().drains().start(node_.id(), m, sink_);
                          },
                          [&](const resource::ReloadServers& m) {
                              if (acts()) node_.cluster().drains().reload(node_.id(), m.group);
                          },
                          [&](const resource::EndDrain& m) {
                              if (acts()) node_.cluster().drains().end(node_.id(), m.group);
                          },
                          [&](const resource::OrderDisk& m) {
                              if (acts()) node_.cluster().storage().order(node_.id(), m, sink_);
                          },
                          [](const auto&) {}},
               action);
}

// A new device is read at once.
void KernelAgents::follow(const resource::TestPlan& plan) {
    if (std::exchange(plan_, plan).devices != plan.devices) tests_.arm(clock_.now());
}

void KernelAgents::announce(const GroupName& group) {
    const ClusterConfig& config = node_.cluster().config();
    const GroupSpec& spec = config.groups.at(config.group_index(group));
    if (!acts() || !spec.has_address) return;
    node_.cluster().service().send(node_.id(), {.request = true,
                                                .sender_mac = mac_of(node_.id()),
                                                .sender = spec.address,
                                                .target = spec.address,
                                                .to = std::nullopt});
}

resource::RunnerSettings KernelAgents::runner_settings(const config::Settings&,
                                                       const config::Group& group) const {
    const ClusterConfig& cluster = node_.cluster().config();
    const AgentTimes& agents = cluster.agents;
    resource::RunnerSettings s{.group = group.name,
                               .start_timeout = agents.timeout,
                               .stop_timeout = agents.timeout,
                               .status_timeout = agents.timeout,
                               .stop_retries = agents.stop_retries,
                               .stop_retry_delay = agents.stop_retry,
                               .restarts = agents.restarts,
                               .restart_window = agents.restart_window};
    for (const config::Resource& r : group.resources) {
        if (const auto data = data_.find(r.word); data != data_.end()) {
            s.resources.push_back({.word = r.word,
                                   .monitor = {.interval = agents.monitor, .trusted = true},
                                   .start_timeout = agents.timeout + 3 * data->second.patience,
                                   .identity = data->second.name,
                                   .is_database = !data->second.is_mirror()});
            continue;
        }
        if (r.type == kProviderType) {
            s.resources.push_back({.word = r.word,
                                   .alone = true,
                                   .monitor = {*node_.cluster().config().provider_interval},
                                   .identity = r.word,
                                   .provider = resource::Provider::kTellsWhere});
            continue;
        }
        const auto is_its_notice = [&](const GroupSpec& spec) {
            return spec.notice && r.word == spec.word(*spec.notice);
        };
        if (std::ranges::any_of(cluster.groups, is_its_notice)) {
            s.resources.push_back({.word = r.word,
                                   .alone = true,
                                   .monitor = {.interval = agents.monitor},
                                   .identity = r.word,
                                   .copies = agents.copies_are_watched ? resource::Copies::kAsked
                                                                       : resource::Copies::kIgnored,
                                   .is_notice = true});
            continue;
        }
        const bool is_address = config::is_address_type(r.type);
        s.resources.push_back(
            {.word = r.word,
             .alone = r.type == kAddressType,
             .monitor = {.interval = agents.monitor,
                         .trusted = r.type == kAddressType || !agents.are_scripts},
             .identity = r.word,
             .copies =
                 agents.copies_are_watched ? resource::Copies::kAsked : resource::Copies::kIgnored,
             .is_address = is_address,
             .is_unit = !is_address && !agents.are_scripts && !config::mount_of(r),
             .is_script = !is_address && agents.are_scripts,
             .is_routed = is_address && r.type != kAddressType});
    }
    return s;
}

void KernelAgents::has_resources(const config::Group& group, const GroupName&) {
    std::vector<std::string>& words = words_[group.name];
    words.clear();
    for (const config::Resource& r : group.resources)
        words.push_back(r.word);
}

void KernelAgents::run(std::uint64_t id, const resource::RunOperation& operation) {
    // The number of the call stands for its process group.
    const auto group = static_cast<std::int32_t>(id);
    if (!acts()) return;
    if (operation.of_provider) {
        resource::RunOperation call = operation;
        call.id = id;
        return node_.cluster().provider().call(
            node_.id(), call, [this](const resource::OperationDone& done) { answer(done); });
    }
    const std::string& word = words_.at(operation.group).at(operation.resource);
    if (const auto data = data_.find(word); data != data_.end())
        return sink_(
            resource::DataOperation{id, data->second, operation.operation, operation.timeout});
    node_.tell_master(Kind::kResource, ipc::CallStarted{.group = group});
    resource::RunOperation call = operation;
    call.id = id;
    if (const auto place = in_kernel_.find(word); place != in_kernel_.end())
        std::tie(call.group, call.resource) = place->second;
    if (call.operation == resource::Operation::kStart && call.resource == 0)
        node_.kernel().set_route_metric(node_.cluster().config().group_index(call.group), metric_);
    node_.cluster().tell([&](Checker& c) { c.called(node_.id(), call); });
    node_.kernel().run(call, [this, group, call, &node = node_, life = node_.life(Kind::kResource)](
                                 const resource::OperationDone& done) {
        // A table learns of a new holder from its announcements, or later from its clients'
        // traffic.
        const ClusterConfig& config = node.cluster().config();
        const GroupSpec& spec = config.groups.at(config.group_index(call.group));
        if (call.operation == resource::Operation::kStart && call.resource == 0 &&
            done.outcome == resource::OperationDone::Outcome::kOk && spec.has_address)
            node.cluster().service().learn(spec.address, node.id());
        const Duration lag = config.channel.draw(node.cluster().world().prng());
        node.post(Kind::kResource, life, lag, [this, group, call, done](auto&&...) {
            if (call.operation == resource::Operation::kStart && call.resource == 0 &&
                done.outcome == resource::OperationDone::Outcome::kOk &&
                node_.cluster().service().quality().table != ArpTable::kNone)
                announce(call.group);
            if (done.outcome == resource::OperationDone::Outcome::kNotRunning)
                node_.kernel().seen_stopped().emplace(
                    node_.cluster().config().group_index(call.group), call.resource);
            node_.tell_master(Kind::kResource, ipc::CallFinished{group});
            answer(done);
            look_at_bgp();
        });
    });
}

void KernelAgents::cancel(std::uint64_t id) {
    node_.kernel().end_start(id);
    node_.cluster().provider().cancel(node_.id(), id);
    if (!data_.empty()) sink_(resource::DataOperationCancelled{id});
}

void KernelAgents::note_started(const std::string& word, bool on) {
    std::set<std::string>& words = node_.cluster().provider().started_on(node_.id());
    words.erase(word);
    if (on) words.insert(word);
}

bool KernelAgents::was_started(const std::string& word) const {
    return node_.cluster().provider().started_on(node_.id()).contains(word);
}

void KernelAgents::call_driver(const resource::DriverCall& call, const std::string& /*password*/) {
    constexpr std::int32_t kFirstDriverGroup = 1'000'000;  // behind those of the agents
    const std::int32_t group = kFirstDriverGroup + static_cast<std::int32_t>(call.id);
    if (!acts()) return;
    node_.tell_master(Kind::kResource, ipc::CallStarted{.group = group});
    const std::vector<SimStore*>& all = node_.cluster().stores();
    (*std::ranges::find(all, call.spec.name, &SimStore::name))
        ->call(
            node_.id(), call,
            [this, group, &node = node_,
             life = node_.life(Kind::kResource)](const resource::DriverDone& done) {
                Cluster& cluster = node.cluster();
                node.post(Kind::kResource, life,
                          cluster.config().channel.draw(cluster.world().prng()),
                          [this, group, done](auto&&...) {
                              node_.tell_master(Kind::kResource, ipc::CallFinished{group});
                              sink_(done);
                          });
            },
            [this, &node = node_,
             life = node_.life(Kind::kResource)](const resource::DriverAdvanced& advanced) {
                node.post(Kind::kResource, life, Duration::zero(),
                          [this, advanced](auto&&...) { sink_(advanced); });
            });
}

void KernelAgents::end_driver_call(std::uint64_t id) {
    if (!acts()) return;
    for (SimStore* const store : node_.cluster().stores())
        store->end_call(node_.id(), id);
}

// ---- sick hosts

bool KernelAgents::can_kill(const GroupName& group, std::size_t resource) {
    const ClusterConfig& config = node_.cluster().config();
    const std::string& word = words_.at(group).at(resource);
    if (data_.contains(word)) return !config.has_mirrors;
    if (!in_kernel_.contains(word)) return false;  // the address of a provider
    const auto& [name, index] = in_kernel_.at(word);
    return config.services_can_be_killed &&
           index >= config.groups[config.group_index(name)].first_service();
}

void KernelAgents::kill_processes(std::uint64_t id, const GroupName& group, std::size_t resource) {
    if (!acts()) return;
    const std::string& word = words_.at(group).at(resource);
    if (const auto data = data_.find(word); data != data_.end()) {
        (*std::ranges::find(node_.cluster().stores(), data->second.name, &SimStore::name))
            ->clean_up(node_.id());
    } else {
        const auto& [name, index] = in_kernel_.at(word);
        node_.kernel().kill_service(node_.cluster().config().group_index(name), index);
    }
    answer({id, resource::OperationDone::Outcome::kOk, ""});
}

void KernelAgents::test_host() noexcept {
    using enum resource::Ailment;
    const MonoTime now = clock_.now();
    const SimKernel& kernel = node_.kernel();
    tests_.arm(now + plan_.pace.interval / 2);
    const bool is_well = kernel.illness() == Illness::kNone && plan_.doubted.empty();
    const bool has_other_devices = std::exchange(devices_, plan_.devices) != plan_.devices;
    if (std::exchange(was_well_, is_well) && is_well && !has_other_devices) return;  // no news
    const auto before = std::exchange(hanging_since_, {});
    const auto test = [&](const std::string& directory, bool hangs) -> resource::Finding {
        if (!hangs) return {};
        const MonoTime since = hanging_since_[directory] =
            before.contains(directory) ? before.at(directory) : now;
        return {now - since < plan_.pace.lasting ? kLate : kHangs, "a disk hangs"};
    };
    resource::HostTested tested{test("state", kernel.state_hangs())};
    for (const std::string& volume : plan_.volumes)
        tested.volumes[volume] = test(volume, kernel.volume_hangs());
    for (const std::string& device : plan_.devices) {
        resource::Finding& found = tested.devices[device];
        found = test(device, kernel.shared_disks_hang());
        found.is_read = !kernel.shared_disks_hang();
        if (found.is_read) read_.insert(device);
        found.is_first = !read_.contains(device);
    }
    sink_(tested);
    sink_(kernel.shared_disks_hang() ? resource::GroupsStuck{plan_.suspects}
                                     : resource::GroupsStuck{});
    sink_(resource::DefaultRoutes{kernel.illness() == Illness::kNoRoute ? 0U : 1U, 1U});
}

// ---- places

void KernelAgents::look_at_places() {
    const ClusterConfig& config = node_.cluster().config();
    for (const auto& [name, words] : words_) {
        if (is_released(name)) continue;
        resource::GroupPlaces places{.group = name};
        for (const GroupSpec& g : config.groups)
            if (g.has_address && std::ranges::find(words, g.word(0)) != words.end()) {
                places.places.push_back({g.address, kServiceInterface});
                places.macs = {mac_of(node_.id())};
            }
        sink_(places);
    }
    sink_(resource::OwnNetworks{
        {{{host_address(node_.id()), kServiceInterface}, 24, mac_of(node_.id())}}});
    looked_ = true;
    look_at_carrier();
    if (!config.ping_nodes) return;
    resource::PingPlaces ways;
    for (std::uint32_t h = 0; h < config.ping_hosts; h++)
        ways.interfaces[fmt::format("router{}", h)] = {
            node_.cluster().service().is_far(h) ? kFarInterface : kServiceInterface};
    sink_(ways);
}

void KernelAgents::look_at_carrier() {
    if (!looked_) return;
    resource::NoCarrier missing;
    if (!node_.carrier()) missing.interfaces.insert(kServiceInterface);
    sink_(missing);
    look_at_bgp();
}

// The session with the router lasts as long as the carrier of the service cable.
void KernelAgents::look_at_bgp() {
    const std::vector<GroupSpec>& groups = node_.cluster().config().groups;
    if (std::ranges::none_of(groups, &GroupSpec::is_routed)) return;
    const bool is_up = node_.carrier();
    BgpState state{.daemon = "BIRD",
                   .sessions = {{"router", is_up ? kEstablished : "Idle", is_up}}};
    for (std::size_t g = 0; g < groups.size(); g++)
        if (is_up && groups[g].is_routed && node_.kernel().up(g, 0))
            state.routes.push_back({groups[g].address, node_.kernel().route_metric(g)});
    sink_(state);
}

}  // namespace hb::sim
