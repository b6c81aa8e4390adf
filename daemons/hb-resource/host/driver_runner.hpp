// DriverRunner: runs the drivers of replicated data as docs/interfaces/drivers.md describes, each
// call in a process group and a control group of its own. Every call is answered once, never inside
// run(), and only when nothing that had to be killed is left.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/config/host/find_agent.hpp"
#include "common/runtime/child_process.hpp"
#include "daemons/hb-resource/host/call_cgroups.hpp"
#include "daemons/hb-resource/host/driver_monitor.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"
#include "daemons/lib/shared/data/driver.hpp"

namespace hb::resource {

class DriverRunner {
  public:
    struct Callbacks {
        std::move_only_function<void(DriverDone) noexcept> on_done;
        std::move_only_function<void(const DriverAdvanced&) noexcept> on_advance;
        TellMaster tell_master;  // a call that hb-master cannot be told of does not run
    };
    struct Surroundings {
        std::string program;
        std::string node;
        std::string password;
        DataEnds ends;  // goes into the answer
    };
    DriverRunner(runtime::EventLoop& loop, CallCgroups& cgroups, Callbacks callbacks);

    void run(const DriverCall& call, const Surroundings& surroundings);
    void end(std::uint64_t id);

  private:
    struct Call {
        Verb verb{};
        GroupName group;
        DriverDone done;
        pid_t pid = -1;
        CallCgroups::Place place;
        std::unique_ptr<runtime::ChildProcess> process;
        bool is_killed = false;
        bool has_ended = false;
    };

    [[nodiscard]] bool ask_monitor(Call& call, const DriverCall& asked, const Surroundings& with);
    void start(Call& call, const DriverCall& asked, const Surroundings& with);
    void exited(Call& call, const runtime::ExitStatus& status);
    void deliver() noexcept;

    runtime::EventLoop& loop_;
    CallCgroups& cgroups_;
    Callbacks callbacks_;
    std::map<std::uint64_t, Call> calls_;
    std::map<DataName, DriverMonitor> monitors_;
    runtime::Timer deliver_;
};

}  // namespace hb::resource
