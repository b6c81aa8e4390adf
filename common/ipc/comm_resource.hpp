// hb-comm <-> hb-resource, as values: claims, address probes, leases that outlive hb-membership.
#pragma once

#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/ipc/connections.hpp"
#include "common/model/ids.hpp"

namespace hb::ipc {

// ---- hb-resource to hb-comm

// A TCP port at which clients reach the address, so that no firewall is likely to hide it (G8).
struct KnownPort {
    IpAddress address;
    std::uint32_t port = 0;
    HB_FIELDS(KnownPort, HB_F(address), HB_F(port))
};

// The whole wish, not a change: hb-comm makes it so. An address may be in both lists for a moment;
// a claim wins. hb-comm answers ARP/NDP probes for `claims`, asks the network about `probes`.
// A claim goes only by a later Watch: never because hb-resource died.
struct Watch {
    std::vector<PlacedAddress> claims;
    std::vector<PlacedAddress> probes;
    // MACs of nodes that are off for certain. What they have answered before is void (G8).
    std::vector<MacAddress> switched_off;
    // No address can be taken before: until shortly before it is enough to ask now and then.
    // Switches shut ports for more than some 15 ARP packets a second. kNever: at any moment.
    MonoTime decided_from = kNever;
    // D25: until then, neither the peers nor the witness get a frame.
    std::optional<MonoTime> silent_until = {};
    // G14: SuiteSeen is wanted.
    bool shows_life = false;
    // L13: claims that were started while nothing was heard on their interface. When something is,
    // they are asked for again, and a ProbeStatus tells of each window without an answer.
    std::vector<PlacedAddress> unsure = {};
    std::vector<KnownPort> ports = {};      // of `probes`
    std::vector<PlacedAddress> hosts = {};  // the other nodes' own addresses, to ask them directly
    HB_MESSAGE(Watch, watch, HB_F(claims, Most{limits::kAddresses}),
               HB_F(probes, Most{limits::kAddresses}), HB_F(switched_off, Most{limits::kMacs}),
               HB_F(decided_from, Undecided{}), HB_F(silent_until), HB_F(shows_life),
               HB_F(unsure, Most{limits::kAddresses}), HB_F(ports, Most{limits::kAddresses}),
               HB_F(hosts, Most{limits::kAddresses}))
};
using ResourceToComm = std::variant<Watch, ConnectionPages>;

// ---- hb-comm to hb-resource

struct CommReady {
    Session session;
    std::optional<MonoTime> listens_since;  // none: it does not say
    HB_MESSAGE(CommReady, comm_ready, HB_F(session), HB_F(listens_since))
};

// A peer acknowledged our frame sent at `sent` (for L2 and L3 only; T9.3 goes by hb-membership).
// Told where those rules apply, and while hb-membership is away.
struct Acknowledged {
    NodeId peer{};
    MonoTime sent{};
    // The shortest that we announced in it or later: nobody waits for less (L1). 0: not said.
    Duration deadtime{};
    HB_MESSAGE(Acknowledged, acknowledged, HB_F(peer), HB_F(sent), HB_F(deadtime, DeadtimeOrNone{}))
};

// What is known of one probed address (G8).
struct ProbeStatus {
    PlacedAddress where;
    bool carrier = false;
    // All probes of a full window left since the last answer (or since probing began), and the
    // window ended at `quiet_since + W`; none while no window is complete.
    std::optional<MonoTime> window_complete;  // when the newest complete quiet window ended
    bool control_heard = false;               // within that window, on that interface
    bool no_control_expected = false;  // the interface leads to no gateway and to no ping node
    std::optional<MonoTime> answered;  // newest answer by a foreign MAC
    std::optional<MacAddress> by;
    bool crossed = false;  // G9: a foreign claim or probe met ours; we withdrew and ask again later
    bool is_in_doubt = false;         // an answer has come, and may be that of a table
    std::optional<MacAddress> proxy;  // it has answered for the address in its own name
    bool is_decoy_answered = false;   // within the last deadtime, by a table that takes any MAC
    HB_FIELDS(ProbeStatus, HB_F(where), HB_F(carrier), HB_F(window_complete), HB_F(control_heard),
              HB_F(no_control_expected), HB_F(answered), HB_F(by), HB_F(crossed), HB_F(is_in_doubt),
              HB_F(proxy), HB_F(is_decoy_answered))
};

// Told at every change and once per window: those whose windows end together together, so that a
// thousand addresses are judged once and not a thousand times. 1 to limits::kProbesPerMessage.
struct ProbeStatuses {
    std::vector<ProbeStatus> probes;
    HB_MESSAGE(ProbeStatuses, probe_statuses, HB_F(probes, Most{limits::kProbesPerMessage}))
};
inline std::string_view fault(const ProbeStatuses& statuses) {
    return statuses.probes.empty() ? "probes: none" : "";
}

// Somebody announced an address that we claim (L7). At most once per deadtime and MAC.
struct AddressConflict {
    PlacedAddress where;
    MacAddress by;
    HB_MESSAGE(AddressConflict, address_conflict, HB_F(where), HB_F(by))
};

// G14: this host has sent a packet with the cluster's mark, or has replied to a ping or SYN. A
// switch that answers ARP for a host does neither. At most eight times per deadtime, MAC and kind.
struct SuiteSeen {
    MacAddress by;
    MonoTime when{};
    bool is_only_kernel = false;  // such a reply does not show that the suite runs there
    HB_MESSAGE(SuiteSeen, suite_seen, HB_F(by), HB_F(when), HB_F(is_only_kernel))
};

// Any of the configured ping nodes answered us (L3).
struct PingAnswered {
    MonoTime when{};
    HB_MESSAGE(PingAnswered, ping_answered, HB_F(when))
};

// A node still runs Heartbeat itself (G11): an authentic frame of it came at `when`. Or, since
// then, it does no more: it has released everything, or was silent for as long as it takes.
struct OldHeartbeatHeard {
    NodeId peer{};
    MonoTime when{};
    bool gone = false;
    Duration hold{};  // how long it has to be silent for that
    HB_MESSAGE(OldHeartbeatHeard, old_heartbeat_heard, HB_F(peer), HB_F(when), HB_F(gone),
               HB_F(hold))
};

// hb-comm stood still (L5).
struct CommStoodStill {
    Duration gap{};
    // The machine's clock stood still with it, as a peer's head shows (age of our newest frame): no
    // other process can see it, so it counts as a gap of the whole host.
    bool whole_host = false;
    MonoTime noticed{};  // names this gap, over all lives of hb-comm
    HB_MESSAGE(CommStoodStill, comm_stood_still, HB_F(gap), HB_F(whole_host), HB_F(noticed))
};

using CommToResource =
    std::variant<CommReady, Acknowledged, ProbeStatuses, AddressConflict, PingAnswered,
                 CommStoodStill, OldHeartbeatHeard, ConnectionPages, SuiteSeen>;

}  // namespace hb::ipc
