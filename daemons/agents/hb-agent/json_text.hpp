// Reads one value of the JSON that an engine or compose has printed.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace hb::agent {

// Returns the empty text unless a text or a number is at this path.
[[nodiscard]] inline std::string json_text(const nlohmann::json& said, const std::string& path) {
    const nlohmann::json::json_pointer pointer(path);
    if (!said.contains(pointer)) return {};
    const nlohmann::json& value = said[pointer];
    return value.is_string() ? value.get<std::string>() : value.is_number() ? value.dump() : "";
}

}  // namespace hb::agent
