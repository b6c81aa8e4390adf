// A replicated store on all nodes, its driver, and clients that write to every primary they find.
//
// A copy is a log of writes. A replica confirms a position, not the writes before it, as PostgreSQL
// does. A write counts as acknowledged at the first moment at which it could be.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/sim_store.hpp"

namespace hb::sim {

struct SimCopy {
    // ---- on disk
    CopyState data = CopyState::kMissing;
    std::string lineage;
    std::vector<std::uint32_t> log;
    // ---- lost in a crash
    DataRole role = DataRole::kStopped;
    std::string token;
    std::string waits;
    std::optional<NodeId> source;
    std::string name;  // under which it confirms

    resource::Admission admission = {};  // of a primary

    void stop();
    [[nodiscard]] bool has_all(const std::vector<std::uint32_t>& writes) const;
};

class SimData final : public SimStore {
  public:
    SimData(Cluster& cluster, std::size_t group);

    [[nodiscard]] const SimCopy& copy(NodeId node) const { return copies_.at(rank(node)); }
    [[nodiscard]] const std::vector<std::uint32_t>& acknowledged() const { return acknowledged_; }
    [[nodiscard]] bool is_primary(NodeId node) const override {
        return copy(node).role == DataRole::kPrimary;
    }
    [[nodiscard]] std::optional<WorldTime> last_death(NodeId node) const override {
        return deaths_.at(rank(node));
    }
    [[nodiscard]] bool can_acknowledge(NodeId node) const override;
    [[nodiscard]] std::optional<std::string> not_at_rest() const override;
    // An admin has given up the writes that this copy lacks.
    void forfeit_all_but(NodeId node);
    void clean_up(NodeId node) override { crash(node); }

    // ---- faults
    void power_off(NodeId node) override { crash(node); }
    void crash(NodeId node);
    void lose(NodeId node);
    void create(NodeId node);  // an admin makes a new database
    [[nodiscard]] bool has_lost_a_copy() const { return has_lost_; }

  private:
    [[nodiscard]] bool reaches(NodeId replica, NodeId primary) const;
    [[nodiscard]] const SimCopy* awaited_replica(NodeId primary) const;
    void note_death(NodeId node);
    void tick();
    void stream();
    void changed() override;
    [[nodiscard]] std::optional<resource::DriverDone::End> act(Call& call) override;
    [[nodiscard]] std::optional<resource::DriverDone::End> follow(const Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> rejoin(Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> probe(Call& call);
    [[nodiscard]] std::string status(NodeId node) const override;

    std::vector<SimCopy> copies_;
    std::vector<std::uint32_t> probes_;  // by rank: the write of the newest probe
    std::vector<std::optional<WorldTime>> deaths_;
    std::vector<std::uint32_t> acknowledged_;  // sorted, like a log
    std::uint32_t writes_ = 0;
    unsigned lineages_ = 0;
    bool has_lost_ = false;
};

}  // namespace hb::sim
