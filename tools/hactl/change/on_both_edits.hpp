// The edits by which `hactl init` adds or completes a group of an existing cluster. Lines that
// need no edit stay as they are. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {

// The web servers whose names occur in the checks of the groups of addresses. This is a guess.
[[nodiscard]] std::vector<std::string> web_servers_in_checks(const config::Settings& settings);

// The groups that `wanted.on_both` are to serve: the one that `wanted.label` names, or else those
// that run or check one of the units, or else the only group with an address.
[[nodiscard]] Result<std::vector<config::Group>> groups_to_complete(
    const Wanted& wanted, const config::Settings& settings);

struct CompletedFiles {
    std::string ha_cf;
    std::string haresources;
    std::string said = {};  // to the admin, in whole lines
    bool operator==(const CompletedFiles&) const = default;
};
// Takes the units out of these groups, and adds the checks and the lines about draining that ha.cf
// lacks. `settings` are those of `files`.
[[nodiscard]] CompletedFiles completed(CompletedFiles files, const config::Settings& settings,
                                       const std::vector<config::Group>& groups, Wanted wanted);

// Adds the group, with the lines that the first group of a new pair gets.
[[nodiscard]] CompletedFiles with_new_group(CompletedFiles files, const config::Settings& settings,
                                            const Wanted& wanted, const std::string& preferred);

}  // namespace hb::hactl
