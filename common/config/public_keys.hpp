// Keys of authkeys that might be guessed. Heartbeats may use them, as they did under Heartbeat.
// Files never travel while one is listed: a stranger could read them, and send an ha.cf that runs
// commands as root. No new database gets its password from one.
#pragma once

#include <string>
#include <string_view>

#include "common/config/settings.hpp"

namespace hb::config {

// Why the key might be guessed, as the end of a sentence about it; empty if it cannot. The answer
// never quotes the key.
[[nodiscard]] std::string_view why_public(const AuthKey& key);

// Why no files can travel under these keys; empty if they can.
[[nodiscard]] std::string why_no_files_travel(const AuthKeys& keys);

// Whether a key keeps files from travelling although the admin has written neither `crc` nor
// `accept_files off`.
[[nodiscard]] bool loses_copying(const Settings& settings, const AuthKeys& keys);

inline constexpr const char* kHowToGetAKey =
    "create a key with 'hactl keygen' and copy it to all nodes by ssh, as authkeys(5) describes";

}  // namespace hb::config
