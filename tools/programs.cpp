#include "tools/programs.hpp"

#include "common/base/version_option.hpp"
#include "common/runtime/command_line.hpp"

int main(int argc, char** argv) {
    const std::string_view name = hb::runtime::program_name(argc, argv);
    int (*of_heartbeat)(int, char**) = nullptr;
    if (name == "cl_status") of_heartbeat = hb::cl_status_main;
    if (name == "hb_standby" || name == "hb_takeover") of_heartbeat = hb::standby_main;
    if (name == "send_arp") of_heartbeat = hb::send_arp_main;
    if (of_heartbeat == nullptr) return hb::hactl_main(argc, argv);
    return hb::answers_version(name, argc, argv) ? 0 : of_heartbeat(argc, argv);
}
