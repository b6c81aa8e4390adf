// What a simulated cluster is made of: everything that a seed chooses before its first event.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/settings.hpp"
#include "common/model/ids.hpp"
#include "common/model/probe_window.hpp"
#include "daemons/guards/hb-witness/witness_core.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"
#include "tests/ha-lab/lab/prng.hpp"
#include "tests/sim/service_net.hpp"
#include "tests/sim/sim_network.hpp"

namespace hb::sim {

inline constexpr const char* kAddressType = "IPaddr";

// What the storage behind a shared disk does with SCSI reservations.
enum class Storage : std::uint8_t {
    kWithout,
    kEnforces,
    kOnlyPretends,  // it keeps keys and a holder, but accepts the writes of every host
    kHasOtherData,  // on a partition that is not the group's
    kHidesPaths,    // a hypervisor has several, and the holder's writes pass only on one of them
};

struct GroupSpec {
    GroupName name;
    NodeId preferred{};
    bool has_address = true;    // then resource 0 is the address
    std::size_t resources = 1;  // the others are services: they live in no network
    IpAddress address;
    // Replicated data stands in front of the resources, with these options.
    std::optional<std::vector<std::string>> data = {};
    bool is_routed = false;                // without `has_address`: BGP announces resource 0
    std::optional<std::size_t> disk = {};  // the resource that mounts a shared disk
    Storage storage = Storage::kWithout;
    std::optional<std::size_t> notice = {};  // the resource that stands for MailTo
    [[nodiscard]] std::size_t first_service() const { return has_address ? 1 : 0; }
    // As haresources names that resource.
    [[nodiscard]] std::string word(std::size_t resource) const {
        if (is_routed && resource == 0)
            return fmt::format("{}::{}", config::kRoutedType, address.to_string());
        return has_address && resource == 0 ? address.to_string()
                                            : fmt::format("{}-service{}", name, resource);
    }
};

struct AgentTimes {
    Delay start{1ms, 20ms, 0ns, 0};
    Delay stop{1ms, 20ms, 0ns, 0};
    Delay status{500us, 5ms, 0ns, 0};
    Duration timeout{2s};
    Duration stop_retry{100ms};
    unsigned stop_retries = 2;
    Duration monitor{300ms};
    unsigned restarts = 2;
    Duration restart_window{20s};
    bool copies_are_watched = false;
    bool are_scripts = false;     // services: their status is not trusted from the beginning
    bool have_no_status = false;  // these scripts never say that they run, nor that they do not
};

// What is dropped at the level of the simulator, where the rule is carried out by the world around
// the cores (rules.cpp has them all).
struct WorldRulesDropped {
    bool v1_newer = false;           // hb-comm passes on frames older than the newest
    bool claim_outlives = false;     // hb-comm drops its claims when hb-resource dies
    bool agents_gone = false;        // hb-master leaves the unfinished calls of a dead hb-resource
    bool n2_hold = false;            // a node that boots during a change starts groups
    bool g8_both_forms = false;      // nodes ask for addresses only from 0.0.0.0
    bool g8_trial = false;           // a table's answer counts as a host's
    bool g8_decoy = false;           // no made-up MAC address is asked
    bool g8_unicast = false;         // the MAC address that an answer has named is not asked
    bool g8_ip = false;              // no ping or SYN is sent through it
    bool g8_host_pings = false;      // no ping goes to the other nodes' own addresses
    bool g8_gateway = false;         // no probe goes straight to the gateway
    bool g8_claim_pings = false;     // only the kernel replies to that ping
    bool q4_disk = false;            // the witness forgets its ballot
    bool g9_nodes_only = false;      // any host that asks counts as a node that wants the address
    bool t10_shows = false;          // a script that says "stopped" after its start is not believed
    bool t4_made = false;            // a check that could not be made counts as failed
    bool t4_full = false;            // a server that is full counts as hung
    bool owner_check = false;        // a check with on=owner passes whatever its service does
    std::set<std::string> findings;  // the verdict does not have those with these ids
};

// What a reload of one node changes.
struct Timings {
    Duration keepalive{};
    Duration warntime{};
    Duration deadtime{};
    // What haresources of this node does not have: groups, and (by the names of removed parts) the
    // last resource of groups.
    std::set<GroupName> without;
    bool witness_line = true;  // where the cluster has one
    bool other_port = false;   // nodes hear each other only on the same port
};

struct ClusterConfig {
    std::size_t nodes = 2;
    std::size_t links = 2;
    bool link_on_service = false;       // the last link runs over the service network's cable
    std::optional<unsigned> slow_baud;  // the last link is a serial line of this rate
    std::vector<GroupSpec> groups;
    Duration keepalive{250ms};
    Duration warntime{500ms};
    Duration deadtime{1s};
    Duration initdead{2s};
    // Reloads change deadtime on single nodes, to anything from this up to `deadtime`, and
    // keepalive and warntime with it.
    std::optional<Duration> shortest_deadtime;
    bool auto_failback = true;
    bool quorum = false;
    bool ping_nodes = false;
    std::size_t ping_hosts = 1;        // with ping_nodes: so many of them
    bool mute_pings = false;           // ... none of which ever answers anybody
    bool stranger_asks = false;        // somebody probes the first group's address all the time
    bool far_host = false;             // the last one is behind another interface than the groups
    std::optional<Duration> deadping;  // deadtime
    bool witness = false;              // of two nodes
    // The history has only faults for which the manual promises one owner, whatever the words of
    // the nodes are and whether or not a group has an address.
    bool always_one_owner = false;
    bool health = false;       // every node checks the services of all groups
    bool owner_check = false;  // with `health`: the owner asks the first service of the first group
    config::CheckKind owner_check_kind = config::CheckKind::kTcp;
    bool has_mirrors = false;              // all replicated data is DRBD
    bool driver_tells_history = true;      // false: it keeps the contract of release 0.2.0
    bool data_has_own_link = false;        // replication goes on while the heartbeats are cut
    bool data_first_link_is_dead = false;  // although the primary has a carrier there
    bool data_offers_one_link = false;     // drops a part of D8
    bool forces_behind_cuts = false;  // an admin or `failover=risky` overrules a living primary
    bool fencing = false;
    // Every group ends with an address of a provider, which is asked this often; zero: never.
    std::optional<Duration> provider_interval;
    std::optional<Duration> watchdog;      // of every node; its timeout
    bool watchdog_evidence = true;         // it is declared as evidence (G5)
    Duration handover{};                   // T of L4
    std::optional<Duration> sick_timeout;  // none: the hosts are not tested
    bool services_can_be_killed = true;
    Duration failback_delay{};
    Duration drain{};
    [[nodiscard]] Duration drain_move() const { return 2 * drain; }
    Duration fence_check{};               // between two tests of a fence device; zero: none
    Delay channel{20us, 200us, 3ms, 20};  // one message between two processes of one node
    Delay respawn{2ms, 30ms, 0ns, 0};     // from the death of a daemon until its successor can run
    Delay fence{50ms, 400ms, 0ns, 0};     // one call of an agent
    Duration fence_lag{};  // from the command until the power is gone; it cannot be taken back
    // As the manual advises: longer than it takes to switch a node off, unless a device lags.
    [[nodiscard]] Duration fence_delay() const { return deadtime / 2 + fence.longest() * 2; }
    unsigned fence_fails_per_mille = 0;
    LinkQuality link;
    ServiceQuality service;
    AgentTimes agents;
    bool clocks_differ = true;
    // No fault of this run delays what nodes say to each other: ReachChecker knows when who knew.
    bool heartbeats_fine = false;
    bool codecs = false;  // topics travel as the bytes of proto/, not as values
    membership::TestOnlyRulesDropped drop_membership;
    std::set<NodeId> before_v7;  // these run a version that does not have that rule
    resource::TestOnlyRulesDropped drop_resource;
    witness::TestOnlyRulesDropped drop_witness;
    WorldRulesDropped drop_world;
    bool drop_fence_pause = false;

