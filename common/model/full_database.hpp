// A driver's problem that begins with these words means that its primary is full.
#pragma once

#include <string_view>

namespace hb {

inline constexpr std::string_view kFullDatabase = "the server refuses new clients";

}  // namespace hb
