// keepalived on the nodes of a lab, for comparison: VRRP over eth0, node1 before the others.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/ha-lab/lab/node.hpp"

namespace hb::lab {

[[nodiscard]] bool has_keepalived();  // this machine

// `advert_int` in seconds, as keepalived.conf has it. Addresses are words like 10.77.0.101/24. They
// leave a node where `check` fails twice, a program that is run every second.
std::shared_ptr<Process> start_keepalived(Node& node, const std::string& advert_int,
                                          const std::vector<std::string>& addresses,
                                          const std::string& check = {});
// With a configuration as people write it.
std::shared_ptr<Process> start_keepalived(Node& node, const std::string& config);

// With `options` in the instance, and an address such as "10.77.0.100/24 dev eth0". node2 takes
// over after 3 1/3 intervals.
void start_keepalived_with(Node& node, const std::string& advert_int, const std::string& address,
                           const std::string& options = {});
// For such a pair: moves the address by changing the priority of node1, which is keepalived's
// quickest way. The new owner takes the address before the old one gives it up.
void move_keepalived(Node& node1, unsigned to);

}  // namespace hb::lab
