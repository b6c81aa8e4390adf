#include "common/wire/key_ring.hpp"

#include <fmt/format.h>
#include <nettle/hmac.h>
#include <sodium.h>
#include <zlib.h>

#include <cstring>

#include "common/base/assert.hpp"
#include "common/base/limits.hpp"
#include "common/base/words.hpp"
#include "common/wire/byte_order.hpp"

namespace hb::wire {
namespace {

constexpr std::size_t kDerivedKeyBytes = 32;

// Personalisation strings keep a text that is used for two methods from giving the same key.
constexpr char kBlakePersonal[] = "ha-suite/blake2b";
constexpr char kXchachaPersonal[] = "ha-suite/xchacha";
static_assert(sizeof(kBlakePersonal) - 1 == crypto_generichash_blake2b_PERSONALBYTES);
static_assert(sizeof(kXchachaPersonal) - 1 == crypto_generichash_blake2b_PERSONALBYTES);
static_assert(kNonceBytes == crypto_aead_xchacha20poly1305_ietf_NPUBBYTES);

const std::uint8_t* as_bytes(const char* text) {
    return reinterpret_cast<const std::uint8_t*>(text);
}

void derive(const std::string& key, const char* personal,
            std::array<std::uint8_t, kDerivedKeyBytes>& out) {
    const int rc = crypto_generichash_blake2b_salt_personal(
        out.data(), out.size(), as_bytes(key.data()), key.size(), nullptr, 0, nullptr,
        as_bytes(personal));
    HB_ASSERT(rc == 0);
}

// Only the chaining values: the buffer of a hash context may still hold the padded key.
template <typename Hash>
std::string state_of(const Hash& inner, const Hash& outer) {
    std::string state(2 * sizeof inner.state, '\0');
    std::memcpy(state.data(), inner.state, sizeof inner.state);
    std::memcpy(state.data() + sizeof inner.state, outer.state, sizeof outer.state);
    return state;
}

// Both contexts have hashed one block. False: the state is of another method.
template <typename Hash>
bool restore(const std::string& state, Hash& inner, Hash& outer) {
    if (state.size() != 2 * sizeof inner.state) return false;
    std::memcpy(inner.state, state.data(), sizeof inner.state);
    std::memcpy(outer.state, state.data() + sizeof inner.state, sizeof outer.state);
    return true;
}

template <typename Hmac>
std::string nettle_state(const std::string& key,
                         void (*set_key)(Hmac*, std::size_t, const std::uint8_t*)) {
    Hmac hmac{};
    set_key(&hmac, key.size(), as_bytes(key.data()));
    std::string state = state_of(hmac.inner, hmac.outer);
    sodium_memzero(&hmac, sizeof hmac);
    return state;
}

template <typename Hmac>
bool restore_nettle(const std::string& state, Hmac& hmac,
                    void (*set_key)(Hmac*, std::size_t, const std::uint8_t*)) {
    set_key(&hmac, 0, as_bytes(""));
    if (!restore(state, hmac.inner, hmac.outer)) return false;
    hmac.state = hmac.inner;
    return true;
}

std::string derived_state(const std::string& key, const char* personal) {
    std::array<std::uint8_t, kDerivedKeyBytes> derived{};
    derive(key, personal, derived);
    std::string state(derived.begin(), derived.end());
    sodium_memzero(derived.data(), derived.size());
    return state;
}

std::string state_of(const config::AuthKey& key) {
    if (key.key.empty() || sodium_init() < 0) return {};
    switch (key.method) {
        case AuthMethod::kCrc:
            break;
        case AuthMethod::kMd5:
            return nettle_state(key.key, hmac_md5_set_key);
        case AuthMethod::kSha1:
            return nettle_state(key.key, hmac_sha1_set_key);
        case AuthMethod::kHmacSha256: {
            crypto_auth_hmacsha256_state hmac{};
            crypto_auth_hmacsha256_init(&hmac, as_bytes(key.key.data()), key.key.size());
            std::string state = state_of(hmac.ictx, hmac.octx);
            sodium_memzero(&hmac, sizeof hmac);
            return state;
        }
        case AuthMethod::kBlake2b:
            return derived_state(key.key, kBlakePersonal);
        case AuthMethod::kXchacha20Poly1305:
            return derived_state(key.key, kXchachaPersonal);
    }
    return {};
}

}  // namespace

FrameKeys frame_keys_of(const config::AuthKeys& keys) {
    FrameKeys derived{.sign_with = keys.sign_with, .keys = {}, .witness = keys.witness};
    for (const auto& [key_index, key] : keys.keys)
        derived.keys[key_index] = {key.method, state_of(key)};
    return derived;
}

// One entry per index. HMAC states are kept with the key already mixed in; using one means working
// on a copy, which is wiped.
struct KeyRing::Slots {
    struct Slot {
        bool used;
        AuthMethod method;
        union {
            hmac_md5_ctx md5;
            hmac_sha1_ctx sha1;
            crypto_auth_hmacsha256_state sha256;
            std::array<std::uint8_t, kDerivedKeyBytes> derived;
        };

