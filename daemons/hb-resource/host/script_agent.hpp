// ScriptAgent: runs scripts of resource.d and init.d as Heartbeat did: `script args... start`, and
// OCF agents, in a process group (and a control group, where there are) of their own, each with a
// deadline. Never waits for one. What must be killed has ended when all of its control group has.
//
// An OCF agent goes by its exit codes (ocf_rules.hpp). Only when its stop fails, and no start of it
// has succeeded, is it asked for its status. For the others: a start asks for the status first and
// starts only what does not run. Start and stop go by the exit code, status by what the script
// prints (script_rules.hpp). A stop that fails although the script then says outright that nothing
// runs has succeeded: such scripts are common, and not LSB.
//
// A call that hangs in the kernel survives SIGKILL. A status is then answered without it; a start
// or a stop is not answered before it ends, because what it comes to is not known.
//
// Not all run at once (call_pacer.hpp), and not all are started in one turn of the loop. A deadline
// counts from the start of an operation's first script.
//
// Every operation is answered once, never inside run(). What a script prints is logged line by line
// under the resource's name. Whoever must know of running calls (the master, which kills them
// before a successor of ours starts) is told before the script runs its first instruction.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/config/ocf_call.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-resource/groups/call_pacer.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"
#include "daemons/hb-resource/host/call_cgroups.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

struct ScriptOperation {
    std::uint64_t id = 0;  // the caller's; unique among those not answered yet
    Operation operation{};
    std::string script;  // absolute path
    std::vector<std::string> args;
    std::optional<config::OcfCall>
        ocf;           // it is an OCF agent; what is of the call is filled in by run()
    std::string word;  // of haresources, for the log
    std::string group;
    bool is_init_script = false;  // its exit codes are LSB's
    // An init script that has no unit but the one that systemd makes of it: that one is "active"
    // whatever has become of the service, so the script itself is asked.
    bool knows_better = false;
    bool is_quiet = false;  // a look for a copy: where the software is missing, each would complain
    bool may_cancel_stop = false;       // any other stop goes to its end
    bool has_word_for_running = false;  // in its text
    bool never_came_up = false;         // every start of it here has failed
    std::string error_when_stopped;     // of a status, before the first of them; may be empty
    Duration timeout{};
    Duration interval{};  // of a status that is repeated
};

class ScriptAgent {
  public:
    struct Callbacks {
        std::move_only_function<void(const OperationDone&) noexcept> on_done;
        std::move_only_function<void(const Event&) noexcept> on_event;
        TellMaster tell_master;  // a call that hb-master cannot be told of does not run
        // A start or stop takes long, and its script has printed this last. May be empty.
        std::move_only_function<void(const GroupTrouble&) noexcept> on_slow = nullptr;
    };
    ScriptAgent(runtime::EventLoop& loop, std::vector<std::string> environment,
                std::string cgroup_tree, Callbacks callbacks);
    ~ScriptAgent();  // calls under way are killed
    ScriptAgent(const ScriptAgent&) = delete;
    ScriptAgent& operator=(const ScriptAgent&) = delete;

    // Of calls from now on.
    void set_environment(std::vector<std::string> environment) {
        environment_ = std::move(environment);
    }
    void run(ScriptOperation operation);
    // A status or a start is killed, with all that it has started. A stop is left alone.
    void cancel(std::uint64_t id);
    // Other calls take their numbers from here, too.
    [[nodiscard]] CallCgroups& cgroups() { return cgroups_; }

  private:
    struct Call;
    void call(Call& call, Operation verb);
    void start_some() noexcept;
    void start(Call& call);
    void not_run(Call& call, std::string problem);
    void line(Call& call, std::string_view text, bool error);
    void tell_last_lines() noexcept;
    void hangs(Call& call);
    void exited(Call& call, const runtime::ExitStatus& status);
    void look_at_dying() noexcept;
    void ended(Call& call, const runtime::ExitStatus& status);
    void ocf_ended(Call& call, const runtime::ExitStatus& status);
    void ocf_stop_judged(Call& call, const runtime::ExitStatus& status, const std::string& said);
    void status_ended(Call& call, const runtime::ExitStatus& status);
    void finish(Call& call, OperationDone::Outcome outcome, std::string detail,
                bool refused = false);
    void finish_cancelled(Call& call, bool was_starting);
    void deliver() noexcept;
    void say(const Call& call, Level level, std::string id, std::string text);

    runtime::EventLoop& loop_;
    std::vector<std::string> environment_;
    Callbacks callbacks_;
    std::map<std::uint64_t, std::unique_ptr<Call>> calls_;
    std::vector<std::unique_ptr<Call>> hanging_;  // answered, and not ended yet
    struct Dying {                                // killed, and not all of it has gone
        Call* call = nullptr;
        runtime::ExitStatus status;
    };
    std::vector<Dying> dying_;
    std::vector<OperationDone> finished_;
    CallCgroups cgroups_;
    CallPacer pacer_;
    runtime::Defer start_more_;
    runtime::Timer start_later_;
    runtime::Timer look_again_;
    runtime::Defer deliver_;
    runtime::Timer tell_lines_{loop_, [this]() noexcept { tell_last_lines(); }};
    bool has_untold_lines_ = false;
};

}  // namespace hb::resource
