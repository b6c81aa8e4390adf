#include "tools/hactl/host/address_in_use.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>

#include "common/config/checks/check_addresses.hpp"
#include "common/config/groups_file.hpp"
#include "common/config/host/load.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/hactl/host/holders.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {

namespace {

constexpr int kTimesAsked = 4;  // Linux's proxy delays its answer by up to 0.8 s
constexpr Duration kAnswerWithin = 200ms;

// For an address of another subnet it asks from 0.0.0.0, or a router with proxy ARP would answer.
std::optional<IpAddress> asker_for(const IpAddress& address, const LocalInterface& interface) {
    for (const LocalAddress& own : interface.addresses)
        if (address.is_v4() ? in_network(address, own) : config::is_link_local(own.address))
            return own.address;
    return address.is_v4() ? std::optional(IpAddress::v4(0)) : std::nullopt;
}

std::vector<config::AddressSpec> addresses_to_ask_for(const std::set<IpAddress>& gained,
                                                      const config::Settings& fresh,
                                                      const HostFacts& here) {
    auto specs = config::group_addresses(fresh);
    std::erase_if(specs, [&](const config::AddressSpec& spec) {
        return !gained.contains(spec.address) || (spec.interface == "lo" && !spec.peer);
    });
    // A routed address is on lo, but it may belong to a neighbour, such as the gateway.
    for (config::AddressSpec& spec : specs)
        if (spec.peer) spec.interface.clear();
    std::erase_if(specs, [&](const config::AddressSpec& spec) {
        return spec.peer && interface_for(spec, here) == nullptr;
    });
    return specs;
}

}  // namespace

std::vector<AddressAnswer> ask_for_addresses(const std::vector<config::AddressSpec>& addresses,
                                             const HostFacts& here,
                                             const std::vector<MacAddress>& proxies) {
    auto listener = NetListener::open();
    if (!listener || addresses.empty()) return {};
    std::vector<AskedAddress> asked;
    for (const config::AddressSpec& spec : addresses) {
        const LocalInterface* const interface = interface_for(spec, here);
        if (interface == nullptr || !interface->can_arp) continue;
        if (const auto asker = asker_for(spec.address, *interface))
            asked.push_back({interface, *asker, spec.address});
    }
    for (int round = 0; round < kTimesAsked; round++) {
        for (const AskedAddress& each : asked)
            std::ignore = listener->ask(*each.interface, each.own, each.address);
        listener->listen(runtime::now() + kAnswerWithin, [](const HeardPacket&) {});
    }
    const std::vector<Holders> found = find_holders(*listener, asked, proxies);
    std::vector<AddressAnswer> answers;
    for (std::size_t i = 0; i < asked.size(); ++i)
        for (const MacAddress& mac : found[i].hosts)
            answers.push_back({asked[i].address, mac, asked[i].interface->name, found[i].network});
    return answers;
}

std::vector<std::string> addresses_in_use(const std::vector<config::AddressSpec>& addresses,
                                          const HostFacts& here, const config::Settings& settings) {
    std::vector<std::string> problems;
    for (const auto& [address, mac, interface, network] :
         ask_for_addresses(addresses, here, settings.gate_ignore))
        problems.push_back(
            fmt::format("{0} is already in use on {2} by the host with MAC address {1}. "
                        "Choose a free address, or first remove the address from that host",
                        address.to_string(), mac.to_string(), interface));
    return problems;
}

std::vector<std::string> problems_of_gained(const std::vector<ReloadChange>& changes,
                                            const config::Settings& fresh,
                                            const std::string& config_dir) {
    std::set<IpAddress> gained;
    std::set<IpAddress> of_new_groups;
    for (const ReloadChange& change : changes) {
        gained.insert(change.gained.begin(), change.gained.end());
        if (change.before.empty()) of_new_groups.insert(change.gained.begin(), change.gained.end());
    }
    const auto here = facts_of_this_host(config_dir);
    if (gained.empty() || !here) return {};
    const auto specs = addresses_to_ask_for(gained, fresh, *here);
    std::vector<std::string> problems = addresses_in_use(specs, *here, fresh);
    for (const config::AddressSpec& spec : specs) {
        // An earlier resource of a new group may create the interface that the address names.
        const bool may_come_later = of_new_groups.contains(spec.address) && !spec.interface.empty();
        if (may_come_later && config::holder_of(spec.address, *here) == nullptr) continue;
        for (config::AddressProblem& problem : address_problems(spec, *here))
            problems.push_back(std::move(problem.text));
    }
    return problems;
}

void check_new_addresses(const config::Settings& fresh, const std::string& config_dir,
                         const std::string& run_dir, config::Diagnostics& to) {
    config::Settings running = fresh;
    const std::string noted = text_of_file(state_path(run_dir, StateFile::kGroups)).value_or("");
    running.groups = config::parse_groups(noted, fresh.nodes).value_or(fresh.groups);
    const auto here = facts_of_this_host(config_dir);
    // Before the first start, the software that the suite replaces may still have the addresses.
    if (running.groups.empty() || !here) return;
    std::set<IpAddress> gained;
    for (const config::AddressSpec& spec : config::group_addresses(fresh))
        gained.insert(spec.address);
    for (const config::AddressSpec& spec : config::group_addresses(running))
        gained.erase(spec.address);
    for (std::string& problem :
         addresses_in_use(addresses_to_ask_for(gained, fresh, *here), *here, fresh))
        to.warning({"haresources", 0, 0}, std::move(problem));
}

std::vector<std::string> conflicts_of_own_groups(const std::set<IpAddress>& gained,
                                                 const ClusterStatus& status,
                                                 const std::string& config_dir) {
    const auto here = facts_of_this_host(config_dir);
    if (!here) return {};
    config::Settings fresh =
        config::load_directory(config_dir, status.nodes.at(rank(status.self)).name).settings;
    std::erase_if(fresh.groups, [&](const config::Group& group) {
        const auto now = std::ranges::find(status.groups, group.name, &GroupSummary::name);
        return now == status.groups.end() || now->owner != status.self ||
               now->state == GroupState::kStopped;
    });
    auto specs = config::group_addresses(fresh);
    std::erase_if(specs, [&](const config::AddressSpec& spec) {
        return !gained.contains(spec.address) || config::holder_of(spec.address, *here) != nullptr;
    });
    return addresses_in_use(specs, *here, fresh);
}

}  // namespace hb::hactl
