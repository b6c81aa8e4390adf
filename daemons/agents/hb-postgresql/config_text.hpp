// The text of postgresql.conf, postgresql.auto.conf, pg_hba.conf and the driver's own settings.
//
// These functions are pure. An edit keeps every line of the admin, and changes nothing the second
// time. Lines that are not understood are left to PostgreSQL.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace hb::postgresql {

// This role compares, rewinds and copies. The role of each promotion is a member of it.
inline constexpr std::string_view kPeerRole = "ha_suite";
// No NAME has a hyphen, so no replica confirms under this one.
inline constexpr std::string_view kNobody = "no-replica";
// A configuration file of this name has the settings of one host, and is not compared or copied.
inline constexpr std::string_view kHostFile = "host.conf";
// without_overrides() puts this before a line.
inline constexpr std::string_view kDisabledLine = "# disabled by ha-suite: ";

using Setting = std::pair<std::string, std::string>;  // the name is in lower case
using Settings = std::map<std::string, std::string, std::less<>>;
using PeerAddresses = std::optional<std::vector<std::string>>;

// Directives such as `include` are returned like settings.
[[nodiscard]] std::vector<Setting> parse_settings(std::string_view text);
[[nodiscard]] std::string value_of(const Settings& settings, std::string_view name,
                                   std::string_view otherwise = "");
[[nodiscard]] std::string settings_text(const Settings& settings);
// This form is right for a value in a connection string, too.
[[nodiscard]] std::string single_quoted(std::string_view value);

[[nodiscard]] bool is_on(std::string_view value);
[[nodiscard]] bool is_only_loopback(std::string_view addresses);
// The lines of pg_hba.conf, with continued lines joined and without comments, as lists of words.
[[nodiscard]] std::vector<std::vector<std::string>> access_rules(std::string_view text);
// The address from which that rule lets other hosts in without a password; empty if it does not.
[[nodiscard]] std::string trusted_strangers(const std::vector<std::string>& rule);
// Such a setting may differ between the nodes without harm.
[[nodiscard]] bool is_of_one_host(std::string_view name);
// The value would let a commit be acknowledged before it is on both disks.
[[nodiscard]] bool weakens_commits(std::string_view name, std::string_view value);

// The part that a server plays. By default it acknowledges nothing and talks to no peer.
struct Part {
    std::string waits_for{kNobody};    // empty: for no replica
    std::string stream_role;           // of a primary: the role with which replicas may stream
    std::string upstream;              // of a replica: primary_conninfo
    std::string restore_command = {};  // of a copy that is rejoining
};

[[nodiscard]] std::string standby_names(std::string_view waits_for);

// The settings that the driver puts over those of the admin.
[[nodiscard]] Settings own_settings(const Settings& admin, const Part& part,
                                    const std::string& port, const std::string& socket_directory);

// postgresql.conf with the driver's file included as its last line.
[[nodiscard]] std::string with_include(std::string_view text, std::string_view file);
// postgresql.auto.conf is read last, so lines that contradict `own` become comments. `own` was made
// for `admin`, so a value that has been set since then stays until the next call.
[[nodiscard]] std::string without_overrides(std::string_view text, const Settings& own,
                                            const Settings& admin);
// pg_hba.conf with the driver's lines first. `peers` are the addresses from which the suite's roles
// may log in to a primary; if the suite has not said them, any address may.
[[nodiscard]] std::string with_access_lines(std::string_view text, std::string_view user,
                                            std::string_view stream_role,
                                            const PeerAddresses& peers);
[[nodiscard]] std::string with_start_mode(std::string_view start_conf, std::string_view from,
                                          std::string_view to);

}  // namespace hb::postgresql
