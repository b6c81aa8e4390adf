// The Content-Security-Policy of all answers: a browser runs the page's own script and style, which
// it knows by their hashes, lets the script ask this server, and does nothing else. Pure.
#pragma once

#include <string>

namespace hb::web {

[[nodiscard]] const std::string& content_policy();

}  // namespace hb::web
