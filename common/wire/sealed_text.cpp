#include "common/wire/sealed_text.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"

namespace hb::wire {

namespace {

// First a byte of the format and one that counts the covers; then a public key of the
// sender's, made for this seal; then the key of the text, once in each cover; then the text.
constexpr char kFormatOfReaders = 2;
constexpr std::size_t kMostCovers = 255;
constexpr std::size_t kCover = crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES;
constexpr std::size_t kKeyBytes = crypto_secretbox_KEYBYTES;
constexpr std::string_view kPurpose = "ha-suite files";

static_assert(SealReader::kKeyBytes == kKeyBytes && crypto_scalarmult_BYTES == kKeyBytes);

using Key = std::array<std::uint8_t, kKeyBytes>;

const std::uint8_t* data_of(std::string_view text) {
    const void* const data = text.data();
    return static_cast<const std::uint8_t*>(data);
}
std::uint8_t* room_of(std::string& text) {
    void* const data = text.data();
    return static_cast<std::uint8_t*>(data);
}

// No other use of the key of authkeys has this one.
Key key_for_texts(const config::AuthKey& key) {
    Key derived{};
    std::string input = std::string(kPurpose) + static_cast<char>(key.method) + key.key;
    ::crypto_generichash(derived.data(), derived.size(), data_of(input), input.size(), nullptr, 0);
    config::wipe(input);
    return derived;
}

std::string cover(std::string_view text, const Key& key) {
    std::string covered(kCover + text.size(), '\0');
    std::uint8_t* const to = room_of(covered);
    ::randombytes_buf(to, crypto_secretbox_NONCEBYTES);
    ::crypto_secretbox_easy(to + crypto_secretbox_NONCEBYTES, data_of(text), text.size(), to,
                            key.data());
    return covered;
}

std::optional<std::string> uncover(std::string_view covered, const Key& key) {
    if (covered.size() < kCover) return std::nullopt;
    std::string text(covered.size() - kCover, '\0');
    const std::uint8_t* const from = data_of(covered);
    if (::crypto_secretbox_open_easy(room_of(text), from + crypto_secretbox_NONCEBYTES,
                                     covered.size() - crypto_secretbox_NONCEBYTES, from,
                                     key.data()) != 0)
        return std::nullopt;
    return text;
}

std::string public_key_of(const Key& secret) {
    std::string key(kKeyBytes, '\0');
    ::crypto_scalarmult_base(room_of(key), secret.data());
    return key;
}

// The two public keys of one cover.
struct Ends {
    std::string_view sender;
    std::string_view reader;
};

// It takes both authkeys and the secret of one end (X25519). None: `other` is no usable key.
std::optional<Key> key_between(const config::AuthKey& key, const Ends& ends, const Key& secret,
                               std::string_view other) {
    std::string input(kKeyBytes, '\0');
    input.reserve(3 * kKeyBytes);
    if (other.size() != kKeyBytes ||
        ::crypto_scalarmult(room_of(input), secret.data(), data_of(other)) != 0)
        return std::nullopt;
    input.append(ends.sender).append(ends.reader);
    Key shared = key_for_texts(key);
    Key derived{};
    ::crypto_generichash(derived.data(), derived.size(), data_of(input), input.size(),
                         shared.data(), shared.size());
    ::sodium_memzero(shared.data(), shared.size());
    config::wipe(input);
    return derived;
}

Result<std::string> covers_for_readers(std::string_view key_of_text, const config::AuthKey& key,
                                       const std::vector<std::string>& readers) {
    Key secret{};
    ::randombytes_buf(secret.data(), secret.size());
    const std::string sender = public_key_of(secret);
    std::string covers = std::string{kFormatOfReaders, static_cast<char>(readers.size())} + sender;
    bool are_usable = true;
    for (const std::string& reader : readers) {
        std::optional<Key> shared = key_between(key, {sender, reader}, secret, reader);
        are_usable = are_usable && shared;
        if (!shared) continue;
        covers += cover(key_of_text, *shared);
        ::sodium_memzero(shared->data(), shared->size());
    }
    ::sodium_memzero(secret.data(), secret.size());
    if (!are_usable) return failure("a node has sent an invalid public key");
    return covers;
}

std::optional<std::string> open_with(std::string_view covers, std::string_view text, Key shared) {
    constexpr std::size_t kEach = kCover + kKeyBytes;
    std::optional<std::string> own;
    for (std::size_t at = 0; !own && at < covers.size(); at += kEach)
        own = uncover(covers.substr(at, kEach), shared);
    if (own) std::ranges::copy(*own, shared.begin());
    std::optional<std::string> opened = own ? uncover(text, shared) : std::nullopt;
    if (own) config::wipe(*own);
    ::sodium_memzero(shared.data(), shared.size());
    return opened;
}

}  // namespace

SealReader::~SealReader() {
    ::sodium_memzero(secret_.data(), secret_.size());
}

void SealReader::renew() {
    if (::sodium_init() < 0) return;
    ::randombytes_buf(secret_.data(), secret_.size());
    public_key_ = public_key_of(secret_);
}

Result<std::string> SealReader::open(std::string_view sealed, const config::AuthKeys& keys) const {
    if (std::string why = config::why_no_files_travel(keys); !why.empty())
        return failure(std::move(why));
    if (public_key_.empty())
        return failure("the encryption library libsodium cannot be initialised");
    if (sealed.size() < 2 || sealed[0] != kFormatOfReaders)
        return failure("the received data comes from a different version of ha-suite");
    const std::size_t cover_bytes = static_cast<std::uint8_t>(sealed[1]) * (kCover + kKeyBytes);
    sealed.remove_prefix(2);
    if (sealed.size() < kKeyBytes + cover_bytes) return failure("the received data is truncated");
    const std::string_view sender = sealed.substr(0, kKeyBytes);
    for (const auto& [index, key] : keys.keys) {
        const std::optional<Key> shared = key_between(key, {sender, public_key_}, secret_, sender);
        if (!shared) break;
        if (auto text = open_with(sealed.substr(kKeyBytes, cover_bytes),
                                  sealed.substr(kKeyBytes + cover_bytes), *shared))
            return std::move(*text);
    }
    return failure(
        "the received data cannot be decrypted. Either the two nodes have different keys, or "
        "they were not in contact when the data was encrypted. Try again");
}

Result<std::string> seal_text(std::string_view text, const config::AuthKeys& keys,
                              const std::vector<std::string>& readers) {
    if (std::string why = config::why_no_files_travel(keys); !why.empty())
        return failure(std::move(why));
    if (::sodium_init() < 0)
        return failure("the encryption library libsodium cannot be initialised");
    const auto signing = keys.keys.find(keys.sign_with);
    if (signing == keys.keys.end()) return failure("authkeys has no signing key");
    if (readers.empty() || readers.size() > kMostCovers)
        return failure(
            "cannot encrypt the files: the number of receiving nodes must be between 1 and 255");
    Key own{};
    ::randombytes_buf(own.data(), own.size());
    std::string key_text(own.begin(), own.end());
    Result<std::string> sealed = covers_for_readers(key_text, signing->second, readers);
    if (sealed) *sealed += cover(text, own);
    config::wipe(key_text);
    ::sodium_memzero(own.data(), own.size());
    return sealed;
}

}  // namespace hb::wire
