// FrontPage: when the owner asks a web server for its front page, and what the answers mean. Only a
// 5xx counts, only after an earlier good answer, and only if it is still there a moment later.
// Pure.
#pragma once

#include <cstdint>
#include <utility>

#include "common/base/time.hpp"

namespace hb::health {

class FrontPage {
  public:
    static constexpr Duration kInterval = 60s;
    static constexpr Duration kSecondLook = 5s;

    // `run` is as in GroupRun, or kNever if none of the server's groups runs here.
    void follow(MonoTime run, MonoTime now) {
        if (std::exchange(run_, run) == run) return;
        due_ = run == kNever ? kForever : now;
        is_doubted_ = false;
        error_ = 0;
    }
    // Returns whether the page is to be asked now.
    [[nodiscard]] bool take_due(MonoTime now) {
        if (now < due_) return false;
        due_ = now + kInterval;
        return true;
    }
    // The status is 0 without an answer. The check itself deals with such a server.
    [[nodiscard]] static bool is_good(std::uint32_t status) {
        return status > 0 && status < kFirstError;
    }
    // `was_good`: on any node.
    void answered(std::uint32_t status, bool was_good, MonoTime now) {
        if (run_ == kNever) return;
        const bool errs = was_good && status >= kFirstError;
        error_ = std::exchange(is_doubted_, errs) && errs ? status : 0;
        if (errs) due_ = now + kSecondLook;
    }
    [[nodiscard]] MonoTime due() const { return due_; }
    [[nodiscard]] std::uint32_t error() const { return error_; }

  private:
    static constexpr std::uint32_t kFirstError = 500;

    MonoTime run_ = kNever;
    MonoTime due_ = kForever;
    bool is_doubted_ = false;
    std::uint32_t error_ = 0;
};

}  // namespace hb::health
