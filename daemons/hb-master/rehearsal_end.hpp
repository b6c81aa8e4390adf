// RehearsalEnd: a rehearsal has to end also if hactl dies. This class runs hb-finish for as long as
// the note of a rehearsal is there.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/runtime/child.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class RehearsalEnd {
  public:
    // `publish` is called when fill() may have news.
    RehearsalEnd(Suite& suite, std::function<void()> publish);

    void look() noexcept;
    [[nodiscard]] bool is_rehearsing() const { return is_rehearsing_; }
    void fill(ipc::HostTroubles& report) const;

  private:
    void ended(const runtime::ChildEnd& end);

    Suite& suite_;
    std::function<void()> publish_;
    const std::string program_;
    bool is_rehearsing_ = false;
    std::uint64_t passed_ = 0;
    std::optional<std::string> failure_;  // of the last run
    runtime::Child process_;
    runtime::Timer again_;
};

}  // namespace hb::master
