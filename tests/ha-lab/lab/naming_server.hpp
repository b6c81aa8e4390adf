// A server that tells which node has a connection.
#pragma once

#include <cstdint>
#include <memory>

#include "tests/ha-lab/lab/node.hpp"

namespace hb::lab {

inline constexpr std::uint16_t kNamingPort = 7002;

// It answers each byte with the digit of its node, and a '*' with a hundred thousand of them, in
// both families. Returns when the server listens.
std::shared_ptr<Process> start_naming_server(Node& node);

}  // namespace hb::lab
