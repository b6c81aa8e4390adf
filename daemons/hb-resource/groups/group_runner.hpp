// GroupRunner: one group's resources in order. Started left to right, stopped right to left, each
// call with a deadline. It decides; the shell runs agents.
//
// One call at a time, except that neighbours marked `together` (addresses: one netlink batch) are
// called at once and waited for together: a *wave*. A failed start undoes the group (stops what was
// started, right to left, the failed one first). A stop asked for during a start lets the running
// calls end (or run into their deadline), then stops; end_start() cuts them short, which is no
// failure of the start. A failed stop is retried (stop_retries, 1 s apart) within the time limit of
// its first call. Then the group is `failed`, and nothing left of what did not stop is touched: an
// address stays while something that was started after it may still use it. Idempotent: a stop of
// what is stopped succeeds.
//
// Only remove_addresses() breaks that order. Its calls run beside the present wave, and the stop
// still comes to each address in its turn, so a removal that has failed is tried again.
//
// While the group runs its resources are asked for their status now and then (GroupMonitor). One
// that failed is restarted in place: everything right of it is stopped, then it, then all are
// started again; a resource that stands `alone` is just started again. All that time the group
// counts as running, so the restart passes over a *notice*. A restart that fails, or a service that
// does not stay up after its start, undoes the group like a failed start.
// Whoever wants to stop the group does not wait for a status: it is cancelled. A group that is left
// alone (maintenance) is asked, and what failed is said and not touched.
//
// When the restarts are used up, the group is undone only if another node is fit for it (T10).
// Where none is, the restarts go on, after the pauses that the monitor sets. If one of the *last
// units* fails there, the group goes on without it, and that unit alone is started again every
// kTryAgain, beside the monitor's calls.
//
// A health check with `on=owner` asks the group as a whole. Its failure counts as one of the
// leftmost service, so that every service of the group is restarted.
//
// A `guarded` resource is put back while everything else goes on, after growing pauses, and that is
// no restart. Only when it cannot be put back for kPutBackPatience is the group undone.
//
// A reload may give it other resources (change()): those that stay are not touched, and not looked
// at, until complete(), which starts the new ones of a group that runs, left to right. That they
// fail undoes the group.
//
// The shell answers every RunOperation exactly once, with kTimeout when the call had to be killed.
// An answer that is not waited for is ignored.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/ipc/health_resource.hpp"
#include "common/model/ids.hpp"
#include "common/model/operation.hpp"
#include "daemons/hb-resource/groups/group_monitor.hpp"
#include "daemons/hb-resource/groups/group_result.hpp"
#include "daemons/hb-resource/groups/growing_pause.hpp"

namespace hb::resource {

struct RunOperation {  // answered by OperationDone with the same id
    std::uint64_t id = 0;
    GroupName group;
    std::size_t resource = 0;  // index in the group
    Operation operation{};
    Duration timeout{};
    Duration interval{};       // of a status that is asked again and again
    bool of_copy = false;      // by CopyWatch: the group is stopped here
    bool is_early = false;     // the stop of an address, ahead of its turn (L11)
    bool of_provider = false;  // by ProviderWatch, which may cancel even a stop
    bool is_trial = false;     // a status by ProviderWatch, while the group is stopped here
    bool is_retry = false;     // of a missing unit; once it is cancelled, nothing waits for it
    bool operator==(const RunOperation&) const = default;
};
// The call is to end now. The answer of a status is ignored; that of a start is waited for, because
// until then the resource may still come up.
struct CancelOperation {
    std::uint64_t id = 0;
    GroupName group;
    bool operator==(const CancelOperation&) const = default;
};
using RunnerAction = std::variant<RunOperation, CancelOperation, GroupDone, GroupTrouble, Event>;

// How CopyWatch finds a resource that runs while its group is stopped.
enum class Copies : std::uint8_t {
    kIgnored,
    kAsked,    // by a status that has to show first that it works
    kUnit,     // systemd tells
    kAddress,  // the kernel tells
};

// Whether the resource moves an address through a provider's API, so that ProviderWatch calls it.
enum class Provider : std::uint8_t {
    kNone,
    kAgent,       // its "not running" may mean that the API has failed
    kTellsWhere,  // its "not running" means that the address is elsewhere
};

struct RunnerResource {
    std::string word;  // for log lines
    bool together =
        false;           // called at once with its neighbours that are marked so, too (addresses)
    bool alone = false;  // what was started after it does not mind when it is started again
    MonitorSettings monitor;
    std::optional<Duration> start_timeout;  // none: that of all resources
    std::optional<Duration> stop_timeout;
    std::optional<Duration> status_timeout;
    std::string identity = {};  // equal for one thing on the host, however groups write it
    Copies copies{};
    bool is_guarded = false;  // a route or a rule
    bool is_shared = false;   // guarded, and in another group too: it says nothing of this one
    bool is_address = false;
    Provider provider{};
    Duration longest_pause{};   // between two questions to a provider, if the interval is shorter
    bool can_be_tried = false;  // its provider can be asked while the group is stopped here (P5)
    bool is_unit = false;       // a service of systemd, and no mount unit
    bool is_database = false;   // a replicated one
    bool is_script = false;
    bool is_routed = false;  // an address that this host announces by BGP
    bool is_notice = false;  // it only tells people that the group comes or goes, as MailTo does
};

struct RunnerSettings {
    GroupName group;
    std::vector<RunnerResource> resources;
    std::string preferred;  // node of the haresources line, for log lines
    Duration start_timeout{60s};
    Duration stop_timeout{60s};
    Duration status_timeout{20s};
    unsigned stop_retries = 10;  // Heartbeat: HA_STOPRETRYMAX
    Duration stop_retry_delay{1s};
    unsigned restarts = 3;  // in place, of one resource, within restart_window
    Duration restart_window{10min};
};

class GroupRunner {
  public:
    static constexpr Duration kPutBackPatience = 10s;
    static constexpr Duration kTryAgain = 10s;  // a unit that stays up for so long is back

