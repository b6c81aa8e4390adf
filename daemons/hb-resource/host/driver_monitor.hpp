// DriverMonitor: the lasting process of a built-in driver, which answers one status after the other
// (docs/reference/postgresql.md). It is started when a status is needed, and ends by itself when
// none is asked for any more. Each question is answered once, and never inside ask().
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/child.hpp"

namespace hb::resource {

class DriverMonitor {
  public:
    enum class Outcome : std::uint8_t { kAnswered, kTimedOut, kEnded };
    using Answer = std::function<void(Outcome, std::string_view status)>;

    explicit DriverMonitor(runtime::EventLoop& loop);

    [[nodiscard]] bool is_busy() const { return static_cast<bool>(answer_); }
    void ask(const runtime::ChildSpec& spec, Duration timeout, Answer answer);

  private:
    void finish(Outcome outcome, std::string_view status = {});

    runtime::Child process_;
    runtime::Timer limit_;
    std::vector<std::string> started_with_;  // its arguments and environment
    Answer answer_;
    bool has_timed_out_ = false;
};

}  // namespace hb::resource
