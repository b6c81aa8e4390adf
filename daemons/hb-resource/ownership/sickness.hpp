// Sickness: what a node does when its host is half alive (H1 to H5, H9, D25).
//
// A failed self-test alone moves nothing, and neither does a stalled service. The node steps aside
// only when it has both, for sick_timeout, and another node is fit.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemons/hb-resource/ownership/connectivity.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"
#include "daemons/hb-resource/ownership/stopping.hpp"

namespace hb::resource {

class Sickness {
  public:
    Sickness(const Situation& known, Outbox& outbox, Connectivity& connectivity, Stopping& stopping)
        : known_(known), outbox_(outbox), connectivity_(connectivity), stopping_(stopping) {}

    void heard(const HostTested& tested);
    void heard(const GroupsStuck& stuck) { stuck_ = stuck.groups; }
    void heard(const ipc::GroupsHealth& health);
    void adopt(const Group& g, const GroupReport& published, MonoTime now);

    // Gives each group its finding. Returns the groups that failed while the host was ailing, now
    // that it has recovered (H4).
    [[nodiscard]] std::vector<const Group*> examine(MonoTime now);
    // Comes after Replicas::judge().
    void decide(MonoTime now);

    void add_to(TestPlan& plan) const;
    [[nodiscard]] std::optional<MonoTime> silent_until() const { return silent_until_; }
    [[nodiscard]] bool wants_reset() const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

    const GroupSickness& add_group(GroupSlot slot) { return cases_.add(slot); }

  private:
    // The time since which a condition has held without a break.
    struct Spell {
        std::optional<MonoTime> since;

        void note(bool holds, MonoTime now) {
            since = holds ? std::optional(since.value_or(now)) : std::nullopt;
        }
        [[nodiscard]] MonoTime after(Duration time) const {
            return since ? *since + time : kForever;
        }
    };
    struct Case : GroupSickness {
        Spell ailing;     // `worst` is an ailment
        Spell mended;     // the host is better than `worst`
        Spell failing;    // clients of the group suffer
        Spell has_spare;  // another node is fit
        Spell killed;     // and something of the group is still here
        Spell given_up;   // a start or stop has failed
        Spell unread;     // H9: no read of a shared disk has ended yet
        bool holds_restarts = false;
        bool is_disk_late = false;  // H9: `finding` is that of a shared disk
    };

    [[nodiscard]] Duration lasting() const {
        return TestPace(known_.s.config.sick_timeout).lasting;
    }
    [[nodiscard]] bool cannot_store() const { return tested_.state.ailment > Ailment::kLate; }
    [[nodiscard]] bool tests(const Group& g, const config::SharedDisk& disk) const;
    void examine_disks(const Group& g, MonoTime now);
    [[nodiscard]] bool another_has_disks(const Group& g) const;
    [[nodiscard]] bool has_recovered(const Group& g, MonoTime now);
    [[nodiscard]] std::string symptom(const Group& g) const;
    [[nodiscard]] bool another_is_fit(const Group& g) const;
    void observe(const Group& g, MonoTime now);
    void act(const Group& g, MonoTime now);
    void step_aside(const Group& g, MonoTime now);
    [[nodiscard]] bool step_aside_from_all(MonoTime now);
    void ask_for_power_off(const Group& g);
    void fall_silent(MonoTime now);

    const Situation& known_;
    Outbox& outbox_;
    Connectivity& connectivity_;
    Stopping& stopping_;
    PerGroup<Case> cases_;
    HostTested tested_;
    std::string logged_;  // the last finding
    std::set<GroupName> stuck_;
    std::set<GroupName> failing_checks_;
    std::optional<MonoTime> silent_until_;
    MonoTime next_silence_ = kNever;
};

}  // namespace hb::resource
