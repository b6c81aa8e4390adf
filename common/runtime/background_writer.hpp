// BackgroundWriter: has a text put on disk beside the loop. A disk may take seconds for a sync, or
// hang; a loop that feeds a watchdog or answers people must not wait for it.
//
// Another process does it, one at a time, the newest text last. It ends with us.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/base/time.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"

namespace hb::runtime {

class BackgroundWriter {
  public:
    static constexpr Duration kSlow = 5s;  // longer is worth a warning

    struct Callbacks {
        std::move_only_function<void(const std::string& text) noexcept> on_kept;  // optional
        std::move_only_function<void(const std::string& why) noexcept> on_failed;
        std::move_only_function<void() noexcept> on_slow;  // optional; it is still being written
    };
    // `writer` reads the text from its standard input, and says on its output why it failed.
    BackgroundWriter(EventLoop& loop, ChildSpec writer, Callbacks callbacks);

    void keep(std::string text);
    [[nodiscard]] bool is_busy() const { return process_.runs(); }
    void check() { process_.check(); }  // for a caller whose loop has ended

  private:
    void start() noexcept;
    void ended(const ChildEnd& end) noexcept;

    ChildSpec writer_;  // its input: what is being written
    Callbacks callbacks_;
    std::optional<std::string> waiting_;  // to be written next
    Child process_;
    Timer slow_;
};

}  // namespace hb::runtime
