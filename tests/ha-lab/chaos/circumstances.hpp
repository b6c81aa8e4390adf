// What had been done to the cluster in a round up to some instant. A round begins at rest, so
// earlier rounds excuse nothing. Pure.
#pragma once

#include <set>
#include <vector>

#include "tests/ha-lab/chaos/record.hpp"

namespace hb::chaos {

// The services' clock is coarse, so a start may be noted this much before its cause.
inline constexpr Time kClockTick = 20ms;

class Circumstances {
  public:
    Circumstances(const Record& record, Time at);

    [[nodiscard]] const Round& round() const { return *round_; }
    [[nodiscard]] const std::vector<const Act*>& acts() const { return acts_; }

    [[nodiscard]] bool has(Effects any) const { return (effects_ & any) != 0; }
    [[nodiscard]] bool has_on(unsigned node, Effects any) const;
    [[nodiscard]] bool has_for(std::string_view group, Effects any) const;
    // A step that meets the service or the address already there makes no copy.
    [[nodiscard]] bool has_copy_of(std::string_view group) const;
    // How many nodes the admin has stopped, rebooted or put on standby.
    [[nodiscard]] std::size_t nodes_withdrawn() const;
    // The node is, or was in this round, no part of the cluster.
    [[nodiscard]] bool may_be_outside(unsigned node) const {
        return record_.profile.changes_nodes && node == kGuest;
    }
    // By one fault, by one on each link, or by an old key.
    [[nodiscard]] bool heartbeats_were_cut() const {
        return (effects_ & kCutsHeartbeats) == kCutsHeartbeats || has(kRevertsFiles);
    }
    // The suite's promises rest on time, so they do not cover a machine that stands still.
    [[nodiscard]] bool machine_stalled() const { return stalled_; }

  private:
    static constexpr Effects kOfOutage = kEndsSuite | kLosesMemory;

    const Record& record_;
    const Round* round_;
    std::vector<const Act*> acts_;
    std::set<unsigned> switched_off_;  // or reset, by the cluster
    Effects effects_ = 0;
    bool stalled_ = false;
};

[[nodiscard]] bool stalled_during(const Record& record, Span span);

// Whether the suite itself may have ended a daemon of that node in the span, as a command asked.
[[nodiscard]] bool was_rehearsing(const Record& record, unsigned node, Span span);
[[nodiscard]] bool was_restarting(const Record& record, unsigned node, Span span);

// Whether the node had the service of the group at some time of the span.
[[nodiscard]] bool had_service(const Record& record, std::string_view group, unsigned node,
                               Span span);

// The suite leaves a copy alone that came up while another group started on its node, because that
// group may need it. It looks for copies only now and then, so "while" is a wide span.
[[nodiscard]] bool copy_is_left_alone(const Record& record, const Act& act);

}  // namespace hb::chaos
