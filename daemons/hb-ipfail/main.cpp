// hb-ipfail: is this node or a peer better connected to the ping nodes?
#include "daemons/hb-ipfail/ipfail_daemon.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"
#include "daemons/programs.hpp"

int hb::ipfail_main(int argc, char** argv) {
    return skeleton::daemon_main(argc, argv,
                                 {.program = ipc::Program::kIpfail,
                                  .make = [](skeleton::Process& process, const ipc::Setup& setup) {
                                      return std::make_unique<ipfail::IpfailDaemon>(process, setup);
                                  }});
}
