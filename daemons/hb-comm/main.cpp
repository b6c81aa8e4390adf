// hb-comm: media, authentication, links, address probes. The one process that reads the network.
#include "daemons/hb-comm/comm_daemon.hpp"
#include "daemons/hb-comm/host_network.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"
#include "daemons/programs.hpp"

int hb::comm_main(int argc, char** argv) {
    return skeleton::daemon_main(argc, argv,
                                 {.program = ipc::Program::kComm,
                                  .make = [](skeleton::Process& process, const ipc::Setup& setup) {
                                      return std::make_unique<comm::CommDaemon>(
                                          process, setup,
                                          std::make_unique<comm::HostNetwork>(process, setup));
                                  }});
}
