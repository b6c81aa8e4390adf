#include "tools/hactl/setup/link_trial.hpp"

#include <fmt/format.h>
#include <linux/filter.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>
#include <utility>

#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/hactl/setup/join_talk.hpp"
#include "tools/hactl/setup/set_up.hpp"

namespace hb::hactl {

namespace {

constexpr Duration kSilentAfter = 3s;
constexpr int kMillisecondsBetweenCalls = 50;
constexpr int kMostDatagramsAtOnce = 256;

runtime::SocketAddress every_host(std::uint16_t port) {
    return runtime::socket_address(IpAddress::v4(INADDR_BROADCAST), port, 0);
}

runtime::UniqueFd udp_socket_on(const config::Medium& medium, int type) {
    runtime::UniqueFd fd(::socket(AF_INET, type | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_UDP));
    if (fd && ::setsockopt(fd.get(), SOL_SOCKET, SO_BINDTODEVICE, medium.interface.data(),
                           static_cast<socklen_t>(medium.interface.size())) != 0)
        fd.reset();
    return fd;
}

// Without the filter, the datagrams of a busy service would crowd ours out.
runtime::UniqueFd raw_socket_on(const config::Medium& medium) {
    runtime::UniqueFd fd = udp_socket_on(medium, SOCK_RAW);
    std::array<sock_filter, 5> steps{{
        {BPF_LDX | BPF_B | BPF_MSH, 0, 0, 0},  // the length of the IP header
        {BPF_LD | BPF_H | BPF_IND, 0, 0, 2},   // the destination port
        {BPF_JMP | BPF_JEQ, 0, 1, medium.port},
        {BPF_RET, 0, 0, ~0U},
        {BPF_RET, 0, 0, 0},
    }};
    const sock_fprog filter{steps.size(), steps.data()};
    if (fd) ::setsockopt(fd.get(), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter);
    return fd;
}

// The error is an errno.
std::expected<runtime::UniqueFd, int> broadcast_socket(const config::Medium& medium) {
    runtime::UniqueFd fd = udp_socket_on(medium, SOCK_DGRAM);
    const int on = 1;
    const runtime::SocketAddress at = every_host(medium.port);
    if (!fd || ::setsockopt(fd.get(), SOL_SOCKET, SO_BROADCAST, &on, sizeof on) != 0 ||
        ::setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        ::bind(fd.get(), &at.any, size_of(at)) != 0)
        return std::unexpected(errno);
    return fd;
}

}  // namespace

LinkTrial::LinkTrial(const config::Settings& settings) {
    for (const auto& [medium, peers] : tried_links(settings)) {
        auto socket = broadcast_socket(medium);
        if (!socket && socket.error() == EADDRINUSE)
            problems_.push_back(
                fmt::format("another program uses the heartbeat port udp/{0} on {1}. To find the "
                            "program, run 'ss -ulpn sport = {0}'",
                            medium.port, medium.interface));
        if (peers.empty()) {
            links_.push_back({socket ? std::move(*socket) : runtime::UniqueFd(),
                              medium.port,
                              {IpAddress::v4(INADDR_BROADCAST)}});
            continue;
        }
        runtime::UniqueFd raw = raw_socket_on(medium);
        if (!raw && errno == EPERM)
            problems_.push_back(fmt::format(
                "testing the link on {} needs the capability CAP_NET_RAW", medium.interface));
        links_.push_back({udp_socket_on(medium, SOCK_DGRAM), medium.port, peers, std::move(raw)});
    }
}

// What a firewall keeps from leaving is missed at the other end.
void LinkTrial::call(const std::string& datagram) const {
    for (const Link& link : links_)
        for (const IpAddress& address : link.to) {
            const runtime::SocketAddress to = runtime::socket_address(address, link.port, 0);
            if (link.socket)
                ::sendto(link.socket.get(), datagram.data(), datagram.size(), 0, &to.any,
                         size_of(to));
        }
}

void LinkTrial::listen(const std::string& datagram, std::vector<bool>& heard) const {
    std::array<char, 256> bytes{};
    for (std::size_t i = 0; i < links_.size(); ++i)
        for (int n = 0; links_[i].socket && n < kMostDatagramsAtOnce; ++n) {
            const runtime::UniqueFd& from = links_[i].raw ? links_[i].raw : links_[i].socket;
            const ssize_t got = ::recv(from.get(), bytes.data(), bytes.size(), 0);
            if (got < 0) break;
            if (std::string_view(bytes.data(), static_cast<std::size_t>(got)).ends_with(datagram))
                heard[i] = true;
        }
}

// Each end goes on calling until the other one has said what it heard.
Result<HeardLinks> LinkTrial::run(control::PrivateLine& line, control::LineEnd end,
                                  const std::string& word) {
    const bool joins = end == control::LineEnd::kConnects;
    const std::string ours = (joins ? "hactl join " : "hactl init ") + word;
    const std::string theirs = (joins ? "hactl init " : "hactl join ") + word;
    const MonoTime silent_at = runtime::now() + kSilentAfter;
    const MonoTime by = runtime::now() + kTalk;
    HeardLinks heard{.here = std::vector<bool>(links_.size()), .there = {}};
    bool has_said = false;
    bool was_told = false;
    while (!has_said || !was_told) {
        if (!was_told) call(ours);
        pollfd waiting{was_told ? -1 : line.socket(), POLLIN, 0};
        if (::poll(&waiting, 1, kMillisecondsBetweenCalls) > 0 || runtime::now() >= by) {
            const auto said = line.receive(by);
            if (!said) return std::unexpected(said.error());
            auto there = parse_heard(*said);
            if (!there) return std::unexpected(there.error());
            heard.there = std::move(*there);
            was_told = true;
        }
        if (has_said) continue;
        listen(theirs, heard.here);
        has_said = !std::ranges::contains(heard.here, false) || runtime::now() >= silent_at;
        if (!has_said) continue;
        if (auto sent = line.send(heard_message(heard.here), by); !sent)
            return std::unexpected(sent.error());
    }
    heard.there.resize(heard.here.size());
    return heard;
}

}  // namespace hb::hactl
