// ChangeCourse: follows a change of all nodes in the status, and proposes each next step to
// hb-master. The rules are in common/change/change_steps.hpp.
#pragma once

#include <functional>

#include "common/change/change_steps.hpp"
#include "daemons/lib/skeleton/host.hpp"

namespace hb::membership {

class ChangeCourse {
  public:
    using Compose = std::function<ClusterStatus()>;
    using AskResource = std::function<void(const ipc::AdminRequest&)>;
    ChangeCourse(skeleton::Host& host, const ipc::Setup& setup, Compose compose, AskResource ask);

    // hb-master has this phase on disk, and the node runs with its files.
    void follow(const ChangeNotice& notice, ChangePhase phase);

  private:
    void look() noexcept;

    skeleton::Host& host_;
    const ipc::Setup& setup_;
    Compose compose_;
    AskResource ask_;
    ChangeNotice notice_;
    ChangePhase phase_{};
    MonoTime since_{};
    MonoTime signalled_from_ = kForever;
    std::optional<ViewId> view_;
    MonoTime view_since_{};
    runtime::Timer timer_;
};

}  // namespace hb::membership
