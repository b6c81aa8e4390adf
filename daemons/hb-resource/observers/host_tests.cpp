#include "daemons/hb-resource/observers/host_tests.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-resource/host/processes.hpp"

namespace hb::resource {
namespace {

constexpr int kIntervalsPerPortLook = 2;
constexpr int kKnockedAddresses = 2;      // of a group
constexpr std::size_t kMostKnocks = 256;  // each takes a file descriptor

bool listens_at(const TcpListener& one, const std::vector<IpAddress>& addresses) {
    return !one.address || std::ranges::contains(addresses, *one.address);
}

// They are kept apart from the group's own, by which the suite finds a stuck or failed group.
GroupCgroups cgroups_of_units(const ServicePlan& plan) {
    GroupCgroups found;
    for (const std::string& unit : plan.units)
        if (const std::string path = cgroup_of_unit(unit); !path.empty()) {
            found.of_services.insert(path);
            found.of_sockets.merge(cgroup_ids(path));
        }
    return found;
}

std::vector<TcpListener> listeners_of_units(const ServicePlan& plan, std::vector<TcpListener> all) {
    const std::set<std::uint64_t> own = cgroups_of_units(plan).of_sockets;
    std::erase_if(all, [&](const TcpListener& one) { return !own.contains(one.cgroup); });
    return all;
}

bool is_certbot_running() {
    const runtime::UniqueFd file(
        ::open("/etc/letsencrypt/.certbot.lock", O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    struct flock lock = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
    return file && ::fcntl(file.get(), F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

}  // namespace

std::string why_clients_would_suffer(const StartDrain& drain) {
    if (drain.against.empty()) return {};
    std::vector<IpAddress> addresses;
    for (const PlacedAddress& place : drain.places)
        addresses.push_back(place.address);
    const auto listeners = tcp_listeners();
    for (const config::Service& service : drain.against) {
        const std::set<std::uint64_t> own = cgroups_of_units({.units = {service.unit}}).of_sockets;
        // Docker or a socket unit may hold the port that the service's check names.
        const auto is_open_to_clients = [&](const TcpListener& one) {
            return listens_at(one, addresses) &&
                   (own.contains(one.cgroup) || std::ranges::contains(service.ports, one.port));
        };
        if (!listeners || std::ranges::any_of(*listeners, is_open_to_clients))
            return fmt::format(
                "runs {}, which is no known web server or proxy, and the 'drain' line does not "
                "name the group",
                service.name);
    }
    return {};
}

HostTests::HostTests(runtime::EventLoop& loop, const std::string& state_dir, Sink sink,
                     CgroupsOf cgroups_of, IsOwn is_own)
    : loop_(loop),
      sink_(std::move(sink)),
      cgroups_of_(std::move(cgroups_of)),
      is_own_(std::move(is_own)),
      tell_(loop, [this]() noexcept { tell(); }),
      state_(loop, plan_, state_dir, SelfTest::kRead, [this] { tell_.schedule(); }),
      suspects_timer_(loop, [this]() noexcept { look_at_suspects(); }),
      ports_timer_(loop, [this]() noexcept { look_at_ports(); }),
      visits_timer_(loop, [this]() noexcept { look_at_visits(); }),
      taken_timer_(loop, [this]() noexcept { look_at_taken_ports(); }) {}

void HostTests::plan(const TestPlan& plan) {
    if (plan.suspects != plan_.suspects) suspects_timer_.arm(runtime::now());
    if (plan_.services.empty() && !plan.services.empty())
        ports_timer_.arm(runtime::now() + plan.pace.interval / 3);
    if (plan.failed != plan_.failed) taken_timer_.arm(runtime::now());
    for (const auto& [group, service] : plan.services)
        if (const auto before = plan_.services.find(group);
            service.missed != (before == plan_.services.end() ? Ports() : before->second.missed))
            visits_timer_.arm(runtime::now());
    if (plan.neighbours != plan_.neighbours) neighbours_.plan(plan.neighbours);
    plan_ = plan;

    std::erase_if(taken_, [&](const auto& one) { return !plan.failed.contains(one.first); });
    std::erase_if(volumes_, [&](const auto& one) { return !plan.volumes.contains(one.first); });
    for (const std::string& path : plan.volumes)
        volumes_.try_emplace(path, loop_, plan_, path, SelfTest::kVolume,
                             [this] { tell_.schedule(); });
    std::erase_if(devices_, [&](const auto& one) { return !plan.devices.contains(one.first); });
    for (const std::string& path : plan.devices)
        devices_.try_emplace(path, loop_, plan_, path, SelfTest::kDevice,
                             [this] { tell_.schedule(); });
    std::erase_if(services_, [&](const auto& one) {
        const auto planned = plan.services.find(one.first);
        return planned == plan.services.end() || planned->second.run != one.second.told.run;
    });
    for (const auto& [group, service] : plan.services)
        services_.try_emplace(group, Service{.told = {group, service.run}});
    tell_.schedule();
}

void HostTests::was_reloaded(const GroupName& group) {
    reloaded_at_[group] = runtime::now();
}

// Each finding may be answered with another plan, so all are collected first.
void HostTests::tell() noexcept {
    std::vector<OwnershipInput> news;
    HostTested tested{state_.finding()};
    for (const auto& [path, test] : volumes_)
        if (test.finding().ailment != Ailment::kNone) tested.volumes[path] = test.finding();
    for (const auto& [path, test] : devices_)
        tested.devices[path] = test.finding();
    if (std::exchange(told_, tested) != tested) news.emplace_back(tested);
    for (auto& [group, service] : services_) {
        const PortsSeen seen{group,
                             service.told.run,
                             service.record.good(),
                             service.record.bad(),
                             service.listens,
                             reloaded_at_.contains(group) ? reloaded_at_.at(group) : kNever,
                             service.wide_ports,
                             service.taken.ports(),
                             service.record.missed(),
                             service.record.visited(),
                             service.narrow.ports()};
        if (std::exchange(service.told, seen) != seen) news.emplace_back(seen);
    }
    for (const OwnershipInput& finding : news)
        sink_(finding);
}

void HostTests::look_at_suspects() noexcept {
    if (!plan_.suspects.empty()) suspects_timer_.arm(runtime::now() + plan_.pace.interval / 3);
    std::set<GroupName> stuck;
    for (const GroupName& group : plan_.suspects)
        if (!waiting_threads(cgroups_of_(group).of_services, "D").empty()) stuck.insert(group);
    if (std::exchange(stuck_, stuck) != stuck) sink_(GroupsStuck{stuck});
}

void HostTests::look_at_ports() noexcept {
    if (services_.empty()) return;
    ports_timer_.arm(runtime::now() + kIntervalsPerPortLook * plan_.pace.interval);
    std::optional<std::vector<TcpListener>> listeners;
    std::size_t knocks = 0;
    for (auto& [group, service] : services_) {
        const ServicePlan& plan = plan_.services.at(group);
        PortRecord& record = service.record;
        service.knocks.clear();
        if (!plan.runs_here || record.is_worth_a_look(plan)) {
            if (!listeners) listeners = tcp_listeners();
            if (listeners && plan.runs_here) look_at_listeners(plan, *listeners, service);
            if (listeners && !plan.runs_here) {
                service.taken.see(ports_in_the_way(group, plan, *listeners));
                service.narrow.see(narrow_ports(listeners_of_units(plan, *listeners), plan));
            }
        }
        // During a drain this host has the address too, and would only knock at its own door.
        const auto addresses = plan.addresses | std::views::take(kKnockedAddresses);
        if (plan.runs_here || knocks >= kMostKnocks ||
            (!plan.units.empty() && std::ranges::any_of(addresses, is_own_)))
            continue;
        for (const std::uint32_t port : record.next_tries(plan))
            for (const IpAddress& address : addresses)
                service.knocks.emplace_back(loop_, address, port, [this, &record, port] {
                    record.works(port);
                    tell_.schedule();
                });
        knocks += service.knocks.size();
    }
    tell();
}

// The whole table of sockets is read, so this is done only while a peer misses a port.
void HostTests::look_at_visits() noexcept {
    std::vector<TcpConnection> connections;
    if (std::ranges::any_of(plan_.services,
                            [](const auto& one) { return !one.second.missed.empty(); })) {
        visits_timer_.arm(runtime::now() + kIntervalsPerPortLook * plan_.pace.interval);
        connections = recent_connections();
        std::erase_if(connections,
                      [this](const TcpConnection& one) { return is_own_(one.client); });
    }
    for (auto& [group, service] : services_)
        service.record.see_visits(plan_.services.at(group), connections);
    tell();
}

// A copy of the group's own service is stopped before a start, or is needed by another group.
Ports HostTests::ports_in_the_way(const GroupName& group, const ServicePlan& plan,
                                  std::vector<TcpListener> listeners) const {
    std::erase_if(listeners, [&](const TcpListener& one) { return !is_in_the_way(one, plan); });
    if (listeners.empty()) return {};
    GroupCgroups own = cgroups_of_(group);
    own.of_sockets.merge(cgroups_of_units(plan).of_sockets);
    Ports ports;
    for (const TcpListener& one : listeners)
        if (!own.of_sockets.contains(one.cgroup)) ports.insert(one.port);
    return ports;
}

Ports HostTests::ports_of_others(const GroupName& group, const std::vector<IpAddress>& addresses,
                                 const std::vector<TcpListener>& listeners) const {
    const GroupCgroups own = cgroups_of_(group);
    Ports ports;
    for (const TcpListener& one : listeners)
        if (listens_at(one, addresses) && !own.of_sockets.contains(one.cgroup))
            ports.insert(one.port);
    return ports;
}

bool HostTests::has_lent_port(const GroupName& group) const {
    const auto served = last_served_.find(group);
    if (served == last_served_.end()) return false;
    // After its hook has stopped the server, certbot talks to the CA before it takes the port.
    constexpr std::uint32_t kChallengePort = 80;
    if (served->second.ports.contains(kChallengePort) && is_certbot_running()) return true;
    const auto listeners = tcp_listeners();
    return listeners &&
           std::ranges::any_of(
               ports_of_others(group, served->second.addresses, *listeners),
               [&](std::uint32_t port) { return served->second.ports.contains(port); });
}

void HostTests::look_at_taken_ports() noexcept {
    if (plan_.failed.empty()) return;
    taken_timer_.arm(runtime::now() + kIntervalsPerPortLook * plan_.pace.interval);
    const auto listeners = tcp_listeners();
    if (!listeners) return;
    std::vector<PortsTaken> news;
    for (const auto& [group, addresses] : plan_.failed) {
        const Ports ports = ports_of_others(group, addresses, *listeners);
        const auto [told, is_first] = taken_.try_emplace(group);
        if (std::exchange(told->second, ports) != ports || is_first) news.push_back({group, ports});
    }
    for (const PortsTaken& finding : news)
        sink_(finding);
}

void HostTests::look_at_listeners(const ServicePlan& plan,
                                  const std::vector<TcpListener>& listeners, Service& service) {
    GroupCgroups cgroups = cgroups_of_(service.told.group);
    GroupCgroups units = cgroups_of_units(plan);
    cgroups.of_services.merge(units.of_services);
    const auto holder_of = [&](const TcpListener& one) -> std::optional<PortHolder> {
        if (cgroups.of_sockets.contains(one.cgroup)) return PortHolder::kMovingService;
        if (units.of_sockets.contains(one.cgroup)) return PortHolder::kUnitOnAllHosts;
        if (plan.checked_ports.contains(one.port) || cgroups.published_ports.contains(one.port))
            return PortHolder::kHelper;
        return std::nullopt;
    };
    const auto keeps_clients_waiting = [&](const TcpListener& one) {
        return one.has_queue && plan.ports.contains(one.port);
    };
    const std::set<std::string> before = std::exchange(service.waiting, {});
    if (std::ranges::any_of(listeners, keeps_clients_waiting))
        service.waiting = waiting_threads(cgroups.of_services, "DT");
    const bool stands_still = std::ranges::any_of(
        before, [&](const std::string& mark) { return service.waiting.contains(mark); });
    Ports own;
    Ports staying;  // of those, the ones of services on all hosts
    Ports open;
    service.wide_ports.clear();
    for (const TcpListener& one : listeners) {
        if (!listens_at(one, plan.addresses)) continue;
        // The kernel completes connections also for a process that is stopped, or waits for a disk.
        if (stands_still && keeps_clients_waiting(one)) continue;
        open.insert(one.port);
        const std::optional<PortHolder> holder = holder_of(one);
        if (!holder) continue;
        own.insert(one.port);
        if (holder != PortHolder::kMovingService) staying.insert(one.port);
        if ((!one.address || holder == PortHolder::kHelper) &&
            one.port < PortRecord::kFirstRandomPort &&
            service.wide_ports.size() < GroupReport::kMostNeeds)
            service.wide_ports.insert(wide_port(one, *holder));
    }
    if (own != staying) {
        ServicePlan& served = last_served_[service.told.group] = plan;
        served.ports.insert(own.begin(), own.end());
        std::erase_if(served.ports, [&](std::uint32_t port) { return staying.contains(port); });
    }
    service.listens = !own.empty() && !stands_still;
    service.record.see(plan, std::move(own), open);
}

}  // namespace hb::resource
