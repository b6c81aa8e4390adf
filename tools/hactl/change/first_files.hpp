// The files of a new cluster of two hosts, from what each knows of itself. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/net/local_interfaces.hpp"
#include "tools/hactl/change/first_checks.hpp"

namespace hb::hactl {

// The first lines of files that a command makes.
inline constexpr const char* kHeadOfHaCf =  // {}: the command
    "# This file lists the cluster's nodes, heartbeat links and timeouts. It was created by\n"
    "# 'hactl {}'. Run 'hactl explain' for a description of every directive.\n";
inline constexpr const char* kHeadOfHaresources =
    "# Each line defines one group: PREFERRED-NODE NAME = RESOURCE...\n"
    "# The resources of a group are started from left to right.\n";

inline constexpr const char* kNoLabelLines =
    "# Addresses get no label such as eth0:0, which dnsmasq would take for another interface.\n"
    "env address_labels=off\n";

inline constexpr const char* kWitnessComment =
    "# Gives its vote to one of the two nodes when they lose sight of each other.";

struct Wanted {
    std::string address;                    // "10.0.0.5/24"
    std::vector<std::string> resources;     // behind it
    std::string label;                      // of the group; empty: that of its first unit
    std::vector<std::string> heartbeats;    // interfaces of the first host; empty: all that fit
    std::string replicated = {};            // DRIVER::INSTANCE, with options; empty: none
    std::string witness = {};               // HOST or HOST,PORT; empty: none
    bool is_virtual = false;                // the hosts may be paused for seconds
    std::vector<std::string> on_both = {};  // units that run on both hosts
    std::size_t before_address = 0;         // so many resources come before it instead
    std::map<std::string, FirstCheck> ports = {};  // by unit: the check that has passed

    [[nodiscard]] bool moves_only_address() const {
        return !on_both.empty() && resources.empty() && replicated.empty();
    }
};

// It follows from the pauses that the hosts may have, and from what a needless failover costs.
[[nodiscard]] Duration first_deadtime(const Wanted& wanted);
// One line that tells the admin what that deadtime means, and when to choose another.
[[nodiscard]] std::string deadtime_advice(const Wanted& wanted);

// The group's line of haresources, and the word by which ha.cf names it.
[[nodiscard]] std::string group_line(const Wanted& wanted, const std::string& preferred);
[[nodiscard]] std::string group_word(const Wanted& wanted);
// The lines of ha.cf for the group's services, with their comments.
[[nodiscard]] std::string service_lines(const Wanted& wanted, const std::string& group);

enum class FirstLinks : std::uint8_t {
    kUnicast,
    kGuessed,  // broadcast: this host's interfaces stand in for those of the other one
};

// The comment lets later commands find the line when that node is removed or replaced.
[[nodiscard]] std::string ucast_line(const std::string& interface, const IpAddress& address,
                                     const std::string& node);

// ha.cf differs in the names of interfaces only.
struct FirstFiles {
    std::string ha_cf;        // of the first host
    std::string ha_cf_there;  // of the second one
    std::string haresources;
};

// Fails when the hosts share no network, or not one that is wanted.
[[nodiscard]] Result<FirstFiles> first_files(const Wanted& wanted, const HostFacts& here,
                                             const HostFacts& there,
                                             FirstLinks links = FirstLinks::kUnicast);

// Its name is one that container engines and hypervisors give to networks within a host. This is a
// guess, for as long as the other host is not known.
[[nodiscard]] bool seems_inside_host(const LocalInterface& interface);

// Interfaces over which heartbeats may go: up, with neighbours and an address of their own.
[[nodiscard]] std::vector<LocalInterface> heartbeat_ways(
    const std::vector<LocalInterface>& interfaces);

}  // namespace hb::hactl
