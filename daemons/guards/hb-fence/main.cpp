// hb-fence: switches nodes off with fence agents, when hb-resource says that they have to be.
#include "daemons/guards/hb-fence/fence_agents.hpp"
#include "daemons/guards/hb-fence/fence_daemon.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"
#include "daemons/programs.hpp"

int hb::fence_main(int argc, char** argv) {
    return skeleton::daemon_main(
        argc, argv,
        {.program = ipc::Program::kFence,
         .make = [](skeleton::Process& process, const ipc::Setup& setup) {
             return std::make_unique<fence::FenceDaemon>(
                 process, setup, std::make_unique<fence::FenceAgents>(process, setup.settings));
         }});
}
