// Finds a program, runs it and waits for its end: for commands, drivers and hb-agent. A daemon must
// not wait, and uses ChildProcess.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hb::runtime {

inline constexpr int kNotStarted = 127;
inline constexpr int kEndedBySignal = 128;

// In the absolute directories of PATH, then in those of the system. Empty: there is none.
[[nodiscard]] std::string find_in_path(const std::string& name);

struct Invocation {
    enum class Bond : std::uint8_t {
        kShares,  // it inherits the standard input, as from a shell; the others inherit nothing
        kDiesWithCaller,
        kLivesOn,  // in a session of its own
    };
    std::vector<std::string> words;
    Bond bond = Bond::kShares;
    std::optional<std::vector<std::string>> environment = {};  // none: that of this process
    std::string directory = ".";
    int output = -1;                     // -1: that of this process
    int errors = -1;                     // -1: where the output goes
    std::function<bool()> prepare = {};  // runs in the new process; false keeps it from starting
};

// Returns -1, with errno, if there is no process.
[[nodiscard]] pid_t start_program(Invocation invocation);

// Returns false when it has had enough. A carriage return ends a line too, as in a progress report.
using TakeLine = std::function<bool(std::string_view)>;
// Returns true at the end of the input.
bool read_lines(int input, const TakeLine& take_line);
// Returns the exit code. If `take_line` has had enough, the program is killed and the result is 0.
[[nodiscard]] int follow_program(Invocation invocation, const TakeLine& take_line);

// Returns its exit code. It prints where this process does, or into `output`; then in English.
int run_program(std::vector<std::string> words, std::string* output = nullptr);

}  // namespace hb::runtime
