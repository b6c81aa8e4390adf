#include "daemons/hb-comm/links/peer_keys.hpp"

#include <gtest/gtest.h>

#include "common/wire/envelope.hpp"

namespace hb::comm {
namespace {

const NodeId kB = node_id(1);
constexpr MonoTime kNow{100s};

wire::KeyRing ring(std::uint8_t sign_with, const std::map<std::uint8_t, std::string>& texts) {
    config::AuthKeys keys{.sign_with = sign_with, .witness = {}};
    for (const auto& [index, text] : texts)
        keys.keys[index] = {config::AuthMethod::kHmacSha256, text};
    return std::move(*wire::KeyRing::make(keys));
}

std::string frame(const wire::KeyRing& keys) {
    const FrameHeader header{.sender = kB, .generation = 1, .session = {1, 1}, .sequence = 1};
    return wire::seal(header, "body", keys)->front();
}

TEST(PeerKeys, AReloadMustNotMakeANodeDeaf) {
    const wire::KeyRing old = ring(1, {{1, "old"}});
    const wire::KeyRing both = ring(2, {{1, "old"}, {2, "new"}});
    PeerKeys peers;
    const auto deaf = [&](const wire::KeyRing& keys) {
        return peers.not_heard_with(keys, kNow - 1s);
    };
    const std::map<NodeId, std::uint8_t> to_b = {{kB, 1}};
    peers.heard(kB, 1, frame(old), kNow);
    EXPECT_TRUE(deaf(both).empty());
    EXPECT_EQ(deaf(ring(2, {{2, "new"}})), to_b);
    EXPECT_EQ(deaf(ring(1, {{1, "another"}})), to_b);

    peers.heard(kB, 2, frame(both), kNow);  // it signs with the new key now
    EXPECT_TRUE(deaf(ring(2, {{2, "new"}})).empty());
}

TEST(PeerKeys, APeerThatIsGoneKeepsNoKey) {
    PeerKeys peers;
    peers.heard(kB, 1, frame(ring(1, {{1, "old"}})), kNow - 2s);
    EXPECT_TRUE(peers.not_heard_with(ring(2, {{2, "new"}}), kNow - 1s).empty());
}

}  // namespace
}  // namespace hb::comm
