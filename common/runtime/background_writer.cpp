#include "common/runtime/background_writer.hpp"

#include <signal.h>

#include <utility>

#include "common/runtime/system_clock.hpp"

namespace hb::runtime {

BackgroundWriter::BackgroundWriter(EventLoop& loop, ChildSpec writer, Callbacks callbacks)
    : writer_(std::move(writer)),
      callbacks_(std::move(callbacks)),
      process_(loop, {.on_end = [this](const ChildEnd& end) { ended(end); }}),
      slow_(loop, [this]() noexcept {
          if (callbacks_.on_slow) callbacks_.on_slow();
      }) {
    writer_.death_signal = SIGKILL;
}

void BackgroundWriter::keep(std::string text) {
    waiting_ = std::move(text);
    if (!is_busy()) start();
}

void BackgroundWriter::start() noexcept {
    writer_.input = *std::exchange(waiting_, std::nullopt);
    process_.start(writer_);
    slow_.arm(now() + kSlow);
}

void BackgroundWriter::ended(const ChildEnd& end) noexcept {
    slow_.disarm();
    if (!end.ok())
        callbacks_.on_failed(end.why());
    else if (callbacks_.on_kept)
        callbacks_.on_kept(writer_.input);
    if (waiting_ && !is_busy()) start();
}

}  // namespace hb::runtime
