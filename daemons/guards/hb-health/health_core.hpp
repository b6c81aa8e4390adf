// HealthCore: when to make each check of ha.cf, and what its results say of the groups. The first
// result decides at once; after that `fall` failures in a row, or `rise` successes. Until a check
// has passed once, a failure within its `delay` is no result.
//
// A line that a reload has added or changed takes `fall` failures from the beginning, and at least
// kPeersReload. Otherwise a mistyped line would move the group to a peer that has not read it yet.
//
// A check with `on=owner` is made only while its group runs here, and is reset at each start.
// It always takes `fall` failures, because they restart a service. Until it has passed on some
// node, it restarts nothing: its line is more likely wrong than the service.
//
// A server that is full counts as passing. It is reported after `fall` such results in a row, and
// until it has had room for twice as many, so that a server at its limit does not flap.
//
// A check without a result for several intervals is stale. Its verdict stands.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/config/settings.hpp"
#include "common/ipc/health_resource.hpp"
#include "common/ipc/master.hpp"
#include "common/model/check_result.hpp"

namespace hb::health {

struct HealthSettings {
    struct Check {
        config::HealthCheck line;
        std::vector<GroupName> groups;
        std::string managed = {};  // the resource of haresources that it asks on all nodes
    };
    std::vector<Check> checks;
    MonoTime suite_began{};
    std::optional<MonoTime> reloaded = {};    // this process began then, later than the suite
    std::vector<std::uint64_t> untried = {};  // the questions that have never passed
};

// ---- inputs
struct ResourceHere {};    // a new hb-resource, which knows nothing
struct MembershipHere {};  // the same
struct CheckDone {         // once for each RunCheck
    std::size_t check = 0;
    CheckResult result;
};
struct GroupsChange {   // by a reload; the checks are the same
    HealthSettings to;  // only its checks count
};
using HealthInput = std::variant<ResourceHere, MembershipHere, CheckDone, GroupsChange,
                                 ipc::GroupRuns, ipc::CheckPassed>;

// ---- actions
struct RunCheck {
    std::size_t check = 0;
};
// The result of each check, for people. It is sent when a verdict changes or goes stale. Durations
// and output alone are sent once a minute.
struct ChecksSay {
    struct One {
        bool answered = false;
        bool fails = false;
        MonoTime since{};
        Duration took{};
        std::string said;
        std::string stale;
        bool idle = false;
        bool is_untried = false;
        bool is_full = false;
        Duration decided_in{};
    };
    std::vector<One> checks;
};
using HealthAction =
    std::variant<RunCheck, ipc::GroupsHealth, ChecksSay, Event, ipc::RememberChecks>;

class HealthCore {
  public:
    static constexpr Duration kPeersReload = 2s;

    // `memory`: the state that an earlier hb-health has left.
    HealthCore(HealthSettings settings, MonoTime now,
               const std::vector<ipc::CheckMemory>& memory = {});

    void handle(const HealthInput& input, MonoTime now, std::vector<HealthAction>& out);
    void on_deadline(MonoTime now, std::vector<HealthAction>& out);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct State {
        ipc::CheckMemory kept;
        MonoTime due{};
        MonoTime began{};                // of the newest check
        MonoTime heard{};                // the newest result
        MonoTime first_pass = kForever;  // since the newest failure
        MonoTime last_pass = kNever;     // without any, the beginning of the first failure
        Duration decided_in{};           // as in CheckState
        MonoTime full_since = kForever;  // when the first check began that found no room
        bool running = false;
        bool is_outdated = false;  // the running check was begun in an earlier run of its group
        std::string hindrance;     // why the newest check could not be made
    };
    void recall(std::vector<ipc::CheckMemory> memory);
    void done(CheckDone m, MonoTime now, std::vector<HealthAction>& out);
    // These return whether people are to hear of it at once.
    [[nodiscard]] bool judge(const CheckDone& m, MonoTime now, std::vector<HealthAction>& out);
    [[nodiscard]] bool note_stall(CheckDone& m, std::vector<HealthAction>& out);
    [[nodiscard]] bool follow(std::size_t check, const ipc::GroupRuns& runs, MonoTime now);
    void note_time(const CheckDone& m, MonoTime now);
    void await(std::size_t check, const std::string& problem, std::vector<HealthAction>& out);
    void not_made(const CheckDone& m, std::vector<HealthAction>& out);
    [[nodiscard]] bool is_untried(const ipc::CheckMemory& kept) const;
    [[nodiscard]] bool is_full(std::size_t check) const;
    [[nodiscard]] MonoTime stale_at(std::size_t check) const;
    void tell_all(MonoTime now, std::vector<HealthAction>& out);
    void remember(std::vector<HealthAction>& out) const;
    [[nodiscard]] ipc::GroupsHealth of_groups() const;
    void tell_people(MonoTime now, std::vector<HealthAction>& out);
    void tell_groups(std::vector<HealthAction>& out);  // if there is news

    HealthSettings settings_;
    std::vector<State> states_;
    ipc::GroupsHealth told_;
    MonoTime people_told_{};
    // All nodes hear of it: of words that change all the time once a minute.
    MonoTime reworded_{};
};

}  // namespace hb::health
