// EngineEvents: runs `docker events`, so that the agent is called as soon as a container ends or
// gets a restart policy. An event is only a reason to look, so its contents are not asked for.
// If the program fails, the regular status calls still find everything, but later.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/model/host_trouble.hpp"
#include "common/runtime/child.hpp"

namespace hb::resource {

class EngineEvents {
  public:
    EngineEvents(runtime::EventLoop& loop, std::string filter,
                 std::move_only_function<void() noexcept> on_change);

    // Starts the program unless it runs. From now on, changes are told at least `pause` apart.
    void follow(Duration pause);
    // The program's failures count only while the containers run: a standby may have no engine.
    void set_needed(bool is_needed);
    [[nodiscard]] std::optional<HostTrouble> trouble() const;

  private:
    void changed() noexcept;
    void hang_up();
    void ended(const runtime::ChildEnd& end);

    runtime::EventLoop& loop_;
    std::string filter_;
    std::move_only_function<void() noexcept> on_change_;
    bool is_needed_ = false;
    bool is_hanging_up_ = false;
    std::string heard_until_;  // as `--since` takes it
    Duration pause_{};
    MonoTime told_at_ = kNever;
    MonoTime expected_until_ = kNever;
    runtime::Timer tell_;
    runtime::Child program_;
};

}  // namespace hb::resource
