// ServerClients: the connections that a server on this host has accepted. A `service` check makes
// one only when its own connection waits or is refused, so a check that passes does not pay for it.
// Sockets in another network namespace, such as a container's, are not seen.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/config/check_target.hpp"
#include "common/model/check_result.hpp"
#include "daemons/guards/hb-health/client_progress.hpp"

namespace hb::health {

class ServerClients {
  public:
    // All ports of the control group count, because one limit usually covers them all.
    ServerClients(const config::CheckedServer& server, const std::string& control_group);
    explicit ServerClients(std::string unix_socket);

    [[nodiscard]] bool any() const { return !before_.by_inode.empty(); }
    // Looks again, and returns the result of a check whose connection to `where` was not taken.
    [[nodiscard]] CheckResult judge(const std::string& unit, const std::string& where,
                                    const std::string& control_group) const;

  private:
    struct Listener {
        std::optional<IpAddress> address;  // none: all addresses
        std::uint16_t port = 0;
        [[nodiscard]] bool takes(const IpAddress& at, std::uint16_t on) const {
            return on == port && address.value_or(at) == at;
        }
    };
    [[nodiscard]] ClientSockets tcp_clients() const;
    [[nodiscard]] ClientSockets unix_clients() const;

    std::vector<Listener> listeners_;
    std::string unix_socket_;
    ClientSockets before_;
};

}  // namespace hb::health
