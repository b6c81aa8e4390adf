#include "tests/ha-lab/chaos/controllers.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <sys/socket.h>

#include <array>
#include <bit>

namespace hb::chaos {
namespace {

constexpr std::uint16_t kControllerPort = 623;
constexpr const char* kFenceAgentPath = "/etc/ha.d/fence_lab";

// It proceeds as Debian's agents do, which would cost too much processor time. A request is `?` or
// `!` (switch off) and the number of the node, and the answer is 1 or 0 for its power.
constexpr const char* kFenceAgent = R"(#!/bin/bash
while IFS='=' read -r name value; do
    case $name in action | ip | ipport | host) declare "$name=$value" ;; esac
done
ask() {
    printf %s "$1$host" >&3 && read -r -n1 -t2 power <&3 && return
    echo "the controller does not answer" >&2
    exit 1
}
exec 3<>"/dev/udp/$ip/$ipport" || exit 1
ask '?'
case $action$power in
    status1) echo "Status: ON" ;;
    status0) echo "Status: OFF"; exit 2 ;;
    off1) ask '!'; while [ "$power" = 1 ]; do sleep 0.2; ask '?'; done ;;
esac
)";

}  // namespace

Controllers::Controllers(lab::Cluster& cluster, const Clock& clock)
    : lab_(cluster.lab()),
      clock_(clock),
      socket_(lab_.client().open_socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0)) {
    const auto address = std::bit_cast<sockaddr>(
        sockaddr_in{.sin_family = AF_INET, .sin_port = htons(kControllerPort)});
    lab::must(::bind(socket_.get(), &address, sizeof address), "the port of the controllers");
    cluster.write_script(kFenceAgentPath, kFenceAgent);
}

std::string Controllers::line_for(unsigned node) {
    return fmt::format("stonith_host * {0} nodes=node{1} ip={2} ipport={3} host={1}\n",
                       kFenceAgentPath, node, lab::Lab::kClientAddress, kControllerPort);
}

void Controllers::take_order(unsigned node, unsigned by) {
    Device& device = devices_[node];
    lab_.log().write("lab", fmt::format("node{} tells the controller of node{}: off", by, node));
    device.was_told_off = true;
    if (device.behaviour.manner != Controller::Manner::kHonest) return;
    orders_.emplace(clock_.now() + std::chrono::seconds(device.behaviour.seconds),
                    Outage{.node = node, .by = by, .asked = clock_.now()});
}

bool Controllers::says_on(unsigned node) {
    using enum Controller::Manner;
    const Device& device = devices_[node];
    const Controller::Manner manner = device.behaviour.manner;
    if (!lab_.node(node).is_on()) return false;
    if (manner == kHonest || (manner == kPlaysAlong && !device.was_told_off)) return true;
    lab_.log().write("lab", fmt::format("the controller of node{} lies: off", node));
    lies_.push_back({node, clock_.now()});
    return false;
}

std::vector<Outage> Controllers::serve() {
    std::array<char, 2> request{};
    sockaddr sender{};
    socklen_t size = sizeof sender;
    while (::recvfrom(socket_.get(), request.data(), request.size(), 0, &sender, &size) == 2) {
        const auto node = static_cast<unsigned>(request[1] - '0');
        if (devices_[node].behaviour.manner == Controller::Manner::kDead) continue;
        // The last byte of a node's address is its number.
        const unsigned by = ntohl(std::bit_cast<sockaddr_in>(sender).sin_addr.s_addr) & 0xFFU;
        if (request[0] == '!') take_order(node, by);
        ::sendto(socket_.get(), says_on(node) ? "1" : "0", 1, 0, &sender, size);
    }
    std::vector<Outage> due;
    while (!orders_.empty() && orders_.begin()->first <= clock_.now())
        due.push_back(orders_.extract(orders_.begin()).mapped());
    return due;
}

}  // namespace hb::chaos
