// Whether the answer of a DNS server shows that it knows the name. c-ares has matched the answer to
// the question. Pure; any bytes may come.
#pragma once

#include <span>
#include <string>

namespace hb::health {

// Returns why the check fails, without any byte of the answer; empty: it passes.
[[nodiscard]] std::string dns_problem(std::span<const unsigned char> answer);

}  // namespace hb::health
