// SimStore: one set of replicated data on all nodes. This class carries the calls of its driver,
// and has the faults that every kind of data shares.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>

#include "daemons/lib/shared/data/driver.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

class SimStore {
  public:
    using Done = std::function<void(const resource::DriverDone&)>;
    using Advanced = std::function<void(const resource::DriverAdvanced&)>;
    SimStore(Cluster& cluster, std::size_t group);
    SimStore(const SimStore&) = delete;
    SimStore& operator=(const SimStore&) = delete;
    virtual ~SimStore() = default;

    [[nodiscard]] const DataName& name() const { return name_; }
    [[nodiscard]] std::size_t group() const { return group_; }
    [[nodiscard]] virtual bool is_primary(NodeId node) const = 0;
    // Returns when a primary on this node last died by itself.
    [[nodiscard]] virtual std::optional<WorldTime> last_death(NodeId /*node*/) const { return {}; }
    // Could this primary acknowledge a write, if its replica's frames got through?
    [[nodiscard]] virtual bool can_acknowledge(NodeId node) const = 0;
    [[nodiscard]] WorldTime acknowledged_at() const { return acknowledged_at_; }
    // Says what is missing of a primary that acknowledges, and a second member that follows it.
    [[nodiscard]] virtual std::optional<std::string> not_at_rest() const = 0;

    // ---- the driver
    void call(NodeId node, const resource::DriverCall& asked, Done done, Advanced advanced);
    void end_call(NodeId node, std::uint64_t id);
    void kill_calls(NodeId node);  // without an answer
    // How many calls have been ended, or have timed out, although they had advanced.
    [[nodiscard]] unsigned killed_work() const { return killed_work_; }
    // The suite was killed, and the cleanup demotes the primary.
    virtual void clean_up(NodeId node) = 0;

    // ---- faults
    virtual void power_off(NodeId node) = 0;
    void cut(bool is_cut) { is_cut_ = is_cut; }
    void let_calls_fail(std::optional<NodeId> node) { failing_ = node; }
    void slow_down(bool is_slow) { is_slow_ = is_slow; }  // replicas take long to catch up

  protected:
    struct Call {
        std::uint64_t number = 0;
        NodeId node{};
        resource::DriverCall asked;
        Done done;
        Advanced advanced;
        WorldTime began{};
        WorldTime advanced_at{};  // or `began`
        bool has_begun = false;
    };

    // Returns nothing while the call goes on.
    [[nodiscard]] virtual std::optional<resource::DriverDone::End> act(Call& call) = 0;
    [[nodiscard]] virtual std::string status(NodeId node) const = 0;
    // Lets the checkers look.
    virtual void changed() = 0;

    static constexpr const char* kDeadLink = "-dead";  // ends the name of a host
    [[nodiscard]] std::vector<std::string> hosts_of(NodeId node) const;
    [[nodiscard]] static IpAddress source_of(NodeId node);
    [[nodiscard]] bool is_awake(NodeId node) const;
    [[nodiscard]] bool has_cable(NodeId from, NodeId to) const;
    // D28: the call's time limit begins again.
    void advance(Call& call, const char* phase);
    void wake_watches(NodeId node);

    Cluster& cluster_;
    std::size_t group_;
    DataName name_;
    WorldTime acknowledged_at_{};
    bool is_slow_ = false;
    std::optional<NodeId> failing_;

  private:
    void plan(std::uint64_t number, Duration delay);
    void time_out(std::uint64_t number);
    void work(std::uint64_t number);
    void finish(std::list<Call>::iterator call, resource::DriverDone::End end);

    std::list<Call> calls_;
    std::uint64_t next_call_ = 1;
    unsigned killed_work_ = 0;
    bool is_cut_ = false;
};

}  // namespace hb::sim
