// How a message is handed over: the program that does it, and what that reads. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemons/hb-message/message_core.hpp"

namespace hb::message {

struct Delivery {
    std::vector<std::string> argv;
    std::string input;
    std::string private_text = {};  // as in runtime::ChildSpec
};

// Nothing: `words` are none of kMessageWays.
[[nodiscard]] std::optional<Delivery> delivery(const std::vector<std::string>& words,
                                               const Message& message, std::int64_t unix_time);

}  // namespace hb::message