        // False: the state does not fit the method.
        [[nodiscard]] bool take(const FrameKey& key) {
            used = true;
            method = key.method;
            switch (method) {
                case AuthMethod::kCrc:
                    return true;
                case AuthMethod::kMd5:
                    return restore_nettle(key.state, md5, hmac_md5_set_key);
                case AuthMethod::kSha1:
                    return restore_nettle(key.state, sha1, hmac_sha1_set_key);
                case AuthMethod::kHmacSha256:
                    crypto_auth_hmacsha256_init(&sha256, as_bytes(""), 0);
                    return restore(key.state, sha256.ictx, sha256.octx);
                case AuthMethod::kBlake2b:
                case AuthMethod::kXchacha20Poly1305:
                    if (key.state.size() != derived.size()) return false;
                    std::memcpy(derived.data(), key.state.data(), derived.size());
                    return true;
            }
            return false;
        }
    };
    Slot slot[limits::kAuthKeys];

    [[nodiscard]] const Slot& at(std::uint8_t key_index) const {
        HB_ASSERT(key_index < limits::kAuthKeys && slot[key_index].used);
        return slot[key_index];
    }
};

void KeyRing::Unmap::operator()(Slots* s) const {
    sodium_free(s);  // makes it writable, wipes it, unlocks it
}

std::size_t tag_bytes(AuthMethod m) {
    switch (m) {
        case AuthMethod::kCrc:
            return 4;
        case AuthMethod::kMd5:
            return MD5_DIGEST_SIZE;
        case AuthMethod::kSha1:
            return SHA1_DIGEST_SIZE;
        case AuthMethod::kHmacSha256:
            return crypto_auth_hmacsha256_BYTES;
        case AuthMethod::kBlake2b:
            return 32;
        case AuthMethod::kXchacha20Poly1305:
            return crypto_aead_xchacha20poly1305_ietf_ABYTES;
    }
    HB_UNREACHABLE();
    return 0;
}

std::size_t nonce_bytes(AuthMethod m) {
    return encrypts(m) ? kNonceBytes : 0;
}

bool encrypts(AuthMethod m) {
    return m == AuthMethod::kXchacha20Poly1305;
}

const char* to_string(AuthMethod m) {
    using enum AuthMethod;
    return word_of(m, {{kCrc, "crc"},
                       {kMd5, "md5"},
                       {kSha1, "sha1"},
                       {kHmacSha256, "hmac-sha256"},
                       {kBlake2b, "blake2b"},
                       {kXchacha20Poly1305, "xchacha20-poly1305"}});
}

Result<KeyRing> KeyRing::make(config::AuthKeys& keys) {
    FrameKeys derived = frame_keys_of(keys);
    for (auto& [key_index, key] : keys.keys)
        config::wipe(key.key);
    Result<KeyRing> ring = make(derived);
    wipe(derived);
    return ring;
}

Result<KeyRing> KeyRing::make(const FrameKeys& keys) {
    if (sodium_init() < 0) return failure("libsodium cannot be initialised");
    std::unique_ptr<Slots, Unmap> slots(static_cast<Slots*>(sodium_malloc(sizeof(Slots))));
    if (!slots) return failure("cannot allocate locked memory for the keys");
    std::memset(static_cast<void*>(slots.get()), 0, sizeof(Slots));

    for (const auto& [key_index, key] : keys.keys) {
        if (key_index >= limits::kAuthKeys)
            return failure(fmt::format("key {}: the key number must be less than {}", key_index,
                                       limits::kAuthKeys));
        if (!slots->slot[key_index].take(key))
            return failure(fmt::format("key {}: {} needs a key", key_index, to_string(key.method)));
    }
    if (!keys.keys.contains(keys.sign_with))
        return failure(
            fmt::format("'auth {}' refers to a key that is not defined", keys.sign_with));
    if (sodium_mprotect_readonly(slots.get()) != 0)
        return failure("cannot make the memory that holds the keys read-only");
    return KeyRing(std::move(slots), keys.sign_with);
}

std::optional<AuthMethod> KeyRing::method(std::uint8_t key_index) const {
    if (key_index >= limits::kAuthKeys || !slots_->slot[key_index].used) return std::nullopt;
    return slots_->slot[key_index].method;
}

Tag KeyRing::tag(std::uint8_t key_index, ByteSpan covered) const {
    const Slots::Slot& slot = slots_->at(key_index);
    Tag tag;
    tag.size = tag_bytes(slot.method);
    switch (slot.method) {
        case AuthMethod::kCrc: {
            const auto sum = crc32_z(0, covered.data(), covered.size());
            store_be32(tag.bytes.data(), static_cast<std::uint32_t>(sum));
            break;
        }
        case AuthMethod::kMd5: {
            hmac_md5_ctx state = slot.md5;
            hmac_md5_update(&state, covered.size(), covered.data());
            hmac_md5_digest(&state, tag.size, tag.bytes.data());
            sodium_memzero(&state, sizeof state);
            break;
        }
        case AuthMethod::kSha1: {
            hmac_sha1_ctx state = slot.sha1;
            hmac_sha1_update(&state, covered.size(), covered.data());
            hmac_sha1_digest(&state, tag.size, tag.bytes.data());
            sodium_memzero(&state, sizeof state);
            break;
        }
        case AuthMethod::kHmacSha256: {
            crypto_auth_hmacsha256_state state = slot.sha256;
            crypto_auth_hmacsha256_update(&state, covered.data(), covered.size());
            crypto_auth_hmacsha256_final(&state, tag.bytes.data());
            sodium_memzero(&state, sizeof state);
            break;
        }
        case AuthMethod::kBlake2b: {
            const int rc =
                crypto_generichash_blake2b(tag.bytes.data(), tag.size, covered.data(),
                                           covered.size(), slot.derived.data(), kDerivedKeyBytes);
            HB_ASSERT(rc == 0);
            break;
        }
        case AuthMethod::kXchacha20Poly1305:
            HB_UNREACHABLE();
    }
    return tag;
}

bool KeyRing::verify(std::uint8_t key_index, ByteSpan covered, ByteSpan given) const {
    const Tag ours = tag(key_index, covered);
    return given.size() == ours.size &&
           sodium_memcmp(ours.bytes.data(), given.data(), ours.size) == 0;
}

void KeyRing::encrypt(std::uint8_t key_index, ByteSpan header, ByteSpan plain,
                      std::string& out) const {
    const Slots::Slot& slot = slots_->at(key_index);
    HB_ASSERT(slot.method == AuthMethod::kXchacha20Poly1305);
    const std::size_t begin = out.size();
    out.resize(begin + kNonceBytes + plain.size() + tag_bytes(slot.method));
    auto* nonce = reinterpret_cast<std::uint8_t*>(out.data()) + begin;
    randombytes_buf(nonce, kNonceBytes);
    unsigned long long written = 0;
    crypto_aead_xchacha20poly1305_ietf_encrypt(nonce + kNonceBytes, &written, plain.data(),
                                               plain.size(), header.data(), header.size(), nullptr,
                                               nonce, slot.derived.data());
    HB_ASSERT(written == plain.size() + tag_bytes(slot.method));
}

std::optional<std::string> KeyRing::decrypt(std::uint8_t key_index, ByteSpan header,
                                            ByteSpan sealed) const {
    const Slots::Slot& slot = slots_->at(key_index);
    HB_ASSERT(slot.method == AuthMethod::kXchacha20Poly1305);
    if (sealed.size() < kNonceBytes + tag_bytes(slot.method)) return std::nullopt;
    const ByteSpan cipher = sealed.subspan(kNonceBytes);
    std::string plain(cipher.size() - tag_bytes(slot.method), '\0');
    unsigned long long written = 0;
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(
            reinterpret_cast<std::uint8_t*>(plain.data()), &written, nullptr, cipher.data(),
            cipher.size(), header.data(), header.size(), sealed.data(), slot.derived.data()) != 0)
        return std::nullopt;
    HB_ASSERT(written == plain.size());
    return plain;
}

}  // namespace hb::wire
