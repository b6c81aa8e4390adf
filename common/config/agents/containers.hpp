// The words of the agents Container and Compose.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hb::config {

inline constexpr std::string_view kComposeType = "Compose";
inline constexpr std::string_view kContainerType = "Container";

// The empty text has no items.
[[nodiscard]] std::vector<std::string> comma_list(std::string_view text);
// Every version of compose takes such a name as it is.
[[nodiscard]] bool is_project_name(std::string_view name);

}  // namespace hb::config
