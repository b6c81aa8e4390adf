#include "daemons/reporters/hb-web/content_policy.hpp"

#include <fmt/format.h>
#include <sodium.h>

#include <array>
#include <string_view>

#include "daemons/reporters/hb-web/page.hpp"

namespace hb::web {

namespace {

std::string hash_source(std::string_view text) {
    constexpr int kVariant = sodium_base64_VARIANT_ORIGINAL;
    std::array<unsigned char, crypto_hash_sha256_BYTES> hash{};
    const void* const bytes = text.data();
    ::crypto_hash_sha256(hash.data(), static_cast<const unsigned char*>(bytes), text.size());
    std::string digits(::sodium_base64_encoded_len(hash.size(), kVariant), '\0');
    return fmt::format("'sha256-{}'", ::sodium_bin2base64(digits.data(), digits.size(), hash.data(),
                                                          hash.size(), kVariant));
}

}  // namespace

const std::string& content_policy() {
    static const std::string policy = fmt::format(
        "default-src 'none'; script-src {}; style-src {}; connect-src 'self'; base-uri 'none'; "
        "form-action 'none'; frame-ancestors 'none'",
        hash_source(page_script()), hash_source(page_style()));
    return policy;
}

}  // namespace hb::web
