// How a command of hactl ends early. Only the frame prints why, and returns the exit code.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>

#include "daemons/lib/control/client.hpp"

namespace hb::hactl {

using control::ExitCode;

struct Stop : std::runtime_error {
    Stop(ExitCode exit_code, const std::string& why, std::optional<ReloadOutcome> refused = {})
        : std::runtime_error(why), code(exit_code), outcome(std::move(refused)) {}

    ExitCode code;
    std::optional<ReloadOutcome> outcome;  // if it is files that were refused
};

[[noreturn]] inline void fail(ExitCode code, const std::string& why) {
    throw Stop(code, why);
}

[[noreturn]] inline void refuse(const std::string& why, ExitCode code = ExitCode::kRefused) {
    fail(code, "refused: " + why);
}

// For the functions that return a reason, or else the empty text.
inline void refuse_if(const std::string& why) {
    if (!why.empty()) refuse(why);
}

// Returns the value, or ends the command. `code` is for an error that has none of its own.
template <typename T, typename Why>
T must(std::expected<T, Why> result, [[maybe_unused]] ExitCode code = ExitCode::kRefused) {
    if (!result) {
        if constexpr (std::is_same_v<Why, control::Trouble>)
            fail(result.error().code, result.error().text);
        else if constexpr (std::is_same_v<Why, std::string>)
            refuse(result.error(), code);
        else
            fail(code, result.error().text);
    }
    if constexpr (!std::is_void_v<T>) return std::move(*result);
}

// Returns why the steps have stopped, for a command that goes on without them.
[[nodiscard]] std::optional<Stop> stop_of(const auto& steps) {
    try {
        steps();
    } catch (const Stop& stop) {
        return stop;
    }
    return std::nullopt;
}

}  // namespace hb::hactl