    explicit GroupRunner(RunnerSettings settings);
    // Only when nothing is being stopped (T9: the state is `stopped`). An ask under way is not
    // answered then: the start's own answer says more.
    void start(MonoTime now, std::vector<RunnerAction>& out);
    void stop(MonoTime now, std::vector<RunnerAction>& out);
    void end_start(std::vector<RunnerAction>& out);          // after stop()
    void remove_addresses(std::vector<RunnerAction>& out);   // of a group that has to stop
    void ask(MonoTime now, std::vector<RunnerAction>& out);  // status of every resource
    void handle(const OperationDone& done, MonoTime now, std::vector<RunnerAction>& out);
    void on_deadline(MonoTime now, std::vector<RunnerAction>& out);
    // Something happened to a resource that runs: it is asked for its status now.
    void look(std::size_t resource, MonoTime now, std::vector<RunnerAction>& out);
    // From the end of a start or restart until the next stop.
    struct Run {
        MonoTime began{};
        bool is_found = false;  // by an ask: the group was started earlier
    };
    // None: the group does not run, or is left alone.
    [[nodiscard]] std::optional<Run> checked_run() const;
    // Whether the group runs is not known yet, or its resources are being exchanged.
    [[nodiscard]] bool is_undecided() const;
    // The newest start or restart has failed, so no check has had a part in that failure.
    [[nodiscard]] bool has_failed_start() const { return is_stopped() && has_failed_start_; }
    // Takes all of its health checks with `on=owner` that fail. Those of another run do not count.
    void checks_fail(std::vector<ipc::RunFailed> all, MonoTime now, std::vector<RunnerAction>& out);
    // What is under way goes to its end.
    void leave_alone(bool on, MonoTime now, std::vector<RunnerAction>& out);
    [[nodiscard]] bool left_alone() const { return left_alone_; }
    // H4: while the host is in doubt, a failed resource is only reported, and a failed stop is
    // repeated without counting.
    void hold_restarts(bool on, MonoTime now, std::vector<RunnerAction>& out);
    // T10: whether another node is fit for the group.
    void has_fit_peer(bool has) { has_fit_peer_ = has; }
    // Other times and counts of the same resources; what is under way keeps its own.
    void configure(RunnerSettings settings, MonoTime now, std::vector<RunnerAction>& out);
    // Other resources, while nothing is under way and nothing is left alone. `fresh`, by resource:
    // it was not there before. What is no longer among them is left alone from now on.
    void change(RunnerSettings settings, const std::vector<bool>& fresh,
                std::vector<RunnerAction>& out);
    // Of a group that ran then, and to which nothing has happened since.
    void complete(MonoTime now, std::vector<RunnerAction>& out);
    // Earlier restarts in place count no more.
    void forget_restarts() { monitor_.forget_restarts(); }
    [[nodiscard]] const std::deque<MonoTime>& restart_times(std::size_t resource) const {
        return monitor_.restart_times(resource);
    }
    void recall_restart(std::size_t resource, MonoTime at) {
        monitor_.recall_restart(resource, at);
    }
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none
    [[nodiscard]] bool idle() const { return phase_ == Phase::kIdle; }
    [[nodiscard]] bool is_restarting() const { return phase_ == Phase::kClearing; }
    // Nothing of the group is here, as the last stop or ask has shown.
    [[nodiscard]] bool is_stopped() const { return idle() && ended_stopped_; }
    // The group may have started this resource, and its stop has not come to it.
    [[nodiscard]] bool may_need(std::size_t resource) const;
    [[nodiscard]] const RunnerSettings& settings() const { return settings_; }

