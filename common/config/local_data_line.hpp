// The words of a `local_data` line, by which an admin accepts that data stays behind. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/text.hpp"

namespace hb::config {

// It is followed by the name of a volume, or by the path in the container if it has no name.
inline constexpr std::string_view kVolumePrefix = "volume:";

// The engine makes up a long name for a volume that has none, and another one on each host.
[[nodiscard]] inline std::string name_of_volume(const std::string& name,
                                                const std::string& mount_point) {
    constexpr std::size_t kLengthOfMadeUpName = 64;
    return name.size() == kLengthOfMadeUpName ? mount_point : name;
}

[[nodiscard]] inline bool can_be_local_data(std::string_view place) {
    return is_plain_text(place) && place.find_first_of("\"#\\$") == std::string_view::npos;
}

[[nodiscard]] inline std::string local_data_word(const std::string& place) {
    return place.find_first_of(" '") == std::string::npos ? place : '"' + place + '"';
}

}  // namespace hb::config
