// The reason why an action ends early. The driver runs one action and exits, so, like the start-up
// of a daemon, it throws; main prints the reason as the last line.
#pragma once

#include <fmt/format.h>

#include <stdexcept>
#include <string>

#include "common/base/result.hpp"

namespace hb::postgresql {

// The exit codes of docs/interfaces/drivers.md.
enum class Exit { kFailed = 1, kNeedsRejoin = 20, kPrimaryLostWrites = 21, kNeedsAdmin = 22 };

class Failure : public std::runtime_error {
  public:
    explicit Failure(const std::string& reason, Exit code = Exit::kFailed)
        : std::runtime_error(reason), code_(code) {}
    [[nodiscard]] Exit code() const { return code_; }

  private:
    Exit code_;
};

// A connection that had worked has ended.
class ConnectionLost : public Failure {
  public:
    using Failure::Failure;
};

class DiskFull : public Failure {
  public:
    using Failure::Failure;
};

template <typename... Arguments>
[[noreturn]] void fail(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    throw Failure(fmt::format(format, std::forward<Arguments>(arguments)...));
}

[[noreturn]] inline void fail_with_errno(std::string_view verb, const std::string& object) {
    const int refused = errno;
    const auto reason = fmt::format("cannot {} {}: {}", verb, object, std::strerror(refused));
    if (refused == ENOSPC || refused == EDQUOT) throw DiskFull(reason);
    throw Failure(reason);
}

}  // namespace hb::postgresql
