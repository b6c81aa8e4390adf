#include "common/config/public_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace hb::config {

namespace {

// One recorded heartbeat lets a listener try keys without the cluster noticing it. The 256 bits of
// `hactl keygen` take so many characters in base64. The MD5 and SHA-1 sums that tutorials print as
// keys are shorter.
constexpr std::size_t kShortestSecretKey = 43;
constexpr std::size_t kFewestDifferentPairs = 24;

// The SHA-256 of no bytes, which a command for a random key prints when dd fails.
constexpr std::string_view kSumOfNothing =
    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

// No test can tell how a key was made. This one finds repetitions and plain words.
bool looks_random(std::string_view key) {
    std::set<std::string_view> pairs;
    for (std::size_t at = 1; at < key.size(); ++at)
        pairs.insert(key.substr(at - 1, 2));
    return pairs.size() >= kFewestDifferentPairs && std::ranges::any_of(key, [](char c) {
               return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
           });
}

}  // namespace

std::string_view why_public(const AuthKey& key) {
    if (key.method == AuthMethod::kCrc) return "uses the crc method, which has no secret";
    if (key.key.ends_with("(stdin)="))
        return "is just the label '(stdin)=' that openssl prints before a hash";
    if (key.key == kSumOfNothing) return "is publicly known";
    if (key.key.size() < kShortestSecretKey || !looks_random(key.key))
        return "might be guessed, because it does not have 43 random characters";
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

bool loses_copying(const Settings& settings, const AuthKeys& keys) {
    return settings.accept_files && std::ranges::any_of(keys.keys, [](const auto& one) {
               return one.second.method != AuthMethod::kCrc && !why_public(one.second).empty();
           });
}

}  // namespace hb::config
