#include "tools/hactl/setup/same_site.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <thread>
#include <vector>

#include "common/config/services.hpp"
#include "common/runtime/socket_address.hpp"
#include "tools/hactl/frame/session.hpp"
#include "tools/hactl/host/front_page.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::hactl {
namespace {

// A server goes on answering with its old files for a moment after a reload.
constexpr Duration kReloadTakes = 1s;

}  // namespace

std::optional<JoinAddresses> join_addresses(int socket) {
    runtime::SocketAddress own{};
    runtime::SocketAddress peer{};
    socklen_t own_size = sizeof own;
    socklen_t peer_size = sizeof peer;
    if (::getsockname(socket, &own.any, &own_size) != 0 ||
        ::getpeername(socket, &peer.any, &peer_size) != 0)
        return std::nullopt;
    return JoinAddresses{runtime::ip_address(own), runtime::ip_address(peer)};
}

void compare_sites(const config::Settings& settings, const JoinAddresses& at,
                   const std::string& libexec_dir) {
    const std::vector<config::Service> services = config::services_on_all_hosts(settings);
    if (!services.empty()) std::this_thread::sleep_for(kReloadTakes);
    for (const config::Service& service : services)
        for (const std::uint16_t port : ports_here(service)) {
            const unsigned first = front_page_status(libexec_dir, at.first_host, port);
            unsigned own = 0;
            const auto is_alike = [&] {
                own = front_page_status(libexec_dir, at.own, port);
                return is_same_class(own, first);
            };
            if (first == 0 || poll_until(2 * kReloadTakes, is_alike, kReloadTakes) || own == 0)
                continue;
            fmt::print(
                "Warning: this host does not serve the same site. On port {}, {} answers the front "
                "page with HTTP status {} here, but with {} on {}. Before the address moves, {}.\n",
                port, service.name, own, first, at.first_host.to_string(), kCopyTheContent);
            break;
        }
}

}  // namespace hb::hactl
