#include "daemons/hb-comm/media/own_echo_filter.hpp"

#include <fmt/format.h>
#include <linux/filter.h>
#include <netinet/udp.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "common/wire/envelope.hpp"

namespace hb::comm {

// What is too short for a load to reach is dropped by the kernel: the length comes first.
Result<void> ignore_own_echo(int udp_socket, NodeId self, Session session) {
    constexpr std::uint16_t kLoadWord = BPF_LD | BPF_W | BPF_ABS;
    constexpr std::uint16_t kLoadByte = BPF_LD | BPF_B | BPF_ABS;
    constexpr std::uint16_t kLoadLength = BPF_LD | BPF_W | BPF_LEN;
    constexpr std::uint16_t kIsEqual = BPF_JMP | BPF_JEQ | BPF_K;
    constexpr std::uint16_t kAtLeast = BPF_JMP | BPF_JGE | BPF_K;
    constexpr std::uint16_t kReturn = BPF_RET | BPF_K;
    constexpr std::uint32_t kFrame = sizeof(udphdr);  // the kernel shows the UDP header, too
    constexpr std::uint32_t kWhole = 0xffffffff;
    auto program = std::to_array<sock_filter>({
        {kLoadLength, 0, 0, 0},
        {kAtLeast, 0, 7, kFrame + wire::kHeaderBytes},
        {kLoadWord, 0, 0, kFrame},
        {kIsEqual, 0, 5, wire::kFrameMagic},
        {kLoadByte, 0, 0, kFrame + wire::kAtSender},
        {kIsEqual, 0, 3, static_cast<std::uint32_t>(rank(self))},
        {kLoadWord, 0, 0, kFrame + wire::kAtSessionNonce},
        {kIsEqual, 0, 1, session.nonce},
        {kReturn, 0, 0, 0},
        {kReturn, 0, 0, kWhole},
    });
    const sock_fprog filter{static_cast<unsigned short>(program.size()), program.data()};
    if (::setsockopt(udp_socket, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) != 0)
        return failure(fmt::format("cannot attach a packet filter ({})", std::strerror(errno)));
    return {};
}

}  // namespace hb::comm
