// Faults and wishes, one by one, at random; each undoes itself after a while, or waits for the
// repair at the end of a run.
#pragma once

#include <array>
#include <vector>

#include "tests/sim/cluster.hpp"
#include "tests/sim/fault_kinds.hpp"

namespace hb::sim {

// Switches the witness off, and gives it an earlier ballot.
void restore_witness(Cluster& cluster, const witness::Ballot& ballot);
// The same for the state directory of a node that is off.
void restore_state(Node& node, const StateDirectory& state);

// Puts faults into a cluster. Owns nothing but the plan to undo them.
class Faults {
  public:
    explicit Faults(Cluster& cluster) : cluster_(cluster) {}
    void inject(FaultKind kind);
    void inject_any(const Weights& weights);
    // Cuts heartbeats for 0.1 to 3 deadtimes, and lets the world run until just after the repair.
    // The service cable is pulled too only if `weights` has such a fault.
    void cut_briefly(const Weights& weights);
    // Repairs what never repairs itself; afterwards nothing bad happens any more.
    void end(bool keep_start_failures = false);
    // Counts the faults of each kind that have had an effect. A kill of a dead process has none,
    // and neither has a request that was refused.
    [[nodiscard]] const Weights& played() const { return played_; }

  private:
    struct Backup {  // of all machines, before each fault
        std::vector<StateDirectory> states;
        std::vector<Timings> files;
        std::vector<std::vector<SimCopy>> copies;  // by node, and by set of data
        hb::witness::Ballot ballot;
    };

    [[nodiscard]] NodeId any_node();
    [[nodiscard]] NodeId other_than(NodeId n);
    [[nodiscard]] Duration a_while();
    [[nodiscard]] std::size_t any_group();
    // At a random time from now, unless the faults ended before.
    void undo(Duration when, std::function<void()> what);
    void play(FaultKind kind);
    // Replaces the usual evidence for the fault that is being injected, which is a granted request
    // or, if it makes none, a disturbance of the cluster.
    void is_played_if(std::function<bool()> evidence) { evidence_ = std::move(evidence); }
    void is_played() {
        is_played_if([] { return true; });
    }
    void count_played();
    void wait(Duration time) { cluster_.world().run_until(cluster_.world().now() + time); }

    void cut(FaultKind kind);
    void replay();
    void boot_behind_cut(Node& node);
    void blackout();
    void host(FaultKind kind);
    void start_copy();
    void apply();
    void change();
    void lose_node();
    void cables(FaultKind kind);
    void connectivity(FaultKind kind);
    void witness(FaultKind kind);
    void data(FaultKind kind);
    void decide_for_data();
    void rebuild_waiting_copies(const SimData& data);
    void illness();
    void back_up();
    void go_back(FaultKind kind);
    void lose_volume();
    void bad_links();
    void kill(FaultKind kind);
    void machine(FaultKind kind);
    void agents(FaultKind kind);
    void fencing(FaultKind kind);
    void wish(FaultKind kind);
    void maintenance(FaultKind kind);
    void reload();
    void reload_groups();
    void kill_in_a_change(Node& n, WorldTime until);
    void end_maintenance();
    void outwait_clean_up();
    void order(FaultKind kind);
    void settle_change();

    Cluster& cluster_;
    bool has_ordered_ = false;
    bool ended_ = false;
    bool has_changed_ = false;
    bool has_run_lost_ = false;
    std::function<bool()> evidence_;
    std::vector<std::pair<FaultKind, std::function<bool()>>> unproven_;
    Weights played_{};
    std::vector<Backup> backups_;
};

}  // namespace hb::sim