    [[nodiscard]] Timings timings() const { return {keepalive, warntime, deadtime, {}}; }
    // What a holder may count on at least, whatever was reloaded.
    [[nodiscard]] Duration least_deadtime() const { return shortest_deadtime.value_or(deadtime); }
    [[nodiscard]] std::string node_name(NodeId n) const {
        return std::string(1, static_cast<char>('a' + rank(n)));
    }
    [[nodiscard]] bool has_data() const {
        return std::ranges::any_of(groups, [](const GroupSpec& g) { return g.data.has_value(); });
    }
    [[nodiscard]] const char* data_driver() const { return has_mirrors ? "drbd" : "sim"; }
    [[nodiscard]] DataName data_name(std::size_t group) const {
        return data_driver() + ("::" + groups.at(group).name);
    }
    [[nodiscard]] Duration data_patience() const { return std::max<Duration>(deadtime * 3, 500ms); }
    [[nodiscard]] bool pings_answer() const { return ping_nodes && !mute_pings; }
    // Those that are reached over the interface of the groups.
    [[nodiscard]] std::size_t near_hosts() const { return ping_hosts - (far_host ? 1 : 0); }
    [[nodiscard]] Duration window() const { return probe_window(deadtime); }
    // The longest stop of a whole group when no agent hangs or fails.
    [[nodiscard]] Duration longest_stop() const {
        std::size_t most = 1;
        for (const GroupSpec& g : groups)
            most = std::max(most, g.resources);
        return agents.stop.longest() * static_cast<int>(most);
    }
    [[nodiscard]] Duration longest_start() const {
        std::size_t most = 1;
        for (const GroupSpec& g : groups)
            most = std::max(most, g.resources);
        return agents.start.longest() * static_cast<int>(most);
    }
    [[nodiscard]] std::size_t group_index(const GroupName& name) const {
        for (std::size_t g = 0; g < groups.size(); g++)
            if (groups[g].name == name) return g;
        HB_UNREACHABLE();
        return 0;
    }
};

// Switches on what the product has on by default. Times that would last for hundreds of deadtimes
// are shortened, unless the caller asks for the `real_times`.
void use_shipped_defaults(ClusterConfig& c, bool real_times = false);

// The settings that hb-master would read from the files of one node.
[[nodiscard]] config::Settings settings_of(const ClusterConfig& c, const Timings& t);

}  // namespace hb::sim
