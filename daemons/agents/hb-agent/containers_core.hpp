// Decides what happens to the containers of one resource on the node that owns it. Docker's own
// restart policies are turned off, because Docker would also apply them after a boot, so this code
// applies them. It never stops a container. It is pure: the agent asks the engine, and keeps the
// note from one call to the next.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/time.hpp"

namespace hb::agent {

// How a run has ended, by the engine's log of events.
enum class RunEnding : std::uint8_t {
    kUnknown,
    kByItself,
    kKilled,
    kStopped,   // by a command, as in a deployment or a backup
    kUnlogged,  // the engine has been restarted since
};

struct EngineContainer {
    std::string id;
    std::string name;
    std::string service;  // in its stack; otherwise its name
    std::string state;    // "running", "exited" and so on
    int exit_code = 0;
    std::string started_at;
    Duration lasted{};           // of a run that has ended
    std::string restart_policy;  // as in `--restart`; empty if it has none
    bool publishes_ports = false;
    bool has_data = false;   // it may write to a volume
    std::string depends_on;  // the labels of compose
    std::string project;
    std::string directory;
    std::string definition;   // compose's hash of its settings; otherwise its id
    bool is_one_off = false;  // of `compose run`, or of a hook
    RunEnding ending{};       // only if lacks_ending() asks for it
    std::string image = {};   // its id
    std::string image_name = {};
    std::string created_at = {};
    // An image that compose has built passes the project and the service on to any container.
    bool is_of_compose = false;
    std::set<unsigned> tcp_ports = {};  // of the host, which it publishes by their numbers
    int process = 0;                    // its first one, while it runs

    // A backup may pause a container for a moment.
    [[nodiscard]] bool is_alive() const { return state == "running" || state == "paused"; }
    [[nodiscard]] bool is_active() const {
        return is_alive() || state == "restarting" || state == "stopping";
    }
    [[nodiscard]] bool has_ended() const {
        return state == "exited" || state == "stopped" || state == "restarting";
    }
};
using Containers = std::vector<EngineContainer>;

struct StackService {
    std::string image;  // empty if compose builds it and chooses its name
    std::string restart_policy;
    bool is_needed = false;  // another service depends on it
    std::string pull_policy = {};
    std::vector<std::string> hook_images = {};
};
using StackServices = std::map<std::string, StackService>;  // those that `compose up` starts

struct NotedContainer {
    std::string id;
    std::string service;
    std::string project;
    bool is_wanted = true;  // otherwise it stops with the stack, but is not missed
    bool is_needed = false;
    std::string policy;
    // These describe its latest run.
    std::string started_at;
    MonoTime alive_since = kForever;
    MonoTime down_since = kForever;
    RunEnding ending{};
    bool is_done = false;
    bool is_left_failed = false;  // it may be a job, so it is only reported
    bool is_overdue =
        false;  // it was down in maintenance, whose end is the end of the admin's work
    // These outlast a run.
    MonoTime crashing_since = kForever;
    MonoTime tried_at = kNever;    // our latest start
    unsigned retries = 0;          // under on-failure:N
    unsigned short_runs = 0;       // in a row
    bool is_unlike_files = false;  // it was deployed with settings that the files do not give
};

struct ContainerNote {
    std::vector<NotedContainer> containers;  // empty while the resource is stopped
    MonoTime deploying_since = kForever;
    bool knows_services = false;  // compose has answered since the containers last changed
    bool is_starting = false;     // the engine may have a request whose sender was killed
    std::string compared = {};    // the containers and files that compose has last compared
    MonoTime compared_at = kNever;
};

struct CareRules {
    Duration patience{};
    std::set<std::string> jobs;
    // Otherwise only the restart policies apply, and anything else that is down is a failure.
    bool may_repair = false;
    bool is_deploying = false;  // somebody else runs compose on this stack
};

struct CarePlan {
    std::set<std::string> start;     // ids, for the engine
    std::set<std::string> bring_up;  // services, for compose, which knows their order
    // Each of these says what has happened, or is empty.
    std::string repaired;  // a container without a policy has failed, and is started again
    std::string ailing;    // it has lasted long enough to be reported
    std::string failure;
};

// Adds new containers and runs to the note, and drops the containers that are not missed.
void note_containers(ContainerNote& note, const Containers& all);
void note_services(ContainerNote& note, const Containers& all, const StackServices& services);
[[nodiscard]] bool lacks_ending(const ContainerNote& note, const EngineContainer& container);

// Call note_containers() first.
[[nodiscard]] CarePlan plan_care(ContainerNote& note, const Containers& all, const CareRules& rules,
                                 MonoTime now);
// For an engine that does not answer. `alive` has the ids of the containers that have processes.
[[nodiscard]] bool has_failed_unseen(ContainerNote& note, const std::set<std::string>& alive,
                                     const CareRules& rules, MonoTime now);

// What Docker goes by when it starts, and decides whether to revive a container.
struct StoredRun {
    bool goes_on = false;
    bool has_begun = false;
    bool was_stopped = false;  // by a command
    bool has_failed = false;
};
// Returns the policy that a container gets when it leaves the cluster. It is empty if Docker would
// start the container under any policy that comes near the former one.
[[nodiscard]] std::string policy_to_give_back(const std::string& former, const StoredRun& run);

}  // namespace hb::agent
