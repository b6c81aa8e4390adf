#include "daemons/hb-resource/observers/engine_events.hpp"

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
                              if (line == kEngineEventLine) changed();
                          }}) {}

void EngineEvents::changed() noexcept {
    tell_.arm(std::max(loop_.now(), told_at_ + pause_));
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
    if (end.status && end.status->code == kNoDocker) program_.forget_failures();
    // The engine has gone, and has probably taken the containers along.
    // It is expected back soon, and they must not wait for the next regular call.
    if (end.lived >= kHasWorked) expected_until_ = loop_.now() + kForRestart;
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
