#include "daemons/hb-resource/observers/engine_events.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/config/host/script_environment.hpp"

namespace hb::resource {

EngineEvents::EngineEvents(runtime::EventLoop& loop, std::string filter,
                           std::move_only_function<void() noexcept> on_change)
    : loop_(loop),
      filter_(std::move(filter)),
      on_change_(std::move(on_change)),
      tell_(loop, [this]() noexcept {
          told_at_ = loop_.now();
          on_change_();
      }) {}

void EngineEvents::changed() noexcept {
    tell_.arm(std::max(loop_.now(), told_at_ + pause_));
}

void EngineEvents::follow(Duration pause) {
    static constexpr Duration kHasWorked = 5s;
    static constexpr Duration kForRestart = 1min;
    static constexpr const char* kLine = "changed";
    pause_ = pause;
    if (program_) return;
    runtime::ChildSpec spec;
    // The kernel forgets ChildSpec::death_signal when the child regains root's capabilities.
    spec.argv = {"/usr/bin/setpriv", "--pdeathsig=KILL", "docker", "events", "--format", kLine};
    for (const char* filter : {filter_.c_str(), "type=container", "event=create", "event=start",
                               "event=die", "event=update"})
        spec.argv.insert(spec.argv.end(), {"--filter", filter});
    spec.environment = {std::string("PATH=") + config::kScriptPath, "HOME=/root"};
    spec.most_lines = std::numeric_limits<std::size_t>::max();
    spec.is_ordinary = true;
    spec.has_sigpipe = true;
    auto started = runtime::ChildProcess::start(
        loop_, spec,
        {.on_line =
             [this](std::string_view line) noexcept {
                 if (line == kLine) changed();
             },
         .on_exit =
             [this, began = loop_.now()](const runtime::ExitStatus&) noexcept {
                 // The engine has gone, and has probably taken the containers along.
                 // It is expected back soon, and they must not wait for the next regular call.
                 if (loop_.now() >= began + kHasWorked) expected_until_ = loop_.now() + kForRestart;
                 if (loop_.now() < expected_until_) changed();
                 program_.reset();
             }});
    if (started) program_ = std::move(*started);
}

}  // namespace hb::resource