  private:
    // kClearing: stopping what has to be restarted.
    enum class Phase : std::uint8_t {
        kIdle,
        kStarting,
        kStopping,
        kUndoing,
        kAsking,
        kClearing,
        kPuttingBack
    };
    enum class Failure : std::uint8_t {
        kCrash,
        kRepaired,      // by systemd or by its agent, and once too often
        kBeyondRepair,  // its agent has tried in vain
        kCheck,
    };
    struct Wave {  // resources [begin, end)
        std::size_t begin = 0;
        std::size_t end = 0;
    };

    [[nodiscard]] GroupMonitor make_monitor() const;
    void find_waves();
    void begin_start(MonoTime now, std::vector<RunnerAction>& out);
    void begin_stop(std::size_t last_wave, MonoTime now, std::vector<RunnerAction>& out);
    void begin_ask(MonoTime now, std::vector<RunnerAction>& out);
    void call(std::size_t resource, Operation operation, std::vector<RunnerAction>& out);
    void call_wave(Operation operation, std::vector<RunnerAction>& out);
    void stop_wave(MonoTime now, std::vector<RunnerAction>& out);
    void call_next_fresh(std::size_t from_wave, MonoTime now, std::vector<RunnerAction>& out);
    void call_early_stops(std::vector<RunnerAction>& out);
    void note(std::size_t resource, const OperationDone& done);
    void wave_ended(MonoTime now, std::vector<RunnerAction>& out);
    void start_wave_ended(MonoTime now, std::vector<RunnerAction>& out);
    void stop_wave_ended(MonoTime now, std::vector<RunnerAction>& out);
    void ask_wave_ended(MonoTime now, std::vector<RunnerAction>& out);
    void finish(GroupAnswer answer, bool after_start, MonoTime now, std::vector<RunnerAction>& out);
    void ask_for_health(MonoTime now, std::vector<RunnerAction>& out);
    void end_monitoring(std::vector<RunnerAction>& out);
    void health(std::size_t resource, const OperationDone& done, MonoTime now,
                std::vector<RunnerAction>& out);
    [[nodiscard]] bool restarts_too_often(std::size_t resource, const OperationDone& done,
                                          MonoTime now, std::vector<RunnerAction>& out);
    void failed(std::size_t resource, const std::string& problem, Failure failure, MonoTime now,
                std::vector<RunnerAction>& out);
    void give_up(std::size_t resource, const std::string& problem, std::string_view how,
                 MonoTime now, std::vector<RunnerAction>& out);
    void judge_checks(MonoTime now, std::vector<RunnerAction>& out);
    [[nodiscard]] Event failure_event(std::size_t resource, const std::string& problem,
                                      std::string_view outcome) const;
    void ails(std::size_t resource, const std::string& problem, std::vector<RunnerAction>& out);
    void did_not_come_up(std::size_t resource, const std::string& problem, MonoTime now,
                         std::vector<RunnerAction>& out);
    void cannot_monitor(std::size_t resource, const std::string& why,
                        std::vector<RunnerAction>& out);
    void tell_remaining_trouble(std::vector<RunnerAction>& out) const;
    void not_monitored(std::size_t resource, const OperationDone& done,
                       std::vector<RunnerAction>& out);
    void only_say(std::size_t resource, const std::string& problem, MonoTime now,
                  std::vector<RunnerAction>& out);
    void judge_again(MonoTime now, std::vector<RunnerAction>& out);
    void well_again(std::size_t resource, std::vector<RunnerAction>& out);
    void put_back(std::size_t resource, MonoTime now, std::vector<RunnerAction>& out);
    void put_back_ended(MonoTime now, std::vector<RunnerAction>& out);
    void begin_restart(std::size_t resource, MonoTime now, std::vector<RunnerAction>& out);
    // ---- group_runner_units.cpp
    [[nodiscard]] bool is_last_unit(std::size_t resource) const;
    [[nodiscard]] bool may_do_without(std::size_t resource) const {
        return !has_fit_peer_ && is_last_unit(resource);
    }
    [[nodiscard]] bool is_monitored(std::size_t resource) const {
        return settings_.resources[resource].monitor.interval > Duration::zero();
    }
    void start_without(std::size_t resource, MonoTime now, std::vector<RunnerAction>& out);
    void do_without(std::size_t resource, const std::string& problem, MonoTime now,
                    std::vector<RunnerAction>& out);
    void try_missing_units(MonoTime now, std::vector<RunnerAction>& out);
    // Returns whether the answer was that of such a try.
    [[nodiscard]] bool missing_unit_tried(const OperationDone& done, MonoTime now,
                                          std::vector<RunnerAction>& out);
    void missing_unit_failed(std::size_t resource, MonoTime now);
    void missing_unit_runs(std::size_t resource, bool has_crashed, MonoTime now,
                           std::vector<RunnerAction>& out);
    [[nodiscard]] MonoTime next_try() const;
    [[nodiscard]] const std::string& word(std::size_t resource) const {
        return settings_.resources[resource].word;
    }
    [[nodiscard]] Duration timeout(std::size_t resource, Operation operation) const;
    [[nodiscard]] Duration time_to_stop(std::size_t resource, MonoTime from) const;
    [[nodiscard]] std::int64_t patience(std::size_t resource) const;
    [[nodiscard]] std::size_t wave_of(std::size_t resource) const;
    [[nodiscard]] std::size_t first_service() const;
    [[nodiscard]] std::string group_line() const;

