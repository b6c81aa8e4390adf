#include "daemons/hb-master/boot_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "common/config/checks/boot_links.hpp"

namespace hb::master {

void BootGuard::disable_services() {
    systemctl_.reset();
    answer_.clear();
    remove_links();
    const auto directories = config::agent_directories(suite_.prepared.options.config_dir);
    const auto has_links = [&](const config::UnitFile& unit) {
        return !config::enabling_links(unit, directories).empty();
    };
    if (std::ranges::any_of(config::units_of_groups(suite_.prepared.loaded.settings, directories),
                            has_links))
        ask_systemd();
}

void BootGuard::remove_links() {
    const auto starts = config::boot_starts(
        suite_.prepared.loaded.settings,
        config::agent_directories(suite_.prepared.options.config_dir), std::exchange(answer_, {}));
    for (const Event& event : config::remove_boot_links(starts))
        suite_.log.log(event);
}

void BootGuard::ask_systemd() {
    const auto heard = [this](std::string_view line) noexcept { answer_.append(line) += '\n'; };
    const auto exited = [this](const runtime::ExitStatus& status) noexcept {
        const std::unique_ptr<runtime::ChildProcess> gone = std::move(systemctl_);
        if (status.ok())
            remove_links();
        else
            say_unanswered("systemctl " + status.to_string());
    };
    auto started = runtime::ChildProcess::start(suite_.loop,
                                                {.argv = config::boot_question(),
                                                 .death_signal = SIGKILL,
                                                 .timeout = 2min,
                                                 .most_lines = config::kFileLines,
                                                 .line_bytes = config::kWordBytes,
                                                 .is_ordinary = true},
                                                {.on_line = heard, .on_exit = exited});
    if (!started) return say_unanswered(started.error().text);
    systemctl_ = std::move(*started);
}

void BootGuard::say_unanswered(const std::string& why) {
    suite_.log.log(
        {"unit-not-disabled",
         Level::kWarn,
         fmt::format(
             "a unit of a group may still start at boot, because systemd cannot be asked: {}", why),
         {}});
}

}  // namespace hb::master
