// The kernel's answers to requests for addresses.
#include "daemons/lib/shared/network/netlink_socket.hpp"

#include <gtest/gtest.h>
#include <net/if.h>

#include <cerrno>

#include "tests/netns/netns_test.hpp"

namespace hb::resource {
namespace {

class NetlinkSocketTest : public testing::Test {
  protected:
    void SetUp() override {
        netns::new_network("ip addr add 10.0.0.1/16 dev eth0");
        auto opened = NetlinkSocket::open(
            loop_,
            {.on_update = [](const KernelUpdate&) noexcept {},
             .on_answer = [this](std::uint32_t request,
                                 int error) noexcept { answers_.emplace_back(request, error); },
             .on_answers_lost = [this]() noexcept { losses_++; }});
        ASSERT_TRUE(opened) << opened.error().text;
        socket_ = std::move(*opened);
    }

    [[nodiscard]] AddressRequest request(AddressRequest::What what, std::uint32_t host) {
        return {.request = ++last_request_,
                .what = what,
                .address = {.address = IpAddress::v4(0x0a000100 + host),
                            .prefix = 16,
                            .link = static_cast<int>(::if_nametoindex("eth0"))}};
    }

    runtime::EventLoop loop_;
    std::unique_ptr<NetlinkSocket> socket_;
    std::vector<std::pair<std::uint32_t, int>> answers_;
    unsigned losses_ = 0;
    std::uint32_t last_request_ = 0;
};

TEST_F(NetlinkSocketTest, EachRequestGetsItsOwnAnswerInOrder) {
    using enum AddressRequest::What;
    std::vector<AddressRequest> batch;
    std::vector<std::pair<std::uint32_t, int>> expected;
    for (std::uint32_t host = 0; host < 50; host++)  // more answers than one read takes
        for (const auto& [what, error] :
             {std::pair{kDelete, EADDRNOTAVAIL}, {kAdd, 0}, {kAdd, EEXIST}}) {
            batch.push_back(request(what, host));
            expected.emplace_back(last_request_, error);
        }
    EXPECT_TRUE(socket_->send(batch).empty());
    netns::until(loop_, [&] { return answers_.size() >= expected.size(); });
    EXPECT_EQ(answers_, expected);
    EXPECT_EQ(losses_, 0U);
}

TEST_F(NetlinkSocketTest, ReportsLostAnswersAndGoesOn) {
    // More answers than the socket's buffer holds.
    const std::vector<AddressRequest> flood(100000, request(AddressRequest::What::kDelete, 0));
    EXPECT_TRUE(socket_->send(flood).empty());
    netns::until(loop_, [&] { return losses_ > 0; });
    EXPECT_GT(answers_.size(), 0U);
    EXPECT_LT(answers_.size(), flood.size());

    answers_.clear();
    const std::vector one{request(AddressRequest::What::kAdd, 0)};
    EXPECT_TRUE(socket_->send(one).empty());
    netns::until(loop_, [&] { return !answers_.empty(); });
    EXPECT_EQ(answers_, (std::vector{std::pair{last_request_, 0}}));
    EXPECT_EQ(losses_, 1U);
}

}  // namespace
}  // namespace hb::resource
