// Whether the answer of a web server lets a check pass. Pure.
#pragma once

#include <string>

namespace hb::health {

// What is wrong with the answer; empty: nothing. It has to contain `word`, unless that is empty.
[[nodiscard]] std::string judge_http(const std::string& answer, const std::string& word);

}  // namespace hb::health
