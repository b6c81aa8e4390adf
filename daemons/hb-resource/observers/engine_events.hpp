// EngineEvents: runs `docker events`, so that the agent is called as soon as a container ends or
// gets a restart policy. An event is only a reason to look, so its contents are not asked for.
// If the program fails, the regular status calls still find everything.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/runtime/child_process.hpp"

namespace hb::resource {

class EngineEvents {
  public:
    EngineEvents(runtime::EventLoop& loop, std::string filter,
                 std::move_only_function<void() noexcept> on_change);

    // Starts the program unless it runs. From now on, changes are told at least `pause` apart.
    void follow(Duration pause);

  private:
    void changed() noexcept;

    runtime::EventLoop& loop_;
    std::string filter_;
    std::move_only_function<void() noexcept> on_change_;
    Duration pause_{};
    MonoTime told_at_ = kNever;
    MonoTime expected_until_ = kNever;
    runtime::Timer tell_;
    std::unique_ptr<runtime::ChildProcess> program_;
};

}  // namespace hb::resource
