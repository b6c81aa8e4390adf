#include "daemons/hb-comm/media/connected_sender.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>
#include <string>

namespace hb::comm {
namespace {

runtime::UniqueFd udp_socket() {
    return runtime::UniqueFd(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

class ConnectedSenderTest : public testing::Test {
  protected:
    void SetUp() override {
        socklen_t size = size_of(address_);
        ASSERT_EQ(::bind(receiver_.get(), &address_.any, size), 0);
        ASSERT_EQ(::getsockname(receiver_.get(), &address_.any, &size), 0);
    }
    std::string received() {
        std::string all;
        std::array<char, 16> buffer{};
        for (ssize_t n = 0; (n = ::recv(receiver_.get(), buffer.data(), buffer.size(), 0)) > 0;)
            all.append(buffer.data(), static_cast<std::size_t>(n));
        return all;
    }

    runtime::UniqueFd receiver_ = udp_socket();
    runtime::SocketAddress address_ = runtime::socket_address("127.0.0.1:0");
    ConnectedSender sender_;
};

TEST_F(ConnectedSenderTest, SendsOnlyWhileItIsConnected) {
    EXPECT_FALSE(sender_.send("a"));
    sender_.connect(udp_socket(), address_);
    EXPECT_TRUE(sender_.send("b"));
    sender_.close();
    EXPECT_FALSE(sender_.send("c"));
    EXPECT_EQ(received(), "b");
}

TEST_F(ConnectedSenderTest, LeavesEverythingToTheMediumAfterAnError) {
    sender_.connect(udp_socket(), address_);
    EXPECT_FALSE(sender_.send(std::string(70'000, 'a'))) << "more than a datagram holds";
    EXPECT_FALSE(sender_.send("b"));
    sender_.connect(udp_socket(), address_);
    EXPECT_TRUE(sender_.send("c"));
    EXPECT_EQ(received(), "c");
}

}  // namespace
}  // namespace hb::comm
