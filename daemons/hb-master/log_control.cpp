#include "daemons/hb-master/log_control.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <utility>

#include "common/base/limits.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::master {

namespace {
constexpr Duration kRotationLook = 60s;  // as Heartbeat
}  // namespace

LogControl::LogControl(Suite& suite)
    : suite_(suite),
      rotation_(suite.loop, [this]() noexcept { look_at_files(); }),
      more_debug_(suite.loop, SIGUSR1, [this]() noexcept { more_debug(); }),
      less_debug_(suite.loop, SIGUSR2, [this]() noexcept { less_debug(); }) {}

void LogControl::look_at_files() noexcept {
    if (suite_.prepared.log_files.open_for(suite_.log)) tell_files();
    rotation_.arm(runtime::now() + kRotationLook);
}

void LogControl::use_files(LogFiles files) {
    suite_.prepared.log_files = std::move(files);
    suite_.log.set_files({}, {});
    suite_.prepared.log_files.open_for(suite_.log);
    tell_files();
}

void LogControl::tell_files() noexcept {
    const LogFiles& files = suite_.prepared.log_files;
    for (auto& [program, daemon] : suite_.daemons)
        daemon->send(files.message(), files.descriptors());
}

// Heartbeat's way: SIGUSR1 is one more, SIGUSR2 one less.
void LogControl::more_debug() noexcept {
    set_debug(suite_.prepared.loaded.settings.debug + 1, "SIGUSR1");
}

void LogControl::less_debug() noexcept {
    const unsigned now = suite_.prepared.loaded.settings.debug;
    set_debug(now == 0 ? 0 : now - 1, "SIGUSR2");
}

// Daemons that are started later have it from their Setup.
void LogControl::set_debug(unsigned level, const std::string& by) noexcept {
    unsigned& debug = suite_.prepared.loaded.settings.debug;
    debug = std::min(level, limits::kDebugMax);
    suite_.log.set_least(debug > 0 ? Level::kDebug : Level::kInfo);
    for (auto& [program, daemon] : suite_.daemons)
        daemon->send(ipc::LogLevel{debug});
    suite_.log.log(
        Level::kInfo, "debug-level",
        fmt::format("the debug level is now {} (set by {}), so debug messages are {}logged", debug,
                    by, debug > 0 ? "" : "not "));
}

}  // namespace hb::master
