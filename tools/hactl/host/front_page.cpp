#include "tools/hactl/host/front_page.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <vector>

#include "common/config/check_target.hpp"
#include "common/config/parser.hpp"
#include "daemons/lib/shared/program_files.hpp"
#include "tools/hactl/host/check_trial.hpp"

namespace hb::hactl {

std::string uncached_front_page() {
    std::random_device chance;
    return fmt::format("/?ha-suite={:08x}{:08x}", chance(), chance());
}

unsigned front_page_status(const std::string& libexec_dir, const IpAddress& address,
                           std::uint16_t port) {
    if (!std::ranges::contains(kWebPorts, port)) return 0;
    // No certificate is made out to an address.
    const std::string line =
        fmt::format("health all interval=5s timeout=5s {}://{}{}",
                    port == kHttpsPort ? "verify=no https https" : "http http",
                    config::CheckedServer{address, port}.endpoint(), uncached_front_page());
    const std::vector<config::HealthCheck> checks = config::parse_ha_cf(line).settings.health;
    runtime::EventLoop loop;
    CheckTrial trial(loop, master::find_program(libexec_dir, "hb-health"), "", checks);
    return checks.empty() || !trial.is_there() ? 0 : trial.make(checks.front()).http_status;
}

}  // namespace hb::hactl
