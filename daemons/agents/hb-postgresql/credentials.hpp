// The names and secrets with which the nodes log in to each other. These functions are pure.
#pragma once

#include <string>
#include <string_view>

namespace hb::postgresql {

// Each promotion has a role of its own for streaming. A replica reconnects by itself; with this
// role it can reach only the promotion with which `follow` has compared it.
[[nodiscard]] std::string stream_role_of(std::string_view token);
// Sixteen hexadecimal digits.
[[nodiscard]] std::string digest_text(std::string_view text);

// The form in which PostgreSQL stores a password (RFC 7677). The server never sees the password,
// and with a fixed salt the driver can tell whether the stored one is still right.
[[nodiscard]] std::string scram_verifier(std::string_view password, std::string_view salt);

}  // namespace hb::postgresql
