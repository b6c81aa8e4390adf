#include "common/wire/knock_packet.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "common/wire/byte_order.hpp"

namespace hb::wire {
namespace {

constexpr std::uint32_t kToken = 0x01020304;

// The lab's kernels check the sums of the questions, by answering them.
TEST(KnockPacket, OnlyAReplyWithTheTokenCounts) {
    for (const char* text : {"10.0.0.5", "2001:db8::5"}) {
        const IpAddress address = IpAddress::parse(text).value_or(IpAddress());
        const std::size_t header = address.is_v4() ? 20 : 40;
        auto echo = encode_ping({address, {.family = address.family}, kToken});
        auto reset = encode_syn({address, {.family = address.family}, kToken}, kKnockId);
        EXPECT_FALSE(decode_knock_reply(echo, kToken));
        EXPECT_FALSE(decode_knock_reply(reset, kToken));
        echo[header] = address.is_v4() ? 0 : 129;
        store_be32(&reset[header + 8], load_be32(&reset[header + 4]) + 1);
        for (const auto& reply : {echo, reset}) {
            EXPECT_EQ(decode_knock_reply(reply, kToken), address);
            EXPECT_FALSE(decode_knock_reply(reply, kToken + 1));
            EXPECT_FALSE(decode_knock_reply(std::span(reply).first(header + 11), kToken));
        }
    }
}

TEST(KnockPacket, AClaimRepliesToPingsAlone) {
    for (const char* text : {"10.0.0.5", "2001:db8::5"}) {
        const IpAddress address = IpAddress::parse(text).value_or(IpAddress());
        const Knock sent{{.family = address.family}, address, kToken, 7};
        const Knock heard = decode_ping(encode_ping(sent)).value_or(Knock{});
        EXPECT_EQ(heard.from, sent.from);
        EXPECT_EQ(heard.mark, 7U);
        EXPECT_EQ(decode_knock_reply(encode_ping_reply(heard), kToken), address);
        EXPECT_FALSE(decode_ping(encode_ping_reply(heard)));
        EXPECT_FALSE(decode_ping(encode_syn(sent, kKnockId)));
    }
}

}  // namespace
}  // namespace hb::wire
