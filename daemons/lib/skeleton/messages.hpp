// Messages between daemons <-> the bytes that travel in their channels.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/ipc/message.hpp"
#include "common/model/program.hpp"

namespace hb::skeleton {

[[nodiscard]] std::string encode(const ipc::Message& message);
// An error: malformed, out of bounds, or `from` has nothing to say to `to`.
[[nodiscard]] Result<ipc::Message> decode(ipc::Program from, ipc::Program to,
                                          std::string_view bytes);

}  // namespace hb::skeleton
