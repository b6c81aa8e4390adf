#include "common/wire/data_password.hpp"

#include <sodium.h>

#include <array>

#include "common/config/secrets.hpp"

namespace hb::wire {

std::string data_password(const config::AuthKeys& keys) {
    const auto key = keys.keys.find(keys.sign_with);
    if (key == keys.keys.end() || ::sodium_init() < 0) return {};
    std::string text = "ha-suite: the password of replicated data\n" + key->second.key;
    std::array<unsigned char, crypto_generichash_BYTES> hash{};
    ::crypto_generichash(hash.data(), hash.size(),
                         reinterpret_cast<const unsigned char*>(text.data()), text.size(), nullptr,
                         0);
    config::wipe(text);
    std::array<char, (2 * crypto_generichash_BYTES) + 1> hex{};
    ::sodium_bin2hex(hex.data(), hex.size(), hash.data(), hash.size());
    return hex.data();
}

}  // namespace hb::wire
