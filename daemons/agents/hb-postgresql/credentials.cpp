#include "daemons/agents/hb-postgresql/credentials.hpp"

#include <fmt/format.h>
#include <nettle/base64.h>
#include <nettle/hmac.h>
#include <nettle/pbkdf2.h>
#include <nettle/sha2.h>

#include <array>
#include <cstdint>
#include <span>

#include "daemons/agents/hb-postgresql/config_text.hpp"

namespace hb::postgresql {
namespace {

using Bytes = std::span<const std::uint8_t>;
using Digest = std::array<std::uint8_t, SHA256_DIGEST_SIZE>;

Bytes bytes_of(std::string_view text) {
    return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

Digest digest_of(Bytes bytes) {
    sha256_ctx context{};
    sha256_init(&context);
    sha256_update(&context, bytes.size(), bytes.data());
    Digest digest{};
    sha256_digest(&context, digest.size(), digest.data());
    return digest;
}

Digest keyed_digest_of(const Digest& key, Bytes bytes) {
    hmac_sha256_ctx context{};
    hmac_sha256_set_key(&context, key.size(), key.data());
    hmac_sha256_update(&context, bytes.size(), bytes.data());
    Digest digest{};
    hmac_sha256_digest(&context, digest.size(), digest.data());
    return digest;
}

std::string base64_of(Bytes bytes) {
    std::string text(BASE64_ENCODE_RAW_LENGTH(bytes.size()), '=');
    base64_encode_raw(text.data(), bytes.size(), bytes.data());
    return text;
}

}  // namespace

std::string digest_text(std::string_view text) {
    const auto digest = digest_of(bytes_of(text));
    return fmt::format("{:02x}", fmt::join(digest.begin(), digest.begin() + 8, ""));
}

std::string stream_role_of(std::string_view token) {
    return fmt::format("{}_{}", kPeerRole, digest_text(token));
}

std::string scram_verifier(std::string_view password, std::string_view salt) {
    constexpr unsigned kIterations = 4096;
    Digest salted{};
    pbkdf2_hmac_sha256(password.size(), bytes_of(password).data(), kIterations, salt.size(),
                       bytes_of(salt).data(), salted.size(), salted.data());
    return fmt::format("SCRAM-SHA-256${}:{}${}:{}", kIterations, base64_of(bytes_of(salt)),
                       base64_of(digest_of(keyed_digest_of(salted, bytes_of("Client Key")))),
                       base64_of(keyed_digest_of(salted, bytes_of("Server Key"))));
}

}  // namespace hb::postgresql
