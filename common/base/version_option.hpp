// --version for programs whose other arguments follow the rules of Heartbeat or of OCF.
#pragma once

#include <fmt/format.h>

#include <string_view>

#include "common/base/version.hpp"

namespace hb {

// If the command line is just "--version", prints the answer and returns true.
[[nodiscard]] inline bool answers_version(std::string_view program, int argc, char** argv) {
    if (argc != 2 || std::string_view(argv[1]) != "--version") return false;
    fmt::print("{} {}\n", program, kVersion);
    return true;
}

}  // namespace hb
