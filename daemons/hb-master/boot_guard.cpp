#include "daemons/hb-master/boot_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "common/config/checks/boot_links.hpp"

namespace hb::master {

BootGuard::BootGuard(Suite& suite)
    : suite_(suite),
      systemctl_(suite.loop,
                 {.on_end = [this](const runtime::ChildEnd& end) { answered(end); },
                  .on_line = [this](std::string_view line) { answer_.append(line) += '\n'; }}) {}

void BootGuard::disable_services() {
    systemctl_.stop();
    answer_.clear();
    remove_links();
    const auto directories = config::agent_directories(suite_.prepared.options.config_dir);
    const auto has_links = [&](const config::UnitFile& unit) {
        return !config::enabling_links(unit, directories).empty();
    };
    if (std::ranges::any_of(config::units_of_groups(suite_.prepared.loaded.settings, directories),
                            has_links))
        systemctl_.start({.argv = config::boot_question(),
                          .death_signal = SIGKILL,
                          .timeout = 2min,
                          .most_lines = config::kFileLines,
                          .line_bytes = config::kWordBytes,
                          .is_ordinary = true});
}

void BootGuard::remove_links() {
    const auto starts = config::boot_starts(
        suite_.prepared.loaded.settings,
        config::agent_directories(suite_.prepared.options.config_dir), std::exchange(answer_, {}));
    for (const Event& event : config::remove_boot_links(starts))
        suite_.log.log(event);
}

void BootGuard::answered(const runtime::ChildEnd& end) {
    if (end.ok()) return remove_links();
    const std::string why = end.status ? "systemctl " + end.how : end.how;
    suite_.log.log(
        {"unit-not-disabled",
         Level::kWarn,
         fmt::format(
             "a unit of a group may still start at boot, because systemd cannot be asked: {}", why),
         {}});
}

}  // namespace hb::master
