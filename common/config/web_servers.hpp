// The files of the known web servers, the floating addresses without which they have to start, and
// how they let their clients go in a drain. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/config/known_programs.hpp"
#include "common/config/services.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

// By the name of its unit or init script; null for any other word.
[[nodiscard]] const KnownProgram* web_server_named(std::string_view word);

[[nodiscard]] bool suits_a_drain(std::string_view unit);
// The services of the group that forbid a drain if clients can reach them.
[[nodiscard]] std::vector<Service> services_against_drain(const Settings& settings,
                                                          const Group& group);
[[nodiscard]] bool is_named_by(const std::string& word, const Group& group);
[[nodiscard]] bool can_let_clients_go(std::string_view unit);
// The units of the group that run on all hosts, and can let their clients go.
[[nodiscard]] std::vector<std::string> units_to_reload(const Settings& settings,
                                                       const Group& group);
// The lines of any group, because several groups may share the server.
[[nodiscard]] std::vector<FilesLine> files_of_server(const std::vector<FilesLine>& lines,
                                                     const KnownProgram& server);
// The shortest one in the text, or Duration::max(). A time that cannot be read counts as zero.
[[nodiscard]] Duration stop_timeout_in(std::string_view text, const GentleReload& reload);

// A word of HAProxy's configuration with which a reload does harm; empty if the text has none.
[[nodiscard]] std::string word_against_reload(std::string_view text);
// Takes HAProxy's answer to "show servers state". Returns what a reload would lose, or why that is
// not known; the empty text means nothing.
[[nodiscard]] std::string state_against_reload(std::string_view answer);

// Whether a `listen` or `bind` directive names that address, and needs the host to have it.
[[nodiscard]] bool binds_address(std::string_view text, const IpAddress& address);

// Those that the group gets only after it has started a web server.
[[nodiscard]] std::vector<std::string> addresses_after_web_server(const Group& group);

}  // namespace hb::config