    struct Step {  // the calls of one wave
        std::size_t wave = 0;
        std::map<std::uint64_t, std::size_t> waiting_for;  // call id -> resource
        std::vector<std::size_t> failed;                   // resources, by this try
        unsigned tries = 0;                                // of its stop
        MonoTime began{};  // its stop, from which the time limits count
        std::optional<MonoTime> retry_at;
    };
    struct Found {  // by an ask
        std::size_t running = 0;
        std::size_t shared = 0;   // of those
        std::size_t unknown = 0;  // resources whose status could not be had
    };
    struct Wanted {  // asked for while calls of something else were under way
        bool stop = false;
        bool at_once = false;  // the stop: those calls were cancelled
        bool start = false;
        bool ask = false;
    };
    struct Early {  // stops of addresses
        bool is_wanted = false;
        std::set<std::uint64_t> calls;
        bool holds_wave = false;  // which has ended; else these calls could hit the next start
    };
    struct Restart {  // in place
        std::optional<std::size_t> resource;
        bool alone = false;
    };
    struct Guard {
        std::map<std::size_t, GrowingPause> pauses;                  // by resource
        std::map<std::size_t, MonoTime> failing_since;               // to be put back
        std::deque<std::pair<std::size_t, OperationDone>> statuses;  // that came meanwhile
    };
    struct Checks {  // with `on=owner`
        std::vector<ipc::RunFailed> failed;
        std::string trouble;           // while nothing can be done about them
        MonoTime judge_at = kForever;  // because a restart or a fit peer may come
    };
    struct Missing {                            // a last unit that the group runs without
        std::string trouble = {};               // empty: it only waits for an earlier one
        std::optional<MonoTime> up_since = {};  // none: it is down
        MonoTime try_at = kForever;
        std::optional<std::uint64_t> start = {};  // the call that is out
    };
    struct Change {                   // by a reload, of a group that runs
        bool waits = false;           // for complete()
        std::set<std::size_t> fresh;  // resources that were not started yet
        bool is_starting = false;     // those
    };

    RunnerSettings settings_;
    std::vector<Wave> waves_;
    Phase phase_ = Phase::kIdle;
    Step step_;
    Found found_;
    Wanted wanted_;
    Early early_;
    std::optional<MonoTime> stop_began_;
    Restart restart_;
    std::set<std::size_t> spared_;  // the notices that a restart has left running
    Guard guard_;
    Checks checks_;
    std::map<std::size_t, Missing> missing_;  // by resource
    Change change_;
    std::uint64_t next_id_ = 1;
    GroupMonitor monitor_;
    std::optional<Run> run_;  // the newest, also when it is over; none: nothing was found out yet
    std::map<std::uint64_t, std::size_t> statuses_;  // of the monitor, call id -> resource
    std::map<std::size_t, unsigned> too_slow_;       // starts in a row whose time was over
    std::set<std::size_t> warned_of_;                // resources whose status is of no use
    bool has_fit_peer_ = true;
    bool has_failed_start_ = false;
    bool ended_stopped_ = false;
    bool in_part_ = false;  // found so: what is right of the present wave may be up, too
    bool left_alone_ = false;
    bool holds_restarts_ = false;
    bool has_held_restart_ = false;
    std::map<std::size_t, std::string> ill_;  // what is wrong with resources that are not touched
    // These were ill when the restarts were allowed again. Their trouble stands until they answer.
    std::set<std::size_t> asked_again_;
    std::string problem_;       // the first thing that went wrong in a start or an ask
    std::string stop_problem_;  // in the latest try of a stop
};

[[nodiscard]] const char* to_string(Operation operation);
[[nodiscard]] const char* to_string(OperationDone::Outcome outcome);

}  // namespace hb::resource
