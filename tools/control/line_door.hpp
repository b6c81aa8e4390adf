// LineDoor: waits at a listening socket for the host that knows the secret. It greets all callers
// side by side, so one that is silent or slow delays nobody, and it keeps only so many of them.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <utility>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/control/private_line.hpp"

namespace hb::control {

class LineDoor {
  public:
    static constexpr std::size_t kMostCallers = 64;

    struct Caller {
        IpAddress host;
        PrivateLine line;
    };
    using OnRefused = std::function<void(const IpAddress& host, const Error& why)>;

    // `listener` does not block.
    LineDoor(runtime::UniqueFd listener, std::string secret, OnRefused on_refused)
        : listener_(std::move(listener)),
          secret_(std::move(secret)),
          on_refused_(std::move(on_refused)) {}

    // The next caller that has proved itself. None: the deadline came first.
    [[nodiscard]] std::optional<Caller> next(MonoTime deadline);
    // Callers that have begun with the earlier secret are sent away.
    void change_secret(std::string secret) {
        secret_ = std::move(secret);
        callers_.clear();
    }

  private:
    void let_in();

    runtime::UniqueFd listener_;
    std::string secret_;
    OnRefused on_refused_;
    std::list<Caller> callers_;  // the oldest first
};

}  // namespace hb::control
