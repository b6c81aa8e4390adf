#include "daemons/hb-health/http_answer.hpp"

#include <fmt/format.h>

#include <charconv>

namespace hb::health {

namespace {

constexpr int kHttpGood = 200, kHttpBad = 400;  // from the one to before the other

}  // namespace

std::string judge_http(const std::string& answer, const std::string& word) {
    int status = 0;
    if (!answer.starts_with("HTTP/") || answer.size() < 12) return "no answer of HTTP";
    std::from_chars(answer.data() + 9, answer.data() + 12, status);
    if (status < kHttpGood || status >= kHttpBad) return fmt::format("HTTP status {}", status);
    if (!word.empty() && !answer.contains(word))
        return fmt::format("the answer does not have '{}'", word);
    return {};
}

}  // namespace hb::health
