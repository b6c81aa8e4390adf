// A text that passes between nodes, encrypted and authenticated by a key of authkeys. Nothing is
// sealed or opened while a key that is no secret is listed (common/config/public_keys.hpp).
//
// A seal also names its readers. Each of them has a key pair that exists only in its
// memory, so a recording cannot be opened, even by a listener who knows authkeys.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"

namespace hb::wire {

class SealReader {
  public:
    static constexpr std::size_t kKeyBytes = 32;

    SealReader() { renew(); }
    ~SealReader();
    SealReader(const SealReader&) = delete;
    SealReader& operator=(const SealReader&) = delete;

    // From now on nothing opens that was sealed for the earlier key.
    void renew();
    // A sender seals for this key. It is empty if libsodium does not work.
    [[nodiscard]] const std::string& public_key() const { return public_key_; }

    [[nodiscard]] Result<std::string> open(std::string_view sealed,
                                           const config::AuthKeys& keys) const;

  private:
    std::array<std::uint8_t, kKeyBytes> secret_{};
    std::string public_key_;
};

// Seals with the signing key, which every node has that hears this one.
[[nodiscard]] Result<std::string> seal_text(std::string_view text, const config::AuthKeys& keys,
                                            const std::vector<std::string>& readers);

}  // namespace hb::wire
