// Whether a configuration file has a secret, which is whatever the log would hide. A reference to
// ${file:PATH} is none. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "common/config/settings.hpp"

namespace hb::config {

// The place of a secret in the text of ha.cf or haresources. Other files have no such place.
[[nodiscard]] std::optional<Position> secret_in(std::string_view name, std::string_view text);

}  // namespace hb::config
