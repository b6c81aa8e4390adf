// Asks the network whether another host has an address that is to become a group's. Needs root, and
// blocks for less than a second if nobody answers.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/config/address_spec.hpp"
#include "common/config/diagnostic.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/reload_outcome.hpp"
#include "common/net/local_interfaces.hpp"
#include "tools/hactl/host/network_kind.hpp"

namespace hb::hactl {

struct AddressAnswer {
    IpAddress address;
    MacAddress by;
    std::string interface;
    NetworkKind network{};
};
// Returns the hosts that have the addresses. `proxies` is gate_ignore.
[[nodiscard]] std::vector<AddressAnswer> ask_for_addresses(
    const std::vector<config::AddressSpec>& addresses, const HostFacts& here,
    const std::vector<MacAddress>& proxies);

// A sentence for each address that a host answers for. One that cannot be asked for counts as free:
// the suite asks again before it takes it.
[[nodiscard]] std::vector<std::string> addresses_in_use(
    const std::vector<config::AddressSpec>& addresses, const HostFacts& here,
    const config::Settings& settings);

// Checks the addresses that a reload would give to groups, as `hactl init` checks its own.
[[nodiscard]] std::vector<std::string> problems_of_gained(const std::vector<ReloadChange>& changes,
                                                          const config::Settings& fresh,
                                                          const std::string& config_dir);

// The same question for `hactl check`. It only warns, because the answer may come from a node that
// has got the new files first.
void check_new_addresses(const config::Settings& fresh, const std::string& config_dir,
                         const std::string& run_dir, config::Diagnostics& to);

// Asks for those of `gained` that the files give to groups which run on this node.
[[nodiscard]] std::vector<std::string> conflicts_of_own_groups(const std::set<IpAddress>& gained,
                                                               const ClusterStatus& status,
                                                               const std::string& config_dir);

}  // namespace hb::hactl
