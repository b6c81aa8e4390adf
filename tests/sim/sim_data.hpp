// A replicated store on all nodes, its driver, and clients that write to every primary they find.
//
// A copy is a log of writes. A replica confirms a position, not the writes before it, as PostgreSQL
// does. A write counts as acknowledged at the first moment at which it could be.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "daemons/hb-resource/data/driver.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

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

    void stop();
    [[nodiscard]] bool has_all(const std::vector<std::uint32_t>& writes) const;
};

// One set of data.
class SimData {
  public:
    using Done = std::function<void(const resource::DriverDone&)>;
    SimData(Cluster& cluster, std::size_t group);

    [[nodiscard]] const DataName& name() const { return name_; }
    [[nodiscard]] std::size_t group() const { return group_; }
    [[nodiscard]] const SimCopy& copy(NodeId node) const { return copies_.at(rank(node)); }
    [[nodiscard]] const std::vector<std::uint32_t>& acknowledged() const { return acknowledged_; }
    [[nodiscard]] WorldTime acknowledged_at() const { return acknowledged_at_; }
    // Returns when a primary on this node last died by itself.
    [[nodiscard]] std::optional<WorldTime> last_death(NodeId node) const {
        return deaths_.at(rank(node));
    }
    // Could this primary acknowledge a write, if its replica's frames got through?
    [[nodiscard]] bool can_acknowledge(NodeId node) const;
    // An admin has given up the writes that this copy lacks.
    void forfeit_all_but(NodeId node);

    // ---- the driver
    void call(NodeId node, const resource::DriverCall& call, Done done);
    void end_call(NodeId node, std::uint64_t id);
    void kill_calls(NodeId node);  // without an answer

    // ---- faults
    void crash(NodeId node);  // the database, or the whole host
    void lose(NodeId node);
    void create(NodeId node);  // an admin makes a new database
    void cut(bool is_cut) { is_cut_ = is_cut; }
    void let_calls_fail(std::optional<NodeId> node) { failing_ = node; }
    void slow_down(bool is_slow) { is_slow_ = is_slow; }  // replicas get one write at a time
    [[nodiscard]] bool has_lost_a_copy() const { return has_lost_; }

  private:
    struct Call {
        std::uint64_t number = 0;
        NodeId node{};
        resource::DriverCall asked;
        Done done;
        bool has_begun = false;
    };

    [[nodiscard]] bool is_awake(NodeId node) const;
    [[nodiscard]] bool reaches(NodeId replica, NodeId primary) const;
    [[nodiscard]] const SimCopy* awaited_replica(NodeId primary) const;
    void note_death(NodeId node);
    void tick();
    void stream();
    void changed();
    void plan(std::uint64_t number, Duration delay);
    void work(std::uint64_t number);
    [[nodiscard]] std::optional<resource::DriverDone::End> act(Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> follow(const Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> rejoin(Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> probe(Call& call);
    [[nodiscard]] std::string status(NodeId node) const;
    void finish(std::list<Call>::iterator call, resource::DriverDone::End end);

    Cluster& cluster_;
    std::size_t group_;
    DataName name_;
    std::vector<SimCopy> copies_;
    std::list<Call> calls_;
    std::vector<std::uint32_t> probes_;  // by rank: the write of the newest probe
    std::vector<std::optional<WorldTime>> deaths_;
    std::vector<std::uint32_t> acknowledged_;  // sorted, like a log
    WorldTime acknowledged_at_{};
    std::uint32_t writes_ = 0;
    std::uint64_t next_call_ = 1;
    unsigned lineages_ = 0;
    bool is_cut_ = false;
    bool is_slow_ = false;
    bool has_lost_ = false;
    std::optional<NodeId> failing_;
};

}  // namespace hb::sim
