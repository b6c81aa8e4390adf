#include "daemons/hb-membership/control/parameter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/version.hpp"
#include "common/config/directives.hpp"

namespace hb::membership {

namespace {

// Heartbeat kept times as milliseconds, also of those that no line gives.
std::string milliseconds(Duration d) {
    using namespace std::chrono;
    const auto whole = duration_cast<std::chrono::milliseconds>(d);
    if (whole == d) return fmt::format("{}ms", whole.count());
    return fmt::format("{}us", duration_cast<microseconds>(d).count());
}

}  // namespace

std::optional<std::string> parameter(const config::Settings& settings, std::string_view name) {
    if (const auto it = settings.raw.find(std::string(name)); it != settings.raw.end()) {
        std::string text = it->second;
        std::ranges::replace(text, '\n', ' ');  // given on several lines
        return text;
    }
    if (name == "hbversion") return fmt::format("{} (ha-suite)", kVersion);
    if (name == "crm" || name == "pacemaker") return "off";
    if (name == "udpport") return std::to_string(settings.udpport);
    if (name == "auto_failback" || name == "debug") {
        const config::Directive& d = *config::find_directive(name);
        return d.form.text(d, settings);
    }
    const std::pair<std::string_view, Duration> times[] = {{"keepalive", settings.keepalive},
                                                           {"deadtime", settings.deadtime},
                                                           {"warntime", settings.warntime},
                                                           {"initdead", settings.initdead},
                                                           {"deadping", settings.deadping}};
    for (const auto& [directive, time] : times)
        if (name == directive) return milliseconds(time);
    return std::nullopt;
}

}  // namespace hb::membership
