// CopyWatch: finds resources that run here although their group is stopped here, and stops them (C1
// to C3 of docs/internals/protocol.md). A package upgrade or an admin has started such a *copy*.
// Pure: it says which calls to make, and GroupAgents makes them.
//
// It never changes the state of a group, so a copy neither moves nor blocks the group where it
// belongs. It stops nothing on a doubt: only the answer "running" counts, and only of a status that
// has also said "not running" here. It leaves alone what is in maintenance, what another group that
// is here names too, and what came up while another group was started here, which may depend on it.
//
// Copies of one group stop from right to left, but an address waits for nothing: it takes clients
// away from the owner.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/time.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"
#include "daemons/hb-resource/groups/growing_pause.hpp"

namespace hb::resource {

class CopyWatch {
  public:
    using Out = std::vector<RunnerAction>;

    static constexpr int kIntervals = 6;  // of the monitor, between two looks
    static constexpr Duration kSoon = 1s;
    // A status that goes on saying "running" may see the service of the owner, over the network.
    static constexpr int kStopsInVain = 3;
    // The command that has started a unit would fail if its job were replaced.
    static constexpr Duration kJobPatience = 5s;

    // The group consists of these resources from now on; of those that stay, only times change.
    void has(const RunnerSettings& settings, MonoTime now, Out& out);
    void forget(const GroupName& name, MonoTime now, Out& out);

    // Its runner begins to start, stop or ask the group.
    void suspend(const GroupName& name, Out& out);
    // Its runner calls the start of this resource.
    void starts(const GroupName& name, std::size_t resource);
    // Its runner has heard that the resource is stopped: from a status, or else from a stop.
    void seen_stopped(const std::string& identity, bool by_status, MonoTime now);
    // Its runner has come to an end.
    void stands(const GroupName& name, bool is_stopped, MonoTime now);
    void leave_alone(const GroupName& name, bool on, MonoTime now);

    // Something has happened to that resource. False: it is not watched now.
    bool hurry(const std::string& identity, MonoTime now);
    void handle(const OperationDone& done, MonoTime now, Out& out);
    void on_deadline(MonoTime now, Out& out);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none

    // A copy of this resource, or of any of this group, is being stopped: other calls have to wait.
    [[nodiscard]] bool is_stopping(const GroupName& name, const std::string& identity) const;

  private:
    enum class Step : std::uint8_t { kWaiting, kAsking, kFound, kStopping, kStuck };
    struct Resource {
        RunnerResource settings;
        Step step = Step::kWaiting;
        std::uint64_t call = 0;  // that is out
        MonoTime due = kForever;
        bool again = false;  // something happened while it was asked
        bool can_say_stopped = false;
        bool has_timed_out = false;    // its last status
        int stops = 0;                 // of ours, since its status last said "not running"
        MonoTime stopped_at = kNever;  // as last known
        std::optional<MonoTime> changing_since;
        std::set<GroupName> needed_by;
        GrowingPause pause;
        std::string trouble;

        [[nodiscard]] bool is_watched() const {
            return settings.copies != Copies::kIgnored && settings.monitor.interval > Duration{};
        }
        [[nodiscard]] MonoTime next_look(MonoTime now) const;
        void look_by(MonoTime when);
    };
    struct Group {
        std::vector<Resource> resources;
        bool is_stopped = false;
        bool left_alone = false;
        MonoTime started_at = kNever;  // its last start of a service ended; kForever: not yet
        std::string trouble;           // as told
    };
    struct Call {
        GroupName group;
        std::string identity;
        Operation operation{};
    };

    void call(const GroupName& name, Group& group, std::size_t index, Operation operation,
              Out& out);
    void asked(const GroupName& name, Group& group, std::size_t index, const OperationDone& done,
               MonoTime now, Out& out);
    [[nodiscard]] bool is_needed(const GroupName& name, Resource& r, Out& out);
    void no_longer_needed_by(const GroupName& name, MonoTime now);
    static void stopped(const GroupName& name, Resource& r, const OperationDone& done, MonoTime now,
                        Out& out);
    void stop_what_was_found(const GroupName& name, Group& group, MonoTime now, Out& out);
    static void tell_trouble(const GroupName& name, Group& group, Out& out);
    void index_resources(const GroupName& name, const Group& group, bool add);

    std::map<GroupName, Group> groups_;
    std::map<std::string, std::map<GroupName, std::size_t>> places_;  // of resources, by identity
    std::map<std::uint64_t, Call> calls_;
    std::uint64_t next_id_ = 1;
};

}  // namespace hb::resource
