// PrivateLine: a TCP connection between two hosts that know one secret. It is encrypted, and each
// end is sure that the other one knows the secret (line_cipher.hpp). What has a deadline blocks.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/control/line_cipher.hpp"

namespace hb::control {

class PrivateLine {
  public:
    // 128 random bits, in hexadecimal digits.
    [[nodiscard]] static std::string new_secret();

    // `socket`: connected, and not blocking. Fails when the other end has another secret.
    [[nodiscard]] static Result<PrivateLine> begin(runtime::UniqueFd socket,
                                                   const std::string& secret, LineEnd end,
                                                   MonoTime deadline);

    // The same in steps that never wait: greet() whenever socket() can be read, until is_open().
    [[nodiscard]] static Result<PrivateLine> unproved(runtime::UniqueFd socket,
                                                      const std::string& secret, LineEnd end);
    [[nodiscard]] Result<void> greet();
    [[nodiscard]] bool is_open() const { return cipher_.is_open(); }
    [[nodiscard]] int socket() const { return socket_.get(); }

    [[nodiscard]] Result<void> send(std::string_view message, MonoTime deadline);
    [[nodiscard]] Result<std::string> receive(MonoTime deadline);

  private:
    PrivateLine(runtime::UniqueFd socket, LineCipher cipher)
        : socket_(std::move(socket)), cipher_(std::move(cipher)) {}
    [[nodiscard]] Result<void> flush(MonoTime deadline);
    // Hands the cipher what has come for its next step.
    [[nodiscard]] Result<std::optional<std::string>> read_some();

    runtime::UniqueFd socket_;
    LineCipher cipher_;
};

}  // namespace hb::control
