// How a message is handed over: the program that does it, and what that reads. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemons/reporters/hb-message/message_core.hpp"

namespace hb::message {

struct Delivery {
    std::vector<std::string> argv;
    std::string input;
    std::string private_text = {};  // as in runtime::ChildSpec
    std::string pipe = {};          // instead of a program: `input` is written to it
    bool is_http = false;           // the last line that the program prints is the status code
};

// Nothing: `words` are none of kMessageWays.
[[nodiscard]] std::optional<Delivery> delivery(const std::vector<std::string>& words,
                                               const Message& message, std::int64_t unix_time);

// Empty: it has arrived. `output`: the lines that the program printed. `failure`: how it ended, or
// empty if it ended well.
[[nodiscard]] std::string why_not_delivered(const Delivery& how, std::vector<std::string> output,
                                            const std::string& failure);

}  // namespace hb::message
