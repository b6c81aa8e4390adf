#include "tools/hactl/change/first_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "common/config/check_target.hpp"
#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {
namespace {

// What release 0.4.0 would have written: it knows neither probes nor sockets.
std::optional<FirstCheck> without_probe(const FirstCheck& check) {
    const auto server = config::parse_server(check.at);
    const bool is_web = server && check.probe == config::PortProbe::kQueue &&
                        config::is_http_port(server->port) && server->is_loopback();
    if (is_web || (server && check.probe == config::PortProbe::kConnect))
        return FirstCheck{check.at};
    return std::nullopt;
}

std::optional<FirstCheck> usable_check(const Wanted& wanted, const FirstCheck& check) {
    if (wanted.has_older_host) return std::nullopt;
    return wanted.lacks_probes ? without_probe(check) : check;
}

}  // namespace

std::string health_lines(const Wanted& wanted, const std::string& group) {
    const auto line_for = [&](const std::string& unit, const FirstCheck& check, bool on_owner) {
        const std::optional<FirstCheck> usable = usable_check(wanted, check);
        return (usable ? "" : "#") + health_line(group, unit, usable.value_or(check), on_owner) +
               "\n";
    };
    std::string lines;
    if (!wanted.on_both.empty())
        lines +=
            "\n# Each host checks its own service. The address moves if only the other one "
            "passes.\n";
    for (const std::string& unit : wanted.on_both) {
        const auto port = wanted.ports.find(unit);
        if (port == wanted.ports.end() || !usable_check(wanted, port->second))
            lines += fmt::format("health {} {} {}\n", group,
                                 wanted.has_older_host ? "unit" : "service", unit);
        if (port != wanted.ports.end()) lines += line_for(unit, port->second, /*on_owner=*/false);
    }
    for (const auto& [unit, check] : wanted.ports)
        if (std::ranges::count(wanted.on_both, unit) == 0)
            lines += fmt::format("\n# {}\n{}",
                                 check.probe == config::PortProbe::kListen
                                     ? "The status reports it if the service loses its port."
                                     : "The owner restarts the service if it takes no connections.",
                                 line_for(unit, check, /*on_owner=*/true));
    return lines;
}

bool has_check_for_later(const Wanted& wanted) {
    return std::ranges::any_of(wanted.ports,
                               [&](const auto& one) { return !usable_check(wanted, one.second); });
}

}  // namespace hb::hactl
