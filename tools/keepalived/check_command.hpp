// A check script of keepalived as the KIND TARGET of a `health` line. It stays a script unless a
// built-in check asks the same question. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace hb::keepalived {

struct HealthTarget {
    std::string kind;  // empty: there is none
    std::string text;  // the target, or why there is none
    // keepalived 1 gave every command to a shell. keepalived 2 passes this sign as an argument,
    // which nobody means, so the target has a shell.
    std::string shell_sign = {};
};
// The path of a program that is named without one; empty: it is not installed.
using FindProgram = std::function<std::string(const std::string& name)>;

struct CheckScript {
    std::string command;
    bool is_root = true;
    double timeout = 1;
};
[[nodiscard]] HealthTarget health_target(const CheckScript& script,
                                         const FindProgram& find_program);

// These words, quoted so that a `health` or `notify` line passes them on as they are.
[[nodiscard]] std::string quoted_command(const std::vector<std::string>& words);
// Returns the text with the loopback address in each place where it names `address`.
[[nodiscard]] std::string with_loopback_for(const std::string& address, std::string text);
// Why ha.cf cannot hold this text; empty: it can.
[[nodiscard]] std::string_view why_unwritable(std::string_view text);

}  // namespace hb::keepalived
