// The password with which the copies of replicated data log in to each other. Every node derives it
// from the signing key of authkeys, so it never travels, and it does not give that key away.
#pragma once

#include <string>

#include "common/config/settings.hpp"

namespace hb::wire {

// 64 hexadecimal digits.
[[nodiscard]] std::string data_password(const config::AuthKeys& keys);

}  // namespace hb::wire
