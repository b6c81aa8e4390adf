// ControlSocket: the control socket and its clients' channels. Accepts, greets, decodes and
// encodes.
//
// A client that sends what does not decode, or does not read what it asked for, is dropped. None is
// ever waited for.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/runtime/channel.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-membership/control/clients.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"

namespace hb::membership {

class ControlSocket final : public Clients {
  public:
    explicit ControlSocket(skeleton::Process& process);

    void listen(runtime::UniqueFd socket, Callbacks callbacks) override;
    void send(ClientId client, const ipc::MembershipToTool& message) override;
    void drop(ClientId client, const std::string& why) override;

  private:
    struct Client {
        std::unique_ptr<runtime::Channel> channel;
        bool greeted = false;
    };
    void accept(runtime::UniqueFd socket, const runtime::PeerCredentials& who);
    void message(ClientId id, std::string_view bytes);

    skeleton::Process& process_;
    Callbacks callbacks_;
    std::optional<runtime::Listener> listener_;
    std::map<ClientId, Client> clients_;
    std::vector<std::unique_ptr<runtime::Channel>> dead_;  // until their callbacks have ended
    ClientId next_client_ = 1;
    MonoTime complained_ = kNever;
    runtime::Defer burial_;
};

}  // namespace hb::membership
