// hb-membership: who is there. Started by hb-master.
#include <unistd.h>

#include "daemons/hb-membership/control_socket.hpp"
#include "daemons/hb-membership/membership_daemon.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"
#include "daemons/programs.hpp"

int hb::membership_main(int argc, char** argv) {
    return skeleton::daemon_main(
        argc, argv,
        {.program = ipc::Program::kMembership,
         .make = [](skeleton::Process& process, const ipc::Setup& setup) {
             return std::make_unique<membership::MembershipDaemon>(
                 process, setup, std::make_unique<membership::ControlSocket>(process),
                 membership::Identity{::getuid(), ::getgid(), setup.lookers});
         }});
}
