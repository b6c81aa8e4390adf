// Clients that wait on open connections for an answer that never comes, as for a long query. Each
// connects again as soon as its kernel reports an error. None has a timeout or a TCP keepalive.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "common/base/ip_address.hpp"
#include "tests/ha-lab/lab/lab.hpp"

namespace hb::lab {

inline constexpr std::uint16_t kSilentPort = 7000;

// It greets each client on kSilentPort, in both families, and then says nothing. `in_container`
// puts it behind a bridge and DNAT, as Docker and Podman do; then it has only IPv4.
std::shared_ptr<Process> start_silent_server(Node& node, bool in_container = false);
// As most firewalls do, the host or router drops what its conntrack calls invalid.
void drop_invalid_packets(const NetNamespace& network);

class WaitingClients {
  public:
    // Returns when all have been greeted.
    WaitingClients(const NetNamespace& network, const std::string& address, std::size_t count,
                   std::uint16_t port = kSilentPort);

    // When each client was last greeted, if that was after `since`; the earliest comes first.
    [[nodiscard]] std::vector<LabTime> greeted_since(LabTime since) const;
    // From now on, so many clients a second close their connection and open another one.
    void replace_each_second(unsigned count) { replaced_each_second_ = count; }

  private:
    void connect(std::size_t client);
    void serve(const std::stop_token& stop);

    IpAddress address_;
    std::uint16_t port_;
    Fd epoll_;
    std::vector<Fd> sockets_;
    std::deque<std::size_t> to_connect_;
    mutable std::mutex mutex_;
    std::vector<LabTime> greeted_;
    std::atomic<unsigned> replaced_each_second_ = 0;
    std::jthread thread_;
};

}  // namespace hb::lab
