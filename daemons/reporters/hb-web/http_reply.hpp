// What a client gets for what it sent. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace hb::web {

inline constexpr std::size_t kMostHeadBytes = 8192;  // of a request, with its empty line

struct Answer {
    int code = 200;
    std::string type = "text/plain; charset=utf-8";
    std::string text;
};
// `path`: decoded, without the question.
using OnRequest = std::function<Answer(const std::string& path)>;

// Whether that much has come that there is a reply: the empty line, or too long a head.
[[nodiscard]] bool can_reply(std::string_view request);
[[nodiscard]] bool is_too_long(std::string_view request);

[[nodiscard]] std::string reply(std::string_view request, const OnRequest& on_request);

}  // namespace hb::web
