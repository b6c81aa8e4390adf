#include "tests/ha-lab/keepalived.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace hb::lab {
namespace {

constexpr const char* kProgram = "/usr/sbin/keepalived";
constexpr const char* kConfig = "/etc/keepalived/keepalived.conf";
constexpr const char* kYields = "/run/yields";
// An advertisement of VRRP has no room for more: the others are excluded from it.
constexpr std::size_t kAdvertised = 20;

}  // namespace

bool has_keepalived() {
    return std::filesystem::exists(kProgram);
}

std::shared_ptr<Process> start_keepalived(Node& node, const std::string& advert_int,
                                          const std::vector<std::string>& addresses,
                                          const std::string& check) {
    std::string text = "global_defs {\n vrrp_version 3\n script_user root\n}\n";
    if (!check.empty())
        text += fmt::format(
            "vrrp_script check {{\n script \"{}\"\n interval 1\n fall 2\n rise 2\n}}\n", check);
    text += fmt::format(
        "vrrp_instance V {{\n state BACKUP\n interface eth0\n virtual_router_id 51\n priority {}\n "
        "advert_int {}\n{} virtual_ipaddress {{\n",
        node.number() == 1 ? 150 : 100, advert_int,
        check.empty() ? "" : " track_script {\n  check\n }\n");
    for (std::size_t n = 0; n < addresses.size(); ++n) {
        if (n == kAdvertised) text += " }\n virtual_ipaddress_excluded {\n";
        text += fmt::format("  {} dev eth0\n", addresses[n]);
    }
    return start_keepalived(node, text + " }\n}\n");
}

std::shared_ptr<Process> start_keepalived(Node& node, const std::string& config) {
    node.write_file(kConfig, config);
    return node.spawn({kProgram, "--dont-fork", "--log-console", "--vrrp", "-f", kConfig},
                      "keepalived");
}

void start_keepalived_with(Node& node, const std::string& advert_int, const std::string& address,
                           const std::string& options) {
    node.write_file(kYields, "0\n");
    start_keepalived(
        node,
        fmt::format("global_defs {{\n vrrp_version 3\n vrrp_rt_priority 1\n}}\n"
                    "track_file yields {{\n file {}\n weight -100\n}}\n"
                    "vrrp_instance V {{\n state BACKUP\n interface eth0\n virtual_router_id 51\n"
                    " priority {}\n advert_int {}\n{}\n track_file {{\n  yields\n }}\n"
                    " virtual_ipaddress {{\n  {}\n }}\n}}\n",
                    kYields, node.number() == 1 ? 200 : 171, advert_int, options, address));
}

void move_keepalived(Node& node1, unsigned to) {
    node1.write_file(kYields, to == 1 ? "0\n" : "1\n");
}

}  // namespace hb::lab
