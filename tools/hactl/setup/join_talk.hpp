// What `hactl init` and `hactl join` say to each other over a PrivateLine. It is JSON, one message
// each way in turn:
//   second  {"name", "interfaces": [...], "keeps_closed": true, "tries_links": true}
//   first   {"files": {"ha.cf": text, ...}, "open": [names], "trial": word}, or {"refused": why}
//   second  {"problems": [...]}: the errors of these files on its own host; none: it takes them
//   both    {"heard": [true, false, ...]}, after a LinkTrial with that word
//   first   {"start": true, "change": number}, or {"refused": why}
// Only `hactl node add` names a change, and only to a host that has said "follows_changes": true.
// Version 0.1.0 says none of "keeps_closed", "tries_links", "open" and "trial". With it there is no
// trial. Only to a host that has said "tries_unicast": true does the first one answer with
// "tries_unicast" and "drops_silent" (see Trial). Version 0.2.0 knows neither.
// It does not say "keeps_group_files": true either, and would refuse a `files` line in ha.cf.
// With its files, the first host sends "group_files" (own_files.hpp), which 0.3.0 does not know.
// Nor does 0.3.0 say "knows_web_pairs": true, and it would refuse `drain` and a `service` check.
// 0.4.0 does not say "knows_probes": true, and would refuse probe= and a check of a Unix socket.
//
// Pure. A message of another form is an error, and what is printed of one is plain text.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/host/load.hpp"
#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {

// No file of another name is given or taken.
inline constexpr std::array<std::string_view, 4> kGivenFiles = {"ha.cf", "haresources", "authkeys",
                                                                config::kWitnessKeyFile};
[[nodiscard]] bool holds_keys(std::string_view name);

struct GivenFile {
    std::string text;
    bool is_open = false;  // every user may read it
    bool operator==(const GivenFile&) const = default;
};
using Files = std::map<std::string, GivenFile>;  // by name

struct Joiner {
    HostFacts facts;
    bool keeps_closed = true;  // false: it lets every user read all files but the keys
    bool tries_links = true;
    bool follows_changes = true;
    bool tries_unicast = true;
    bool keeps_group_files = true;
    bool knows_web_pairs = true;
    bool knows_probes = true;
    bool knows_local_data = true;  // and the groups of a `drain` line
};
[[nodiscard]] std::string lacks_local_data(const Joiner& joiner);
[[nodiscard]] std::string joiner_message(const HostFacts& facts);
[[nodiscard]] Result<Joiner> parse_joiner(std::string_view message);
// Fails if that host would not understand the configuration.
[[nodiscard]] Result<void> check_release(const Joiner& joiner, const config::Settings& settings);

struct Trial {
    std::string word = {};  // empty: there is no trial
    bool tries_unicast = false;
    bool drops_silent = false;  // both hosts take the unicast links that fail out of ha.cf
};

// Fails for a file that is not in UTF-8, which JSON cannot carry.
[[nodiscard]] Result<std::string> files_message(const Files& files, const Trial& trial = {},
                                                const std::vector<std::uint64_t>& group_files = {});
[[nodiscard]] std::string refusal_message(const std::string& why);
// The error of a refusal is its reason.
[[nodiscard]] Result<Files> parse_files(std::string_view message);
// Of the same message.
[[nodiscard]] Trial parse_trial(std::string_view message);
[[nodiscard]] std::vector<std::uint64_t> parse_group_files(std::string_view message);

[[nodiscard]] std::string problems_message(const std::vector<std::string>& problems);
[[nodiscard]] Result<std::vector<std::string>> parse_problems(std::string_view message);

[[nodiscard]] std::string heard_message(const std::vector<bool>& links);
[[nodiscard]] Result<std::vector<bool>> parse_heard(std::string_view message);

[[nodiscard]] std::string start_message(std::uint64_t change = 0);
// Returns the number of the change by which the host joins a running cluster, or 0.
[[nodiscard]] Result<std::uint64_t> parse_start(std::string_view message);

}  // namespace hb::hactl
