// The seal of the pages in which nodes list their TCP connections. A page names the clients of a
// service, so it is encrypted even if authkeys only signs the frames that carry it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::wire {

// Returns one key for each key of authkeys that has a secret, that of the signing key first. They
// do not give those keys away. Returns none if the signing key has no secret.
[[nodiscard]] std::vector<std::string> page_keys(const config::AuthKeys& keys);

[[nodiscard]] std::string seal_page(std::string_view page, const std::string& key);
// Returns nothing if the page was not sealed with one of the keys.
[[nodiscard]] std::optional<std::string> open_page(std::string_view sealed,
                                                   const std::vector<std::string>& keys);

}  // namespace hb::wire
