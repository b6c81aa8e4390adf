// What is really there on one node: the addresses its kernel holds, the services that run, and the
// agent calls that are at work on them.
//
// Calls take their time, may fail, may hang to their deadline, and outlive the hb-resource that
// made them until hb-master kills them: until then they may still land an address.
#pragma once

#include <algorithm>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "daemons/hb-resource/groups/group_runner.hpp"
#include "tests/sim/cluster_config.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

// Sticky until cleared: an administrator has to repair it.
struct AgentFaults {
    bool start_fails = false;
    bool stop_fails = false;
    bool hangs = false;
    bool status_fails = false;
    bool status_hangs = false;
    bool ends_at_once = false;  // a start succeeds, and its service is gone before anybody looks
    std::optional<std::size_t> only;  // this resource; none: all of the group
    std::optional<unsigned> times;    // so often, then it repairs itself; none: sticky
    [[nodiscard]] bool any() const {
        return start_fails || stop_fails || hangs || status_fails || status_hangs || ends_at_once;
    }
};

enum class Illness : std::uint8_t {
    kNone,
    kAllDisks,   // they hang, and so do services and drivers
    kStateDisk,  // no service needs it
    kVolume,     // of the replicated data
    kDiskPath,   // to the shared disks, on which the services hang
    kNoRoute,
};

class SimKernel {
  public:
    using Done = std::function<void(const resource::OperationDone&)>;
    // Called after every change of what is held.
    using Changed = std::function<void(std::size_t group)>;

    // What systemd's clean-up leaves alone.
    using LeftAlone = std::function<bool(std::size_t group)>;

    SimKernel(World& world, const ClusterConfig& config, std::string who, Changed changed,
              LeftAlone left_alone = {});

    // ---- what is there
    [[nodiscard]] bool up(std::size_t group, std::size_t resource) const {
        return up_.at(group).at(resource);
    }
    [[nodiscard]] bool any_up(std::size_t group) const;
    [[nodiscard]] bool all_up(std::size_t group) const;
    // The kernel answers ARP for this group's address.
    [[nodiscard]] bool address_up(std::size_t group) const;
    [[nodiscard]] bool answers_for(const IpAddress& address) const;
    // A start is at work: something may be up any moment.
    [[nodiscard]] bool start_under_way(std::size_t group) const;
    [[nodiscard]] bool change_under_way(std::size_t group) const;  // a start or a stop, in turn
    [[nodiscard]] bool holds(std::size_t group) const {
        return any_up(group) || start_under_way(group);
    }
    // When the address last came up or went down.
    [[nodiscard]] WorldTime address_changed(std::size_t group) const {
        return address_changed_.at(group);
    }
    // When the last start or stop of the address in its turn has ended, or will end.
    [[nodiscard]] WorldTime address_call_ends(std::size_t group) const {
        return address_call_ends_.at(group);
    }

    // Returns the metric of a routed group. A route that the suite has not added has the metric 0.
    [[nodiscard]] std::uint32_t route_metric(std::size_t group) const {
        return metrics_.contains(group) ? metrics_.at(group) : 0;
    }
    void set_route_metric(std::size_t group, std::uint32_t metric) { metrics_[group] = metric; }

    // ---- agents
    void run(const resource::RunOperation& operation, Done done);
    // Kills the start with this id, of the hb-resource that lives: what it did stays done.
    void end_start(std::uint64_t id);
    void kill_calls();  // what they did stays done
    void set_frozen(bool frozen);
    AgentFaults& faults(std::size_t group) { return faults_.at(group); }
    void clear_faults(bool keep_start_failures);

