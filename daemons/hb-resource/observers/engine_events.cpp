#include "daemons/hb-resource/observers/engine_events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "common/config/host/script_environment.hpp"

namespace hb::resource {

static constexpr const char* kEngineEventLine = "changed";

EngineEvents::EngineEvents(runtime::EventLoop& loop, std::string filter,
                           std::move_only_function<void() noexcept> on_change)
    : loop_(loop),
      filter_(std::move(filter)),
      on_change_(std::move(on_change)),
      tell_(loop,
            [this]() noexcept {
                told_at_ = loop_.now();
                on_change_();
            }),
      program_(loop, {.on_end = [this](const runtime::ChildEnd& end) { ended(end); },
                      .on_line =
                          [this](std::string_view line) {
                              if (line == kEngineEventLine) hang_up();
                          }}) {}

void EngineEvents::changed() noexcept {
    tell_.arm(std::max(loop_.now(), told_at_ + pause_));
}

// The event may be the beginning of Docker's shutdown, which waits 5 s for each listener to go. The
// look that follows starts a new one, which is told what has happened in between.
void EngineEvents::hang_up() {
    const runtime::WallTime now = loop_.wall_time();
    heard_until_ = fmt::format("{}.{:09}", now.seconds, now.nanoseconds);
    is_hanging_up_ = true;
    program_.kill();
}

void EngineEvents::follow(Duration pause) {
    pause_ = pause;
    if (program_.runs()) return;
    runtime::ChildSpec spec;
    // The kernel forgets ChildSpec::death_signal when the child regains root's capabilities.
    spec.argv = {"/usr/bin/setpriv", "--pdeathsig=KILL", "docker",
                 "events",           "--format",         kEngineEventLine};
    for (const char* filter : {filter_.c_str(), "type=container", "event=create", "event=start",
                               "event=die", "event=update"})
        spec.argv.insert(spec.argv.end(), {"--filter", filter});
    if (!heard_until_.empty()) spec.argv.push_back("--since=" + heard_until_);
    spec.environment = {std::string("PATH=") + config::kScriptPath, "HOME=/root"};
    spec.most_lines = std::numeric_limits<std::size_t>::max();
    spec.is_ordinary = true;
    spec.has_sigpipe = true;
    program_.start(spec);
}

void EngineEvents::ended(const runtime::ChildEnd& end) {
    constexpr Duration kHasWorked = 5s;
    constexpr Duration kForRestart = 1min;
    constexpr int kNoDocker = 127;  // so the agent uses podman
    const bool has_hung_up = std::exchange(is_hanging_up_, false);
    if (has_hung_up || (end.status && end.status->code == kNoDocker)) program_.forget_failures();
    // The engine may have gone, and has then probably taken the containers along.
    // It is expected back soon, and they must not wait for the next regular call.
    if (has_hung_up || end.lived >= kHasWorked) expected_until_ = loop_.now() + kForRestart;
    if (loop_.now() < expected_until_) changed();
}

void EngineEvents::set_needed(bool is_needed) {
    if (!std::exchange(is_needed_, is_needed)) program_.forget_failures();
}

std::optional<HostTrouble> EngineEvents::trouble() const {
    const std::string why = program_.lasting_failure();
    if (!is_needed_ || why.empty()) return std::nullopt;
    return HostTrouble{HostTrouble::Kind::kProgramFails, "docker events", why};
}

}  // namespace hb::resource
