#include "common/runtime/firewall.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/runtime/program.hpp"

namespace hb::runtime {

Firewall active_firewall() {
    std::string said;
    if (run_program({"firewall-cmd", "--state"}, &said) == 0) return Firewall::kFirewalld;
    // The unit of ufw is active even while ufw is disabled.
    if (run_program({find_in_path("ufw"), "status"}, &said) == 0 && said.contains("Status: active"))
        return Firewall::kUfw;
    return Firewall::kOther;
}

std::string firewall_advice(Firewall firewall, const std::set<std::string>& openings) {
    if (firewall == Firewall::kOther || openings.empty()) return {};
    std::string command;
    if (firewall == Firewall::kUfw) {
        command = fmt::format("ufw allow {}", fmt::join(openings, " && ufw allow "));
    } else {
        // firewall-cmd refuses services and ports in one call.
        for (const std::string& opening : openings)
            command += fmt::format("firewall-cmd --permanent --add-{}={} && ",
                                   opening.contains('/') ? "port" : "service", opening);
        command +=
            "firewall-cmd --reload\n\nThis opens the default zone. If 'firewall-cmd "
            "--get-active-zones' shows the interface in another zone, add --zone=ZONE after "
            "--permanent.";
    }
    return fmt::format("{} is active on this host. If you have not yet done so, run:\n\n  {}\n\n",
                       firewall == Firewall::kUfw ? "ufw" : "firewalld", command);
}

}  // namespace hb::runtime
