#include "common/wire/sealed_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/wire/frame_keys.hpp"
#include "tests/unit/common/wire/test_keys.hpp"

namespace hb::wire {
namespace {

const std::string kFiles = "node node1 node2\n";
const std::string kKey = "9f2c71e04ab8d356c1e97a0b42f8d6135ce07b9a84d2f61e03b5c8a7d941e62f";

config::AuthKeys only(std::uint8_t index, const std::string& text,
                      AuthMethod method = AuthMethod::kBlake2b) {
    return {.sign_with = index, .keys = {{index, {method, text}}}, .witness = {}};
}

TEST(SealedText, OpensForEachOfItsReadersWithTheSigningKey) {
    const SealReader one;
    const SealReader other;
    const std::string sealed =
        seal_text(kFiles, only(1, kKey), {one.public_key(), other.public_key()}).value();
    EXPECT_FALSE(sealed.contains(kFiles));
    EXPECT_EQ(one.open(sealed, only(1, kKey)).value_or(""), kFiles);
    EXPECT_EQ(other.open(sealed, only(7, kKey)).value_or(""), kFiles);
    EXPECT_FALSE(one.open(sealed, only(1, kKey + "2")));
    EXPECT_FALSE(one.open(sealed, only(1, kKey, AuthMethod::kSha1)));
}

TEST(SealedText, DoesNotOpenForAListenerWhoKnowsTheKey) {
    const config::AuthKeys keys = only(1, kKey);
    const SealReader node;
    const SealReader listener;
    EXPECT_FALSE(listener.open(seal_text(kFiles, keys, {node.public_key()}).value(), keys));
}

TEST(SealedText, ARecordingDoesNotOpenAfterTheReaderHasRenewedItsKey) {
    const config::AuthKeys keys = only(1, kKey);
    SealReader node;
    const std::string sealed = seal_text(kFiles, keys, {node.public_key()}).value();
    node.renew();
    EXPECT_FALSE(node.open(sealed, keys));
}

TEST(SealedText, NothingIsSealedOrOpenedWhileAPublicKeyIsListed) {
    const SealReader node;
    const config::AuthKeys good = only(1, kKey);
    const std::string sealed = seal_text(kFiles, good, {node.public_key()}).value();
    for (const config::AuthKey& known : std::initializer_list<config::AuthKey>{
             {AuthMethod::kCrc, ""},
             {AuthMethod::kSha1, "(stdin)="},
             {AuthMethod::kSha1, "MD5(stdin)="},
             {AuthMethod::kSha1, "HI!"},
             {AuthMethod::kMd5, "key-for-md5-any-text-you-want"},
             {AuthMethod::kHmacSha256, "CHANGE-ME-this-is-a-sample-and-no-secret"}}) {
        config::AuthKeys keys = good;
        keys.keys[2] = known;
        for (const auto& refused :
             {node.open(sealed, keys), seal_text(kFiles, keys, {node.public_key()})}) {
            ASSERT_FALSE(refused) << known.key;
            EXPECT_THAT(refused.error().text, testing::HasSubstr("key 2 in authkeys"));
            EXPECT_THAT(refused.error().text, testing::HasSubstr("hactl keygen"));
        }
    }
}

TEST(SealedText, DamagedItDoesNotOpen) {
    const SealReader node;
    const config::AuthKeys keys = only(1, kKey);
    const std::string sealed = seal_text(kFiles, keys, {node.public_key()}).value();
    ASSERT_TRUE(node.open(sealed, keys));
    for (std::size_t at = 0; at < sealed.size(); ++at) {
        std::string changed = sealed;
        changed[at] = static_cast<char>(changed[at] ^ 1);
        EXPECT_FALSE(node.open(changed, keys)) << "byte " << at;
        EXPECT_FALSE(node.open(sealed.substr(0, at), keys)) << at << " bytes";
    }
}

TEST(SealedText, APublicKeyThatWouldAddNoSecretIsRefused) {
    const config::AuthKeys keys = only(1, kKey);
    EXPECT_FALSE(seal_text(kFiles, keys, {std::string(SealReader::kKeyBytes, '\0')}));
    EXPECT_FALSE(seal_text(kFiles, keys, {"short"}));
}

// The state must not hold the text, nor the text combined with a pad of RFC 2104.
TEST(FrameKeys, HoldNothingThatOpensFiles) {
    const std::string text = kKey;
    const SealReader node;
    for (const AuthMethod method : {AuthMethod::kMd5, AuthMethod::kSha1, AuthMethod::kHmacSha256,
                                    AuthMethod::kBlake2b, AuthMethod::kXchacha20Poly1305}) {
        const config::AuthKeys keys = only(1, text, method);
        const std::string state = frame_keys_of(keys).keys.at(1).state;
        for (const int pad : {0, 0x36, 0x5c}) {
            std::string padded = text.substr(0, 8);
            for (char& c : padded)
                c = static_cast<char>(c ^ pad);
            EXPECT_FALSE(state.contains(padded)) << to_string(method);
        }
        const auto forged = seal_text(kFiles, only(1, state, method), {node.public_key()});
        EXPECT_FALSE(forged && node.open(*forged, keys));
    }
}

}  // namespace
}  // namespace hb::wire
