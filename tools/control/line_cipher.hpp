// LineCipher: the bytes of a PrivateLine, without its socket. Pure, but for its random keys.
//
// Both ends send a public key made for this connection. The keys of the two directions come from
// their common secret (X25519) and from the secret that the hosts know (BLAKE2b), so an attacker
// who learns that secret later cannot read a recording. Messages are encrypted by libsodium's
// secretstream; the first one is a greeting, which proves that its sender knows the secret.
//
// Until then the other end is a stranger, and can make this one keep some dozens of bytes. After a
// failure the object is of no further use.
#pragma once

#include <sodium.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/result.hpp"

namespace hb::control {

enum class LineEnd : std::uint8_t { kConnects, kListens };

class LineCipher {
  public:
    static constexpr std::size_t kMostGreetingBytes = 64;
    static constexpr std::size_t kMostMessageBytes = std::size_t{4} * 1024 * 1024;

    [[nodiscard]] static Result<LineCipher> begin(std::string secret, LineEnd end);

    // How many bytes of the other end take() needs for its next step; never 0.
    [[nodiscard]] std::size_t wanted() const { return step_bytes_ - received_.size(); }
    // At most wanted() bytes. Returns the message that they complete, if any.
    [[nodiscard]] Result<std::optional<std::string>> take(std::string_view bytes);
    // The other end has proved that it knows the secret.
    [[nodiscard]] bool is_open() const { return is_open_; }

    // Only when it is open.
    [[nodiscard]] Result<void> say(std::string_view message);
    // What is to be sent since the last call.
    [[nodiscard]] std::string output() { return std::exchange(output_, {}); }

  private:
    enum class Step : std::uint8_t { kKey, kHeader, kSize, kSealed };
    using Key = std::array<std::uint8_t, crypto_secretstream_xchacha20poly1305_KEYBYTES>;

    LineCipher(std::string secret, LineEnd end);
    void expect(Step step, std::size_t bytes);
    void seal(std::string_view message);
    [[nodiscard]] Result<void> take_key(const std::string& other);
    [[nodiscard]] Result<void> take_header(const std::string& header);
    [[nodiscard]] Result<void> take_size(const std::string& head);
    [[nodiscard]] Result<std::optional<std::string>> take_sealed(const std::string& sealed);

    std::string secret_;
    LineEnd end_;
    std::array<std::uint8_t, crypto_scalarmult_SCALARBYTES> scalar_{};
    std::string own_key_;  // the public one
    Key key_in_{};
    crypto_secretstream_xchacha20poly1305_state out_{};
    crypto_secretstream_xchacha20poly1305_state in_{};
    Step step_ = Step::kKey;
    std::size_t step_bytes_ = crypto_scalarmult_BYTES;
    std::string received_;  // of this step
    std::string output_;
    bool is_open_ = false;
};

}  // namespace hb::control
