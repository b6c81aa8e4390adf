// LineInput: the standard input of a `notify` program, line by line as it comes.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"

namespace hb::skeleton {

class LineInput {
  public:
    struct Callbacks {
        std::move_only_function<void(std::string_view line) noexcept> on_line;
        // All that was there has been read.
        std::move_only_function<void(bool has_ended) noexcept> on_read;
    };
    LineInput(runtime::EventLoop& loop, Callbacks callbacks);

  private:
    void read();

    Callbacks callbacks_;
    std::string text_;  // a line that has not ended
    runtime::FdEvent input_;
};

}  // namespace hb::skeleton
