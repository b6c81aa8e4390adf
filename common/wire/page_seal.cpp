#include "common/wire/page_seal.hpp"

#include <sodium.h>

#include "common/base/assert.hpp"
#include "common/base/limits.hpp"
#include "common/config/secrets.hpp"

namespace hb::wire {
namespace {

static_assert(limits::kPageKeyBytes == crypto_secretbox_KEYBYTES);
constexpr std::size_t kPageNonceBytes = crypto_secretbox_NONCEBYTES;
constexpr std::size_t kPageSealBytes = kPageNonceBytes + crypto_secretbox_MACBYTES;

const unsigned char* to_read(std::string_view text) {
    return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* to_write(std::string& text) {
    return reinterpret_cast<unsigned char*>(text.data());
}

std::string page_key(const config::AuthKey& from) {
    std::string text = "ha-suite: the key of the list of connections\n" + from.key;
    std::string key(limits::kPageKeyBytes, '\0');
    ::crypto_generichash(to_write(key), key.size(), to_read(text), text.size(), nullptr, 0);
    config::wipe(text);
    return key;
}

}  // namespace

std::vector<std::string> page_keys(const config::AuthKeys& keys) {
    const auto signing = keys.keys.find(keys.sign_with);
    if (signing == keys.keys.end() || signing->second.key.empty() || ::sodium_init() < 0) return {};
    std::vector<std::string> all = {page_key(signing->second)};
    for (const auto& [index, key] : keys.keys)
        if (index != keys.sign_with && !key.key.empty()) all.push_back(page_key(key));
    return all;
}

std::string seal_page(std::string_view page, const std::string& key) {
    HB_ASSERT(key.size() == limits::kPageKeyBytes);
    std::string sealed(kPageSealBytes + page.size(), '\0');
    ::randombytes_buf(sealed.data(), kPageNonceBytes);
    ::crypto_secretbox_easy(to_write(sealed) + kPageNonceBytes, to_read(page), page.size(),
                            to_read(sealed), to_read(key));
    return sealed;
}

std::optional<std::string> open_page(std::string_view sealed,
                                     const std::vector<std::string>& keys) {
    if (sealed.size() < kPageSealBytes) return std::nullopt;
    const std::string_view box = sealed.substr(kPageNonceBytes);
    std::string page(sealed.size() - kPageSealBytes, '\0');
    for (const std::string& key : keys)
        if (key.size() == limits::kPageKeyBytes &&
            ::crypto_secretbox_open_easy(to_write(page), to_read(box), box.size(), to_read(sealed),
                                         to_read(key)) == 0)
            return page;
    return std::nullopt;
}

}  // namespace hb::wire
