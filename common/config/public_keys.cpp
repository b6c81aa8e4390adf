#include "common/config/public_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace hb::config {

namespace {

// One recorded heartbeat lets a listener try keys without the cluster noticing it.
constexpr std::size_t kShortestSecretKey = 8;

constexpr std::array<std::string_view, 10> kPublishedKeys = {
    // Guides to Heartbeat, and our own sample. The keys of Heartbeat's sample are too short anyway.
    "key-for-sha1-any-text-you-want",
    "key-for-md5-any-text-you-want",
    "PutYourSuperSecretKeyHere",
    "YourSecretKey",
    "CHANGE-ME-this-is-a-sample-and-no-secret",
    "password",
    "heartbeat",
    // MD5, SHA-1 and SHA-256 of no bytes: what a command for a random key prints when dd fails.
    "d41d8cd98f00b204e9800998ecf8427e",
    "da39a3ee5e6b4b0d3255bfef95601890afd80709",
    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
};

}  // namespace

std::string_view why_public(const AuthKey& key) {
    if (key.method == AuthMethod::kCrc) return "uses the crc method, which has no secret";
    if (key.key.ends_with("(stdin)="))
        return "is just the label '(stdin)=' that openssl prints before a hash";
    if (std::ranges::find(kPublishedKeys, key.key) != kPublishedKeys.end())
        return "is publicly known";
    if (key.key.size() < kShortestSecretKey) return "is short enough for an eavesdropper to guess";
    return {};
}

std::string why_no_files_travel(const AuthKeys& keys) {
    for (const auto& [index, key] : keys.keys)
        if (const std::string_view why = why_public(key); !why.empty())
            return fmt::format(
                "key {} in authkeys {}. Without a secure key, ha-suite does not send configuration "
                "files to other nodes. To fix this, {}",
                index, why, kHowToGetAKey);
    return {};
}

}  // namespace hb::config
