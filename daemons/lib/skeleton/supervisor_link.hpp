// The channel between a process of the suite that is no daemon and the one that started it:
// hb-master for hb-notify and hb-web, hb-notify for hb-message. The child answers AreYouThere, and
// tells its trouble. A child that was started by hand has no channel, and works without one.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "common/ipc/master.hpp"
#include "common/runtime/channel.hpp"
#include "common/runtime/child_process.hpp"

namespace hb::skeleton {

// The child's end.
class SupervisorLink {
  public:
    using OnQuestion = std::move_only_function<void() noexcept>;
    // It takes the channel out of the environment, which is therefore to be read afterwards.
    explicit SupervisorLink(runtime::EventLoop& loop, OnQuestion on_question = {});

    void report(std::optional<HostTrouble> trouble);
    // The program has the status, and misses no event and no request from now on; or no longer.
    void set_listening(bool is_listening);

  private:
    void answer();

    OnQuestion on_question_;
    ipc::StillHere state_;
    std::unique_ptr<runtime::Channel> channel_;
};

// The parent's end. Other messages than StillHere are dropped.
class ChildLink {
  public:
    using OnAnswer = std::move_only_function<void(const ipc::StillHere&) noexcept>;
    // Adds the other end to `child`, whose environment is complete.
    [[nodiscard]] static Result<std::unique_ptr<ChildLink>> open(runtime::EventLoop& loop,
                                                                 runtime::ChildSpec& child,
                                                                 OnAnswer on_answer);
    void ask();

  private:
    ChildLink() = default;

    runtime::UniqueFd other_end_;
    std::unique_ptr<runtime::Channel> channel_;
};

}  // namespace hb::skeleton
