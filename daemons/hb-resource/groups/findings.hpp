// What OwnershipCore has tried on this host, and what comes of that (docs/internals/protocol.md, H1
// to H7).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"
#include "common/model/test_pace.hpp"

namespace hb::resource {

// Each is worse than the one before it.
enum class Ailment : std::uint8_t {
    kNone,
    kFull,
    kLate,  // the test has not ended yet, which is no fault so far
    kNoProcesses,
    kFails,
    kHangs,
};

struct Finding {
    Ailment ailment{};
    std::string text = {};
    // These are only for a device. Without any of them, kNone means that nothing is known.
    bool is_read = false;
    bool is_missing = false;
    bool is_first = false;  // no read has ended yet
    bool operator==(const Finding&) const = default;
};

using Ports = std::set<std::uint32_t>;

struct ServicePlan {
    std::vector<IpAddress> addresses;
    bool runs_here = false;
    // If the group runs here, these should be open. Otherwise they are tried over the network.
    Ports ports;
    Ports reached;          // only these are tried again after they have failed
    std::uint64_t run = 0;  // changes when earlier findings no longer count
    Ports wide_ports = {};  // as the owner tells them, if the group runs elsewhere
    Ports missed = {};      // by a peer, if the group runs here
    // The group's services that run on all hosts, and the ports that their checks name.
    std::set<std::string> units = {};
    Ports checked_ports = {};
    bool operator==(const ServicePlan&) const = default;
};

// An address that another node has, and that should answer ARP or NDP.
struct NeighbourPlan {
    GroupName group;
    PlacedAddress place;
    std::set<MacAddress> owner;
    bool operator==(const NeighbourPlan&) const = default;
};

// ---- an action, which replaces the one before it

struct TestPlan {
    TestPace pace{};
    bool must_write = false;        // a peer is waiting for this node's disk
    std::set<std::string> volumes;  // besides the state directory
    std::set<std::string> doubted;  // of these; the others are tested less often
    std::set<std::string> devices;  // H9: they are only read
    std::set<GroupName> suspects;   // whose processes may be stuck
    std::map<GroupName, ServicePlan> services;
    std::map<GroupName, std::vector<IpAddress>> failed;  // whose ports may be taken
    std::vector<NeighbourPlan> neighbours = {};
    bool operator==(const TestPlan&) const = default;
};

// ---- inputs, each at every change

struct HostTested {
    Finding state;
    std::map<std::string, Finding> volumes = {};
    std::map<std::string, Finding> devices = {};
    bool operator==(const HostTested&) const = default;
};

// A process of each of these groups is waiting in the kernel, and cannot be interrupted.
struct GroupsStuck {
    std::set<GroupName> groups;
};

struct PortsSeen {
    GroupName group;
    std::uint64_t run = 0;
    Ports good = {};       // the group's own processes listen on them, or they were reached
    Ports bad = {};        // of those in the plan
    bool listens = false;  // the group's own processes accept connections on some port
    MonoTime reloaded_at = kNever;  // or restarted, through systemd and not by the suite
    Ports wide_ports = {};          // on the owner, as in GroupReport
    Ports taken = {};               // on a spare node, by other programs
    Ports missed = {};              // on a spare node: the last try has failed
    Ports visited = {};             // on the owner, as in GroupReport
    Ports narrow = {};              // on a spare node: open only at other addresses
    bool operator==(const PortsSeen&) const = default;
};

// Other programs listen on these ports, at the addresses of a group that has failed here.
struct PortsTaken {
    GroupName group;
    Ports ports;
};

struct AddressesUnanswered {
    std::map<GroupName, IpAddress> of_groups;
};

inline constexpr std::uint32_t kIpv4Bit = 1;
inline constexpr std::uint32_t kIpv6Bit = 2;
// Marks a file of routes that names none of a group.
inline constexpr std::uint32_t kOnlyOfHost = 4;
[[nodiscard]] inline std::uint32_t family_bit(const IpAddress& address) {
    return address.is_v4() ? kIpv4Bit : kIpv6Bit;
}

struct DefaultRoutes {
    std::uint32_t present = 0;     // by family_bit()
    std::uint32_t remembered = 0;  // as the host's own; the first input has to name them
};

}  // namespace hb::resource
