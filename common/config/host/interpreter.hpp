// The interpreter of a resource script, found before the call: a script that cannot be run changes
// nothing, and the exit code of the failed attempt would be taken for the script's own.
#pragma once

#include <string>

namespace hb::config {

struct Interpreter {
    std::string problem;    // why it cannot be run now; empty: it can
    bool is_shell = false;  // it names no interpreter: /bin/sh runs it, as for Heartbeat
};

[[nodiscard]] Interpreter interpreter_of(const std::string& script);

}  // namespace hb::config
