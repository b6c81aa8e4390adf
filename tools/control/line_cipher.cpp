#include "tools/control/line_cipher.hpp"

#include "common/base/assert.hpp"
#include "common/wire/byte_order.hpp"

namespace hb::control {

namespace {

constexpr std::size_t kSizeBytes = 4;
constexpr std::size_t kTagBytes = crypto_secretstream_xchacha20poly1305_ABYTES;
constexpr std::size_t kStreamHeaderBytes = crypto_secretstream_xchacha20poly1305_HEADERBYTES;
constexpr std::string_view kGreeting = "ha-suite 1";
constexpr const char* kAnotherSecret = "the two hosts are not using the same secret";

std::uint8_t* bytes_of(std::string& text) {
    void* const data = text.data();
    return static_cast<std::uint8_t*>(data);
}
const std::uint8_t* bytes_of(std::string_view text) {
    const void* const data = text.data();
    return static_cast<const std::uint8_t*>(data);
}

}  // namespace

Result<LineCipher> LineCipher::begin(std::string secret, LineEnd end) {
    if (::sodium_init() < 0) return failure("libsodium cannot be initialised");
    // BLAKE2b makes no key at all from a longer one.
    if (secret.empty() || secret.size() > crypto_generichash_KEYBYTES_MAX)
        return failure(
            "the secret is not valid: use the secret that 'hactl init' or 'hactl node add' "
            "printed");
    return LineCipher(std::move(secret), end);
}

LineCipher::LineCipher(std::string secret, LineEnd end)
    : secret_(std::move(secret)), end_(end), own_key_(crypto_scalarmult_BYTES, '\0') {
    ::randombytes_buf(scalar_.data(), scalar_.size());
    ::crypto_scalarmult_base(bytes_of(own_key_), scalar_.data());
    output_ = own_key_;
}

void LineCipher::expect(Step step, std::size_t bytes) {
    step_ = step;
    step_bytes_ = bytes;
}

Result<std::optional<std::string>> LineCipher::take(std::string_view bytes) {
    HB_ASSERT(bytes.size() <= wanted());
    received_ += bytes;
    if (received_.size() < step_bytes_) return std::nullopt;
    const std::string whole = std::exchange(received_, {});
    Result<void> done;
    switch (step_) {
        case Step::kKey:
            done = take_key(whole);
            break;
        case Step::kHeader:
            done = take_header(whole);
            break;
        case Step::kSize:
            done = take_size(whole);
            break;
        case Step::kSealed:
            return take_sealed(whole);
    }
    if (!done) return std::unexpected(done.error());
    return std::nullopt;
}

Result<void> LineCipher::take_key(const std::string& other) {
    std::string shared(crypto_scalarmult_BYTES, '\0');
    const int refused = ::crypto_scalarmult(bytes_of(shared), scalar_.data(), bytes_of(other));
    ::sodium_memzero(scalar_.data(), scalar_.size());
    if (refused != 0) return failure("the other host did not send a valid encryption key");

    const bool listens = end_ == LineEnd::kListens;
    const std::string keys = listens ? other + own_key_ : own_key_ + other;
    const auto key_from = [&](char direction) {
        const std::string input = shared + keys + direction;
        Key key{};
        ::crypto_generichash(key.data(), key.size(), bytes_of(input), input.size(),
                             bytes_of(secret_), secret_.size());
        return key;
    };
    key_in_ = key_from(listens ? 'c' : 'l');
    std::string header(kStreamHeaderBytes, '\0');
    ::crypto_secretstream_xchacha20poly1305_init_push(&out_, bytes_of(header),
                                                      key_from(listens ? 'l' : 'c').data());
    output_ += header;
    expect(Step::kHeader, kStreamHeaderBytes);
    return {};
}

Result<void> LineCipher::take_header(const std::string& header) {
    if (::crypto_secretstream_xchacha20poly1305_init_pull(&in_, bytes_of(header), key_in_.data()) !=
        0)
        return failure("the other host did not send a valid encryption header");
    seal(kGreeting);
    expect(Step::kSize, kSizeBytes);
    return {};
}

Result<void> LineCipher::take_size(const std::string& head) {
    const std::size_t size = wire::load_be32(bytes_of(head));
    const std::size_t most = is_open_ ? kMostMessageBytes : kMostGreetingBytes;
    if (size < kTagBytes || size > most + kTagBytes) return failure(kAnotherSecret);
    expect(Step::kSealed, size);
    return {};
}

Result<std::optional<std::string>> LineCipher::take_sealed(const std::string& sealed) {
    std::string message(sealed.size() - kTagBytes, '\0');
    if (::crypto_secretstream_xchacha20poly1305_pull(&in_, bytes_of(message), nullptr, nullptr,
                                                     bytes_of(sealed), sealed.size(), nullptr,
                                                     0) != 0)
        return failure(kAnotherSecret);
    expect(Step::kSize, kSizeBytes);
    if (is_open_) return message;
    if (message != kGreeting) return failure("the other host has a different version of ha-suite");
    is_open_ = true;
    return std::nullopt;
}

Result<void> LineCipher::say(std::string_view message) {
    HB_ASSERT(is_open_);
    if (message.size() > kMostMessageBytes) return failure("the message is too long");
    seal(message);
    return {};
}

void LineCipher::seal(std::string_view message) {
    const std::size_t size = message.size() + kTagBytes;
    std::string bytes(kSizeBytes + size, '\0');
    wire::store_be32(bytes_of(bytes), static_cast<std::uint32_t>(size));
    ::crypto_secretstream_xchacha20poly1305_push(&out_, bytes_of(bytes) + kSizeBytes, nullptr,
                                                 bytes_of(message), message.size(), nullptr, 0, 0);
    output_ += bytes;
}

}  // namespace hb::control
