// Asks a web server for its front page, so that two hosts can be compared. The checker of hb-health
// makes the request, because it also speaks TLS.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "common/base/ip_address.hpp"

namespace hb::hactl {

inline constexpr std::uint16_t kHttpsPort = 443;
inline constexpr std::array<std::uint16_t, 3> kWebPorts = {80, kHttpsPort, 8080};

// The front page, with a query that no other request has. The suite asks by address, and a cache
// that ignores the host name would otherwise give visitors that answer, with its wrong links. HEAD
// would not help, because nginx turns it into GET.
[[nodiscard]] std::string uncached_front_page();

// Returns the HTTP status for that page, or 0 if there is no answer. Other ports than those above
// are not asked.
[[nodiscard]] unsigned front_page_status(const std::string& libexec_dir, const IpAddress& address,
                                         std::uint16_t port);

[[nodiscard]] constexpr bool is_same_class(unsigned status, unsigned other) {
    return status / 100 == other / 100;
}

inline constexpr const char* kCopyTheContent =
    "copy the site's content, such as /var/www, to the host that lacks it. ha-suite copies only "
    "the paths on the 'files' lines of ha.cf";

}  // namespace hb::hactl
