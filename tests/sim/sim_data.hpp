// A replicated store on all nodes, its driver, and clients that write to every primary they find.
//
// A copy is a log of writes. A replica confirms a position, not the writes before it, as PostgreSQL
// does. A write counts as acknowledged at the first moment at which it could be.
#pragma once

#include <cstdint>
#include <map>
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
    std::uint64_t stamp = 0;
    std::optional<DataPosition> acknowledged;
    bool needs_recovery = false;
    std::optional<std::size_t> readable;  // a recovery ends after so many writes of the log
    // ---- known only to the checker
    std::uint32_t safe_up_to = 0;  // no write up to this one may be erased unasked
    struct ByHand {
        std::uint32_t first_write = 0;
        std::uint32_t safe_before = 0;
    };
    std::optional<ByHand> by_hand;  // its last promotion by hand, until the next stamp
    bool is_earlier = false;        // its volume has returned, and hides a newer copy
    // ---- lost in a crash
    DataRole role = DataRole::kStopped;
    std::string token;
    std::string waits;
    std::optional<NodeId> source;
    std::string name;          // under which it confirms
    std::size_t timeline = 0;  // on which a primary writes
    std::uint64_t server = 0;
    bool has_old_programs = false;
    bool is_prepared = false;  // its last checkpoint will be short
    // The promotion of a server that has ended because one of its processes died.
    struct Crashed {
        std::string token;
        std::string waits;
    };
    std::optional<Crashed> crashed;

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
    void kill_backend(NodeId node);
    // Recoveries and checkpoints take this long from now on.
    void make_large(Duration work) { long_work_ = work; }
    // These two change only what the driver reports.
    void set_slot(bool exists) { has_slot_ = exists; }
    void set_full_disk(std::optional<NodeId> node) { full_disk_ = node; }
    void lose(NodeId node);
    void replace_programs(NodeId node);
    [[nodiscard]] unsigned restarts() const { return restarts_; }  // of primaries
    [[nodiscard]] unsigned restarts_before_replica() const { return restarts_before_replica_; }
    void create(NodeId node);  // an admin makes a new database
    [[nodiscard]] bool has_lost_a_copy() const { return has_lost_; }
    // The next five are for a node that is off.
    void damage_log(NodeId node, std::size_t readable);
    void restore(NodeId node, const SimCopy& backup);
    void promote_by_hand(NodeId node, unsigned writes = 1);
    // `is_mount`: the driver can see that the volume is missing.
    void unmount(NodeId node, bool is_mount);
    void mount(NodeId node);
    [[nodiscard]] bool is_unmounted(NodeId node) const { return unmounted_.contains(node); }
    // All later writes fall into the window, because the driver reports no more positions.
    void hide_positions() { hides_positions_ = true; }
    void pause_clients(bool are_paused) { are_clients_paused_ = are_paused; }
    // Data, records or votes have gone back to an earlier state.
    void note_rollback() { has_gone_back_ = true; }
    [[nodiscard]] bool has_gone_back() const { return has_gone_back_; }
    // These writes are older than the window, whatever positions the suite has saved.
    void insist_on(std::uint32_t newest_write);

  private:
    struct Timeline {
        DataTimeline named;
        std::size_t parent = 0;
    };

    void begin_timeline(SimCopy& own, const std::string& token);
    std::uint32_t write_on(SimCopy& own);
    [[nodiscard]] DataHistory history_of(const SimCopy& own) const;
    [[nodiscard]] resource::DriverDone::End verdict_on_rewind(NodeId node, NodeId primary) const;
    [[nodiscard]] resource::DriverDone::End stamp(const Call& call);
    [[nodiscard]] std::string copy_lines(NodeId node) const;
    [[nodiscard]] bool reaches(NodeId replica, NodeId primary) const;
    [[nodiscard]] const SimCopy* awaited_replica(NodeId primary) const;
    [[nodiscard]] bool is_at_long_work(Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> promote(const Call& call);
    void note_death(NodeId node);
    void tick();
    void stream();
    void changed() override;
    [[nodiscard]] std::optional<resource::DriverDone::End> act(Call& call) override;
    [[nodiscard]] std::optional<resource::DriverDone::End> follow(const Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> rejoin(Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> restart(const Call& call);
    [[nodiscard]] std::optional<resource::DriverDone::End> probe(Call& call);
    [[nodiscard]] std::string status(NodeId node) const override;

    std::vector<SimCopy> copies_;
    std::vector<std::uint32_t> probes_;  // by rank: the write of the newest probe
    std::vector<std::optional<WorldTime>> deaths_;
    std::vector<std::uint32_t> acknowledged_;  // sorted, like a log
    std::vector<Timeline> timelines_{{.named = {.number = 1}}};
    std::vector<std::size_t> timeline_of_{0};  // by write; the first has the number 1
    std::map<NodeId, SimCopy> unmounted_;
    NodeSet bare_;
    bool hides_positions_ = false;
    bool are_clients_paused_ = false;
    bool has_gone_back_ = false;
    unsigned lineages_ = 0;
    std::uint64_t servers_ = 0;
    unsigned restarts_ = 0;
    unsigned restarts_before_replica_ = 0;
    bool has_lost_ = false;
    Duration long_work_{};
    bool has_slot_ = false;
    std::optional<NodeId> full_disk_;
};

}  // namespace hb::sim
