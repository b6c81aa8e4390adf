#include "daemons/hb-comm/media/own_echo_filter.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <string>
#include <vector>

#include "common/runtime/unique_fd.hpp"
#include "common/wire/envelope.hpp"

namespace hb::comm {
namespace {

constexpr NodeId kSelf = node_id(2);
constexpr Session kSession{.start = 7, .nonce = 0xa1b2c3d4};

// The header of a frame as far as the filter looks; `name` is the byte behind it.
std::string frame(NodeId sender, std::uint32_t nonce, char name) {
    std::string bytes(wire::kHeaderBytes, '\0');
    bytes.replace(0, 4, "HAs1");
    bytes[wire::kAtSender] = static_cast<char>(rank(sender));
    for (unsigned i = 0; i < 4; ++i)
        bytes[wire::kAtSessionNonce + i] = static_cast<char>(nonce >> (24 - 8 * i));
    return bytes + name;
}

TEST(OwnEchoFilter, DropsWhatThisLifeSentAndNothingElse) {
    const runtime::UniqueFd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    sockaddr_in here{};
    here.sin_family = AF_INET;
    here.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof here;
    ASSERT_EQ(::bind(socket.get(), reinterpret_cast<sockaddr*>(&here), size), 0);
    ASSERT_EQ(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&here), &size), 0);
    const auto filtered = ignore_own_echo(socket.get(), kSelf, kSession);
    ASSERT_TRUE(filtered) << filtered.error().text;

    const std::vector<std::string> sent = {
        frame(kSelf, kSession.nonce, 'a'),       // our own
        frame(kSelf, kSession.nonce + 1, 'b'),   // of an earlier life, or of another host
        frame(node_id(1), kSession.nonce, 'c'),  // of a peer
        "HAs1 but short d",                      // counted as bad by its reader
        "###" + frame(kSelf, kSession.nonce, 'e').substr(3),  // not a frame of ours
    };
    for (const std::string& bytes : sent)
        ASSERT_GT(::sendto(socket.get(), bytes.data(), bytes.size(), 0,
                           reinterpret_cast<const sockaddr*>(&here), size),
                  0);
    std::string came;
    std::array<char, 256> buffer{};
    for (ssize_t n = 0; (n = ::recv(socket.get(), buffer.data(), buffer.size(), 0)) > 0;)
        came += buffer[static_cast<std::size_t>(n) - 1];
    EXPECT_EQ(came, "bcde");
}

}  // namespace
}  // namespace hb::comm
