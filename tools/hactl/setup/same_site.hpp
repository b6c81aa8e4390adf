// The end of `hactl join`: does this host serve the same site as the first one? The suite copies a
// server's configuration, but not its content.
#pragma once

#include <optional>
#include <string>

#include "common/base/ip_address.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

// The two ends of the connection by which this host has joined. They are in the same place of
// their hosts, so a site that is bound or restricted to some addresses treats both alike.
struct JoinAddresses {
    IpAddress own;
    IpAddress first_host;
};
[[nodiscard]] std::optional<JoinAddresses> join_addresses(int socket);

// Warns if the front pages of a service on all hosts differ. It says nothing unless both answer.
void compare_sites(const config::Settings& settings, const JoinAddresses& at,
                   const std::string& libexec_dir);

}  // namespace hb::hactl