    // ---- the machine
    void power_off();
    // systemd's clean-up after everything died: whole groups, right to left. Calls `then` at the
    // end.
    void clean_up(std::function<void()> then);
    void cancel_clean_up() { clean_ups_++; }  // somebody started the suite before it was done
    // Behind everybody's back.
    void dies(std::size_t group, std::size_t resource);
    // The first service stops serving, and its status says that it runs until it is stopped.
    void hang_service(std::size_t group);
    void set_illness(Illness illness) { illness_ = illness; }
    [[nodiscard]] Illness illness() const { return illness_; }
    [[nodiscard]] bool shared_disks_hang() const {
        return illness_ == Illness::kAllDisks || illness_ == Illness::kDiskPath;
    }
    [[nodiscard]] bool state_hangs() const {
        return illness_ == Illness::kAllDisks || illness_ == Illness::kStateDisk;
    }
    [[nodiscard]] bool volume_hangs() const {
        return illness_ == Illness::kAllDisks || illness_ == Illness::kVolume;
    }
    // H3: its calls go on, but change nothing any more.
    void kill_service(std::size_t group, std::size_t resource);
    [[nodiscard]] bool service_hangs(std::size_t group) const { return hanging_.contains(group); }
    // Another program starts it where the suite has nothing of the group. That is not the suite's
    // doing, so up() and holds() do not count it until a start has taken it over.
    void start_copy(std::size_t group, std::size_t resource);
    [[nodiscard]] bool has_copy(std::size_t group) const {
        return std::ranges::any_of(copies_, [&](const auto& copy) { return copy.first == group; });
    }
    // Whether the suite has taken such a copy for its own, and has not stopped it yet.
    [[nodiscard]] bool holds_stray_copy(std::size_t group, std::size_t resource) const {
        return adopted_.contains({group, resource});
    }
    // The resources whose status has told the present hb-resource that they do not run.
    [[nodiscard]] std::set<std::pair<std::size_t, std::size_t>>& seen_stopped() {
        return seen_stopped_;
    }
    [[nodiscard]] bool has_copy_never_seen_stopped(std::size_t group) const {
        return std::ranges::any_of(copies_, [&](const auto& copy) {
            return copy.first == group && !seen_stopped_.contains(copy);
        });
    }
    void add_by_hand(std::size_t group, std::size_t resource) { set(group, resource, true); }
    void remove_by_hand(std::size_t group, std::size_t resource) { set(group, resource, false); }

    [[nodiscard]] bool any_fault() const;
    [[nodiscard]] bool faulty(std::size_t group) const { return faults_.at(group).any(); }
    // When something of it last died by itself.
    [[nodiscard]] WorldTime last_death(std::size_t group) const {
        return std::ranges::max(deaths_.at(group));
    }
    [[nodiscard]] WorldTime last_death(std::size_t group, std::size_t resource) const {
        return deaths_.at(group).at(resource);
    }
    // When a call of this group last failed or hung; what it was to do may be done much later.
    [[nodiscard]] WorldTime last_bad_call(std::size_t group) const { return bad_call_.at(group); }
    [[nodiscard]] bool has_failed_since_boot(std::size_t group) const {
        return failed_since_boot_.contains(group);
    }
    [[nodiscard]] WorldTime last_bad_status(std::size_t group) const {
        return bad_status_.at(group);
    }

  private:
    struct Call {
        std::uint64_t number;
        std::size_t group;
        std::size_t resource;
        resource::Operation operation;
        bool effective;  // the effect is still to come
        resource::OperationDone result;
        Done done;
        bool is_early = false;
        bool is_retry = false;
        bool is_abandoned = false;  // hb-resource no longer follows this job of systemd
    };
    void set(std::size_t group, std::size_t resource, bool up);
    [[nodiscard]] bool seems_to_run(std::size_t group, std::size_t resource) const;
    [[nodiscard]] AgentFaults take_faults(const Call& call);
    void plan(std::uint64_t number, Duration effect, Duration end);
    void later(Duration delay, std::function<void()> what);
    Call* find(std::uint64_t number);
    void take_effect(std::uint64_t number);
    void finish(std::uint64_t number);
    void clean_up_next(std::size_t group, std::size_t resources_left, std::uint64_t number,
                       const std::function<void()>& then);

    World& world_;
    const ClusterConfig& config_;
    std::string who_;
    Changed changed_;
    LeftAlone left_alone_;
    std::vector<std::vector<bool>> up_;
    std::vector<WorldTime> address_changed_;
    std::vector<WorldTime> address_call_ends_;
    std::vector<AgentFaults> faults_;
    std::vector<WorldTime> bad_call_;
    std::vector<WorldTime> bad_status_;
    std::vector<std::vector<WorldTime>> deaths_;            // as up_
    std::set<std::pair<std::size_t, std::size_t>> copies_;  // group and resource
    std::set<std::pair<std::size_t, std::size_t>> adopted_;
    std::set<std::pair<std::size_t, std::size_t>> seen_stopped_;
    std::set<std::size_t> hanging_;            // groups
    std::set<std::size_t> failed_since_boot_;  // groups
    std::map<std::size_t, std::uint32_t> metrics_;
    std::list<Call> calls_;
    std::uint64_t next_call_ = 1;
    std::uint64_t boot_ = 0;  // of the machine: what was planned before a power-off never happens
    std::uint64_t clean_ups_ = 0;
    bool frozen_ = false;
    Illness illness_{};
    std::vector<std::function<void()>> when_thawed_;
};

}  // namespace hb::sim
