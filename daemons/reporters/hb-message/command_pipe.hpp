// The command file of Nagios and Icinga is a pipe that they make and read. A plain file in its
// place would keep them from making it, so none is ever created.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"

namespace hb::message {

// Never waits. Succeeds only if the pipe has a reader and took the whole command.
[[nodiscard]] Result<void> write_to_pipe(const std::string& path, std::string_view command);

}  // namespace hb::message
