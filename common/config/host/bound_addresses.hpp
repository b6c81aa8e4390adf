// Whether a web server on this host can start without a floating address. These functions read
// files, and change nothing.
#pragma once

#include <string>

#include "common/config/web_servers.hpp"

namespace hb::config {

// Returns a file below the server's directory that binds the address, or the empty text. nginx
// does not really bind it if it also listens on that port of all addresses.
[[nodiscard]] std::string file_that_binds(const KnownProgram& server, const std::string& directory,
                                          const IpAddress& address, const FilesLine& line = {});

// Whether the kernel lets every program bind such an address.
[[nodiscard]] bool allows_absent_address(const IpAddress& address);

// With the remedy. `file` may be empty.
[[nodiscard]] std::string why_it_cannot_start(const KnownProgram& server, const std::string& file,
                                              const IpAddress& address);

}  // namespace hb::config
