// Clients: the connections to the control socket, as ControlServer sees them.
#pragma once

#include <functional>
#include <string>

#include "common/base/result.hpp"
#include "common/ipc/control.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-membership/control/control_desk.hpp"

namespace hb::membership {

class Clients {
  public:
    struct Callbacks {
        // An error: it is not let in, and why.
        std::function<Result<void>(ClientId client, const Caller& who)> on_open;
        std::function<void(ClientId client, const ipc::ToolToMembership& message)> on_message;
        std::function<void(ClientId client)> on_closed;  // by whichever side
    };
    virtual ~Clients() = default;
    virtual void listen(runtime::UniqueFd socket, Callbacks callbacks) = 0;
    virtual void send(ClientId client, const ipc::MembershipToTool& message) = 0;
    virtual void drop(ClientId client, const std::string& why) = 0;
};

}  // namespace hb::membership
