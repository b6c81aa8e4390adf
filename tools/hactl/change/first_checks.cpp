#include "tools/hactl/change/first_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/check_target.hpp"
#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {

std::string health_lines(const Wanted& wanted, const std::string& group) {
    const auto line_for = [&](const std::string& unit, const FirstCheck& check, bool on_owner) {
        return health_line(group, unit, check, on_owner) + "\n";
    };
    std::string lines;
    if (!wanted.on_both.empty())
        lines +=
            "\n# Each host checks its own service. The address moves if only the other one "
            "passes.\n";
    for (const std::string& unit : wanted.on_both) {
        const auto port = wanted.ports.find(unit);
        lines += port == wanted.ports.end() ? fmt::format("health {} service {}\n", group, unit)
                                            : line_for(unit, port->second, /*on_owner=*/false);
    }
    for (const auto& [unit, check] : wanted.ports)
        if (!std::ranges::contains(wanted.on_both, unit))
            lines += fmt::format("\n# {}\n{}",
                                 check.probe == config::PortProbe::kListen
                                     ? "The status reports it if the service loses its port."
                                     : "The owner restarts the service if it takes no connections.",
                                 line_for(unit, check, /*on_owner=*/true));
    return lines;
}

}  // namespace hb::hactl
