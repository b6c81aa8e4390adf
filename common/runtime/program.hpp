// Finds a program, runs it and waits for its end: for commands and for hb-agent. A daemon must not
// wait, and uses ChildProcess.
#pragma once

#include <string>
#include <vector>

namespace hb::runtime {

inline constexpr int kNotStarted = 127;
inline constexpr int kEndedBySignal = 128;

// In the absolute directories of PATH, then in those of the system. Empty: there is none.
[[nodiscard]] std::string find_in_path(const std::string& name);

// Returns its exit code. It prints where this process does, or into `output`; then in English.
int run_program(std::vector<std::string> words, std::string* output = nullptr);

}  // namespace hb::runtime
