// Network: the links of this host and its way to ask for addresses, as CommDaemon sees them.
// HostNetwork has real sockets, the simulator its own network.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/ipc/master.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-comm/core/comm_core.hpp"
#include "daemons/hb-comm/links/link_plan.hpp"

namespace hb::comm {

class Network {
  public:
    virtual ~Network() = default;
    [[nodiscard]] virtual const std::vector<LinkPlan>& links() const = 0;
    [[nodiscard]] virtual Session session() const = 0;  // of this process

    // Everything that comes is an input, from now on. The first ones are what is known of
    // interfaces; then frames can be sent.
    using OnInput = std::function<void(CommInput input)>;
    virtual void open(OnInput on_input) = 0;
    // What waits to be read came in time: now.
    virtual void read_all() = 0;

    // `lacking_since`: CommCore's.
    virtual void carry_out(SendFrame action, MonoTime lacking_since) = 0;
    virtual void carry_out(const SendArpProbe& action) = 0;
    virtual void carry_out(const SendHolderQuestion& action) = 0;
    virtual void carry_out(const SendArpAnswer& action) = 0;
    virtual void carry_out(const AskControl& action) = 0;
    virtual void carry_out(const SendPing& action) = 0;

    virtual void carry_out(const SendToWitness& /*action*/) {}

    // Of these addresses it has to hear who else claims them, or asks.
    virtual void listen_for(const ipc::Watch& /*watch*/) {}
    virtual void link_changed(const ipc::LinkChanged& /*link*/) {}
    virtual void line_opened(const std::string& /*device*/, runtime::UniqueFd /*line*/,
                             const std::string& /*problem*/) {}
    // The configuration was read again: as of skeleton::Daemon.
    [[nodiscard]] virtual std::string prepare_settings(const ipc::Setup&) { return {}; }
    virtual void adopt_settings(const ipc::Setup& /*before*/) {}
};

}  // namespace hb::comm
