// SimMirror: DRBD on two nodes with protocol C and `fencing resource-and-stonith`, its driver, and
// a client that writes to every primary it finds. The two ends of the link notice a cut at
// different times. The status lines and the handler's exit codes come from the real driver's code.
//
// It checks three promises: no acknowledged write is lost, at most one primary acknowledges, and no
// split brain arises.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "daemons/agents/hb-drbd/events.hpp"
#include "tests/sim/sim_store.hpp"

namespace hb::sim {

struct SimDisk {
    // ---- kept over a boot
    std::uint64_t newest = 0;  // of the acknowledged writes that it has, with all before it
    bool has_unacknowledged = false;
    bool has_own_writes = false;
    DiskState disk = DiskState::kUpToDate;
    DiskState peer_disk = DiskState::kUnknown;
    // ---- lost with the power
    bool is_up = false;
    bool is_detached = false;
    bool is_primary = false;
    bool is_frozen = false;
    bool discards = false;  // its side of a split brain
    bool sees_primary = false;
    MirrorLink link = MirrorLink::kStandAlone;
    std::optional<WorldTime> notices_at;  // that the connection has broken
    std::optional<PeerVerdict> verdict;
};

class SimMirror final : public SimStore {
  public:
    SimMirror(Cluster& cluster, std::size_t group);

    [[nodiscard]] const SimDisk& copy(NodeId node) const { return copies_.at(rank(node)); }
    [[nodiscard]] bool is_primary(NodeId node) const override { return copy(node).is_primary; }
    [[nodiscard]] bool can_acknowledge(NodeId node) const override;
    [[nodiscard]] std::optional<std::string> not_at_rest() const override;
    void clean_up(NodeId node) override;

    // ---- faults
    void power_off(NodeId node) override;
    // The connection breaks, although the cable is whole.
    void break_connection();
    // The node's address goes with the carrier, so DRBD gives up there whenever it tries to
    // connect.
    void lose_address(NodeId node, bool is_lost) { lacks_address_.at(rank(node)) = is_lost; }

  private:
    using End = resource::DriverDone::End;

    [[nodiscard]] SimDisk& own(NodeId node) { return copies_.at(rank(node)); }
    [[nodiscard]] SimDisk& peer(NodeId node) { return copies_.at(1 - rank(node)); }
    [[nodiscard]] bool is_running(NodeId node) const;
    [[nodiscard]] bool is_reachable() const;
    [[nodiscard]] drbd::State state(NodeId node) const;
    [[nodiscard]] std::string status(NodeId node) const override;
    [[nodiscard]] std::optional<End> act(Call& call) override;
    [[nodiscard]] std::optional<End> promote(NodeId node, bool by_force);
    [[nodiscard]] std::optional<End> demote(NodeId node);
    [[nodiscard]] std::optional<NodeId> source_of_resync() const;
    void changed() override;
    void tick();
    void write(NodeId node);
    void disconnect(NodeId node);
    void ask_handler(NodeId node);
    void connect();
    void finish_resync();
    void bring_up(NodeId node);
    void outdate(NodeId node, bool may_disconnect);
    void rejoin(NodeId node);

    std::array<SimDisk, 2> copies_;
    std::array<std::string, 2> told_;  // the state that the watches last knew
    std::array<bool, 2> lacks_address_{};
    bool is_connected_ = false;     // in truth
    std::optional<NodeId> source_;  // of the resync that is under way
    std::uint64_t acknowledged_ = 0;
};

}  // namespace hb::sim
