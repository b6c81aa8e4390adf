// GroupData: the data that the parts of OwnershipCore keep for one group, as all others see it.
// Each part holds its struct in a private PerGroup, so only that part can write it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/model/cluster_state.hpp"
#include "daemons/hb-resource/groups/findings.hpp"
#include "daemons/hb-resource/ownership/group_reach.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"
#include "daemons/hb-resource/ownership/promise.hpp"

namespace hb::resource {

// The rows that this node has accepted for the group.
struct GroupRows {
    Promise promise;
    TransitionId transition;  // of the newest row; also in a view that has none yet
};

// The requests that an admin has made on this node and that are not carried out yet.
struct GroupWishes {
    bool move_away = false;
    std::optional<MonoTime> alone_since;  // move_away while no other node is eligible
    bool wanted = false;                  // a takeover by this node
    std::optional<MonoTime> wanted_since;
    std::optional<NodeId> move_to;  // of any group, also of one that runs elsewhere
    bool move_back = false;         // ... to the preferred node, which pins nothing
    std::optional<MonoTime> move_since;
    bool restart = false;  // O3: from the stop until the group runs again, or cannot

    void drop_move() {
        move_to.reset();
        move_back = false;
        move_since.reset();
    }
};

// Failed starts (T10).
struct GroupStarts {
    bool failed = false;
    unsigned failures = 0;     // in a row
    std::string last_failure;  // until a start succeeds
    std::optional<MonoTime> retry_at;
    bool has_recovered = false;  // `failed` has ended with its cause; until a start or a cleanup
};

// M6: what the network says of a group whose holder has left the cluster in maintenance.
struct UnwatchedGroup {
    MonoTime asked_from = kForever;  // kForever: there is no such holder
    std::optional<bool> answers;     // none: the address has never answered
};

// Its addresses, by the kernel's routes.
struct GroupAddresses {
    bool known = false;
    std::vector<PlacedAddress> places;
    std::string problem;  // it cannot run here: no interface for an address
    std::string no_unit;  // what is wrong with one of its units or scripts
    StartNeeds needs;
    std::set<MacAddress> macs;                 // with which this node answers for them
    std::set<std::string> without_neighbours;  // interfaces
    std::set<std::string> interfaces;          // as last known: a link that is down has none
    // Another host announces one of them (L7).
    std::string conflict;
    std::optional<MonoTime> conflict_seen;
    std::optional<MonoTime> conflict_logged;
    std::optional<MonoTime> peer_announced;  // the last time that a peer did
    bool is_conflict_of_peer = false;
    UnwatchedGroup unwatched;

    [[nodiscard]] bool can_be_asked_for() const {
        return std::ranges::any_of(places, [this](const PlacedAddress& place) {
            return !without_neighbours.contains(place.interface);
        });
    }
};

// The reasons that keep the group from starting on this node.
struct GroupGate {
    std::string reason;
    std::string rule;                // of the gate
    bool is_fencing = false;         // `reason` tells how far that is
    std::optional<NodeId> stranger;  // a member without this group, named in the log
    bool is_answered = false;        // as in GroupReport
    bool waits_for_data = false;     // the gate is open, and T9.6 is not met
    std::optional<ViewId> held_in;   // the last view in which a member had the group
    std::set<PlacedAddress> unsure;  // L13: another node may have served there all along
};

// D25: how the other copy could go on without a promise from this node. Each way costs more than
// the one before it.
enum class Proof : std::uint8_t { kAtHand, kVote, kFencing, kNone };

// The conditions that replicated data sets for a group. They are empty if it has no such data.
struct GroupCopies {
    std::string no_data = {};     // D2: why this node is not eligible
    std::string waits = {};       // T9.6: why it may not start the group yet
    std::string must_stop = {};   // D2, D11
    NodeSet outdated = {};        // nodes that the newest known record does not name
    bool keeps_asking = false;    // the gate has to be open at the moment when `waits` ends
    bool holds_failback = false;  // the preferred node does not follow the owner's primary
    std::string unready = {};     // the copy would not serve properly
    DataWork work = {};           // D28
    bool recovers = false;        // D28: the start of the group waits for that work
    bool is_unprepared = false;   // D29: a planned stop should wait
    Duration clean_stop_took{};   // the part of the last stop that a hurried one leaves out
    bool gives_way = false;       // D30
    NodeSet third_copies = {};    // D31: they would become members for an admin's move
    // ---- for Sickness
    bool commits_wait = false;  // H2: a test write is due, and has not passed
    bool waits_for_replica = false;
    std::set<std::string> tested_volumes = {};
    std::set<std::string> doubted_volumes = {};  // of these
    std::optional<NodeSet> successors = {};      // the nodes whose copies could all serve
    bool has_mirror = false;
    bool owes_promise = false;  // the other copy is waiting for it
    Proof proof{};
};

// What the self-test means for the group (H1 to H5).
struct GroupSickness {
    Finding finding;  // the worst of the disks that the group needs
    Ailment worst{};  // since the last recovery
    std::string full_disk;
    bool has_stepped_aside = false;
    std::string stall;  // how the group fails, for people
    bool needs_power_off = false;
    bool reads_disks = false;  // H9, as in GroupReport
    std::string no_disk;       // why one of them cannot be read
    bool awaits_read = false;  // the first read of one has only just begun
    bool yields_disk = false;  // one does not answer here, but does on another member

    [[nodiscard]] bool is_doubted() const { return finding.ailment >= Ailment::kLate; }
    [[nodiscard]] bool is_sick() const { return finding.ailment > Ailment::kLate; }
    [[nodiscard]] bool has_ailed() const { return worst != Ailment::kNone; }
};

// H7
struct GroupPorts {
    LearnedPorts learned;
    Ports failing;  // closed if the group runs here, and otherwise not reached from here
    Ports wide;     // on the owner: GroupReport::wide_ports
    Ports taken;    // on a spare node, by other programs
    Ports narrow;   // on a spare node: open only at other addresses than the group's
    Ports missed;   // these two as in GroupReport
    Ports visited;
};

// The group's maintenance, as the nodes know it (M1 to M5).
struct GroupLastOwner {
    bool is_here = false;
    std::optional<ViewId> was_member_in;  // the last view in which another member was that
};

struct GroupKeeping {
    Maintenance maintenance;
    std::map<NodeId, Keeper> keepers;
    bool others_knew = false;  // enough of them, of the maintenance and that this node keeps it
    bool agents_told = false;  // to leave it alone
    bool in_part = false;      // found so in maintenance: repaired when that ends
};

// The group's line of haresources, and an answer that waits because a reload changed it (L9).
struct GroupLine {
    GroupSettings settings;
    std::optional<GroupDone> held_back;  // until the resources that were taken out are gone
    bool has_failed = false;             // `held_back` is a failed start, and the reason says so
};

struct GroupData {
    const GroupSettings& settings;
    const std::optional<GroupDone>& held_back;
    const Promise& promise;
    const TransitionId& transition;
    const Maintenance& maintenance;
    const GroupKeeping& keeping;
    const GroupWishes& wishes;
    const GroupStarts& starts;
    const GroupAddresses& addresses;
    const GroupGate& gate;
    const GroupReach& reach;
    const GroupCopies& copies;
    const GroupSickness& sickness;
    const GroupPorts& ports;
    const RunOrder& order;
    const GroupLastOwner& last_owner;
};

}  // namespace hb::resource
