// GroupMonitor: when to ask the running resources of one group how they are, and what their answers
// mean. Pure: the GroupRunner that owns it makes the calls.
//
// A resource that says "not running" has failed. One that gives no answer in time has failed only
// when it does so twice in a row: a busy host is no reason to restart a service. One that could not
// be asked (systemd is away) is asked again, however long that takes. A unit that ended in order
// gets a moment, because the program that stopped it may be about to start it.
//
// A service is looked at closely after its start, because a daemon that cannot work often ends just
// after its start has succeeded. One that ends in its first second is restarted once; if it does so
// again, its start has failed.
//
// A resource script (not `trusted`) may return before its service shows, so it has one interval to
// say "running". If it does not, its start has failed, provided that it has said "running" earlier
// or says outright that it is stopped. Scripts without a usable status exist: nothing is done about
// their answers until one says either.
//
// It counts restarts in place, too: one resource has `restarts` of them within `restart_window`.
// It also sets the pauses before further ones: none after a run of kSteadyRun, and otherwise 1, 2,
// 4, 8 and then always 10 s.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "common/base/time.hpp"

namespace hb::resource {

struct MonitorSettings {
    Duration interval{};        // zero: not monitored
    bool trusted = true;        // its status keeps a contract (built in, OCF, systemd)
    bool is_service = false;    // a process, which may end by itself; every script counts as one
    bool lacks_status = false;  // it is due once after each start, and no answer is expected
};

// What the status of a resource came to.
enum class Health : std::uint8_t {
    kRunning,
    kNotRunning,
    kSaidStopped,   // by a script, outright
    kEndedInOrder,  // a unit that was stopped, and has not failed
    kMadeRoom,      // ... and another program has its port, as for the renewal of a certificate
    kFailed,
    kNoAnswer,
    kNotAsked,
};

class GroupMonitor {
  public:
    // A service has come up if it still runs this long after its start.
    static constexpr Duration kFirstLook = 1s;
    static constexpr Duration kSecondLook = 2s;
    // A restart of a unit, or of systemd, is over by then.
    static constexpr Duration kTooOld = 30s;
    static constexpr Duration kLongestLoan = 60s;  // of a port to another program
    static constexpr Duration kSteadyRun = 10s;

    GroupMonitor(std::vector<MonitorSettings> resources, unsigned restarts,
                 Duration restart_window);

    // Other intervals and restarts, of the same resources.
    void configure(const std::vector<MonitorSettings>& resources, unsigned restarts,
                   Duration restart_window, MonoTime now);

    // Its start has succeeded, and begin() follows.
    void started(std::size_t resource);
    // The group runs from now on. `seen`: every status has just said so.
    void begin(MonoTime now, bool seen);
    // It is stopped, restarted or asked otherwise: answers that are still out mean nothing.
    void end();
    [[nodiscard]] bool active() const { return active_; }

    // Something happened to it: it is asked now, and not when its time comes. What is being asked
    // is asked once more. What is not monitored is left alone.
    void hurry(std::size_t resource, MonoTime now);
    // The resources to be asked now. Each is asked once, until answered() is called for it.
    [[nodiscard]] std::vector<std::size_t> take_due(MonoTime now);
    enum class Verdict : std::uint8_t {
        kFine,
        kUndecided,     // asked again soon
        kNotMonitored,  // its status is of no use so far; said once after each start
        kNotAsked,      // for so long that its last answer is too old
        kNoAnswer,      // its status has timed out for the first time; it is asked again soon
        kFailed,
        kStartFailed,  // it did not come up, or did not stay up: no restart would help
    };
    [[nodiscard]] Verdict answered(std::size_t resource, Health health, MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none

    // It has failed, and nothing is done about it: it is asked again.
    void look_again(std::size_t resource, MonoTime when) { resources_.at(resource).due = when; }
    void look_by(std::size_t resource, MonoTime when) {
        look_again(resource, std::min(resources_.at(resource).due, when));
    }

    [[nodiscard]] bool has_restart_left(std::size_t resource, MonoTime now) const;
    // Counts a restart, if one more is allowed.
    [[nodiscard]] bool may_restart(std::size_t resource, MonoTime now);
    [[nodiscard]] std::size_t restarts(std::size_t resource) const;
    // Returns when the pause ends. The first call after a failure begins it.
    [[nodiscard]] MonoTime pause_before_restart(std::size_t resource, MonoTime now);
    void forget_restarts();
    // These two carry the count from one hb-resource to the next.
    [[nodiscard]] const std::deque<MonoTime>& restart_times(std::size_t resource) const {
        return resources_.at(resource).restarts;
    }
    void recall_restart(std::size_t resource, MonoTime at) {
        resources_.at(resource).restarts.push_back(at);
    }

  private:
    enum class Stage : std::uint8_t {
        kAwaited,   // a script has not said "running" since its start
        kUnheeded,  // ... for so long that it is not monitored
        kYoung,     // in its first second
        kUp,
    };
    struct Resource {
        MonitorSettings settings;
        Stage stage = Stage::kUp;
        std::optional<MonoTime> ended_at;  // in order
        MonoTime lent_at = kNever;         // when another program was last seen to have its port
        std::optional<MonoTime> unasked_since = {};
        bool died_young = false;  // after its last start
        MonoTime due = kForever;
        bool asking = false;
        bool again = false;     // to be asked once more, whatever the answer that is still out
        bool credible = false;  // its status has said "running" once, so it can
        unsigned doubts = 0;    // answers in a row that decided nothing
        std::deque<MonoTime> restarts;
        MonoTime steady_at = kNever;  // when its run is no longer short; kForever: until begin()
        Duration pause{};             // the last one in a row of short runs
        std::optional<MonoTime> pause_ends = {};  // none: it has not failed, or has got no pause
    };
    [[nodiscard]] Verdict runs(Resource& r, MonoTime now) const;
    [[nodiscard]] Verdict does_not_show(Resource& r, Health health, MonoTime now) const;
    [[nodiscard]] static Verdict does_not_run(Resource& r, Health health, MonoTime now);

    std::vector<Resource> resources_;
    MonoTime begun_{};
    unsigned allowed_restarts_;
    Duration restart_window_;
    bool active_ = false;
};

}  // namespace hb::resource
