// A text that passes between nodes, encrypted and authenticated by a key of authkeys. Nothing is
// sealed or opened while a key that is no secret is listed (common/config/public_keys.hpp).
//
// A seal of format 2 also names its readers. Each of them has a key pair that exists only in its
// memory, so a recording cannot be opened, even by a listener who knows authkeys. Format 1 rests on
// authkeys alone; it is the only one that ha-suite 0.1.0 reads and writes.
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

// An empty key stands for a reader of version 0.1.0. With one of these, the seal has format 1.
[[nodiscard]] bool has_old_reader(const std::vector<std::string>& readers);

// Seals with the signing key, which every node has that hears this one.
[[nodiscard]] Result<std::string> seal_text(std::string_view text, const config::AuthKeys& keys,
                                            const std::vector<std::string>& readers);

}  // namespace hb::wire
