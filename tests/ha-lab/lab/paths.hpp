// Where the tests find the sources and the built programs. Only paths.cpp is compiled with these
// directories, so a compiler cache serves every other file to a clone in another place.
#pragma once

#include <string>
#include <string_view>

namespace hb {

// Each returns an absolute path. Without an argument, it is that of the directory itself.
[[nodiscard]] std::string source_path(std::string_view relative = "");
[[nodiscard]] std::string build_path(std::string_view relative = "");

[[nodiscard]] inline std::string built_agent() {
    return build_path("daemons/hb-resource/hb-agent");
}

[[nodiscard]] std::string built_daemon(const std::string& name);

}  // namespace hb
