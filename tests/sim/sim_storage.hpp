// The storage behind the shared disks, with keys and a holder, and who judges G19. A host can be
// paused before each command, and between a command and the reading of its outcome.
//
// NOT promised: anything about a mount by another program, unless the storage refuses it.
// NOT modelled: storage that forgets its keys, which ends the protection.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "daemons/hb-resource/ownership/sink.hpp"
#include "tests/sim/checkers/checker.hpp"

namespace hb::sim {

class Cluster;

inline constexpr const char* kOneWriter = "G19 no write from an outdated mount";
inline constexpr const char* kOnlyOwnDisks = "G19 no other data is locked";
inline constexpr const char* kHolderWrites = "G19 no reservation hinders its holder";

class SimStorage final : public Checker {
  public:
    explicit SimStorage(Cluster& cluster) : cluster_(cluster) {}

    // The answer reaches the present life of that node's hb-resource, or nobody.
    void order(NodeId node, const resource::OrderDisk& m, const resource::Sink& sink);
    // Whether the storage refuses the writes of that node.
    [[nodiscard]] bool refuses(NodeId node, std::size_t group) const;
    // Whether the disk is reserved, although it has refused the test of a holder.
    [[nodiscard]] bool hinders_holder(std::size_t group) const;

    void held(NodeId node, std::size_t group) override;
    // A new session may count as another initiator, while the old key still shows.
    void powered(NodeId node, bool on) override;

  private:
    struct Disk {
        std::map<int, std::uint64_t> keys;  // by session
        std::optional<int> holder;
        std::set<NodeId> outdated;  // another node has written since they mounted the disk
        bool has_refused_holder = false;
    };
    void step(NodeId node, std::size_t group, const std::function<void()>& what);
    [[nodiscard]] DiskResult carry_out(NodeId node, std::size_t group, const DiskOrder& order);
    [[nodiscard]] DiskKeys state_of(std::size_t group);
    [[nodiscard]] bool has_mounted(NodeId node, std::size_t group) const;
    [[nodiscard]] int session_of(NodeId node) const;
    void judge(std::size_t group);

    Cluster& cluster_;
    std::map<std::size_t, Disk> disks_;  // by group
    std::map<NodeId, int> boots_;
};

}  // namespace hb::sim
