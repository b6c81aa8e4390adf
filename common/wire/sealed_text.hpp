// A text that passes between nodes, and that only a node with one of the given keys of authkeys can
// read. (The method `crc` has no key: then every host that receives the heartbeats can read the
// text.)
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::wire {

// Empty: libsodium refuses to work.
[[nodiscard]] std::string seal_text(std::string_view text,
                                    const std::vector<config::AuthKey>& keys);
// None: sealed with other keys, or changed on the way.
[[nodiscard]] std::optional<std::string> open_text(std::string_view sealed,
                                                   const config::AuthKeys& keys);

}  // namespace hb::wire
