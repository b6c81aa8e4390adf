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

IpAddress parsed(const char* text) {
    return IpAddress::parse(text).value_or(IpAddress());
}

TEST(KnockPacket, APingToAHostNamesAnAddressOfEitherFamily) {
    for (const char* host : {"10.0.0.2", "2001:db8::2"})
        for (const char* about : {"10.0.0.5", "2001:db8::5"})
            for (const bool is_claim : {false, true}) {
                const Knock sent{
                    parsed(host), parsed(host), kToken, 7, {parsed(about), parsed(host)},
                    {{2, 3, 4}},  is_claim};
                const Knock heard = decode_ping(encode_ping(sent)).value_or(Knock{});
                EXPECT_EQ(heard.about, sent.about);
                EXPECT_EQ(heard.mac, sent.mac);
                EXPECT_EQ(heard.mark, 7U);
                EXPECT_EQ(heard.is_claim, is_claim);
                EXPECT_FALSE(decode_knock_reply(encode_ping(sent), kToken));
                EXPECT_FALSE(decode_ping(encode_syn(sent, kKnockId)));
            }
}

TEST(KnockPacket, APingWithMoreAddressesThanItCanHaveIsRefused) {
    Knock ping{parsed("2001:db8::1"), parsed("2001:db8::2"), kToken, 7};
    ping.about.resize(kMostAbout);
    const auto full = encode_ping(ping);
    EXPECT_LE(full.size(), 1024U);
    EXPECT_EQ(decode_ping(full).value_or(Knock{}).about, ping.about);
    EXPECT_FALSE(decode_ping(std::span(full).first(full.size() - 1)));
    ping.about.emplace_back();
    EXPECT_FALSE(decode_ping(encode_ping(ping)));
}

TEST(KnockPacket, TheReplyOfAKernelIsNoClaim) {
    auto echo =
        encode_ping({parsed("10.0.0.2"), parsed("10.0.0.1"), kToken, 7, {parsed("10.0.0.5")}});
    echo[20] = 0;
    EXPECT_FALSE(decode_ping(echo));
    EXPECT_EQ(decode_knock_reply(echo, kToken), parsed("10.0.0.2"));
}

TEST(KnockPacket, APingMayPassOneRouter) {
    for (const char* text : {"10.0.0.5", "2001:db8::5"}) {
        auto echo = encode_ping({parsed(text), parsed(text), kToken, 7});
        const std::size_t hops = parsed(text).is_v4() ? 8 : 7;
        --echo[hops];
        EXPECT_TRUE(decode_ping(echo));
        --echo[hops];
        EXPECT_FALSE(decode_ping(echo));
    }
}

}  // namespace
}  // namespace hb::wire
