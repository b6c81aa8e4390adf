#include "daemons/hb-resource/host/driver_monitor.hpp"

#include <utility>

#include "common/runtime/system_clock.hpp"

namespace hb::resource {

DriverMonitor::DriverMonitor(runtime::EventLoop& loop)
    : process_(loop,
               {.on_end =
                    [this](const runtime::ChildEnd&) {
                        finish(has_timed_out_ ? Outcome::kTimedOut : Outcome::kEnded);
                    },
                .on_message = [this](std::string_view text) { finish(Outcome::kAnswered, text); }}),
      limit_(loop, [this]() noexcept {
          has_timed_out_ = true;
          process_.kill();
      }) {}

void DriverMonitor::ask(const runtime::ChildSpec& spec, Duration timeout, Answer answer) {
    std::vector<std::string> words = spec.argv;
    words.append_range(spec.environment);
    if (std::exchange(started_with_, words) != words) process_.stop();
    if (!process_.runs()) process_.start(spec);
    answer_ = std::move(answer);
    has_timed_out_ = false;
    if (timeout > Duration::zero()) limit_.arm(runtime::now() + timeout);
    process_.send("status");
}

void DriverMonitor::finish(Outcome outcome, std::string_view status) {
    limit_.disarm();
    if (answer_) std::exchange(answer_, {})(outcome, status);
}

}  // namespace hb::resource
