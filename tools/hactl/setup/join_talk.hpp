// What `hactl init` and `hactl join` say to each other over a PrivateLine. It is JSON, one message
// each way in turn:
//   second  {"name", "interfaces": [...], "knows_local_data": true}
//   first   {"files": {"ha.cf": text, ...}, "open": [names], "trial": word}, or {"refused": why}
//   second  {"problems": [...]}: the errors of these files on its own host; none: it takes them
//   both    {"heard": [true, false, ...]}, after a LinkTrial with that word
//   first   {"start": true, "change": number}, or {"refused": why}
// Only `hactl node add` names a change. With its files, the first host also sends "drops_silent"
// (see Trial) and "group_files" (own_files.hpp).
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
    bool knows_local_data = true;  // and the groups of a `drain` line
};
[[nodiscard]] std::string lacks_local_data(const Joiner& joiner);
[[nodiscard]] std::string joiner_message(const HostFacts& facts);
[[nodiscard]] Result<Joiner> parse_joiner(std::string_view message);
// Fails if that host would not understand the configuration.
[[nodiscard]] Result<void> check_release(const Joiner& joiner, const config::Settings& settings);

struct Trial {
    std::string word = {};      // empty: the first host is too old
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
