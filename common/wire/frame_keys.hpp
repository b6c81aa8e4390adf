// The keys of authkeys as hb-comm gets them: enough to sign and verify frames, and no more. The
// text of a key cannot be computed from its state, so a process that reads the network holds
// nothing that seals or opens configuration files (sealed_text.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/fields.hpp"
#include "common/config/secrets.hpp"
#include "common/config/settings.hpp"

namespace hb::wire {

struct FrameKey {
    static constexpr std::size_t kMostStateBytes = 64;

    config::AuthMethod method = config::AuthMethod::kCrc;
    // For an HMAC, the inner and outer hash after the padded key (RFC 2104, section 4). For the
    // other methods, a hash of the key. Empty for crc.
    std::string state;
    HB_FIELDS(FrameKey, HB_F(method), HB_F(state, Bytes{kMostStateBytes}))
};

struct FrameKeys {
    std::uint8_t sign_with = 0;
    std::map<std::uint8_t, FrameKey> keys;
    std::string witness;  // as in config::AuthKeys; it seals no files
    HB_FIELDS(FrameKeys, HB_F(sign_with), HB_F(keys, Most{limits::kAuthKeys}, Within{0, 255}),
              HB_F(witness, Bytes{config::kWordBytes}))
};
inline std::string_view fault(const FrameKeys& keys) {
    return keys.keys.contains(keys.sign_with) ? "" : "sign_with: has no key";
}

// A key without a text gets no state, and KeyRing refuses it.
[[nodiscard]] FrameKeys frame_keys_of(const config::AuthKeys& keys);

inline void wipe(FrameKeys& keys) {
    for (auto& [index, key] : keys.keys)
        config::wipe(key.state);
    config::wipe(keys.witness);
}

}  // namespace hb::wire
