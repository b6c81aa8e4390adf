// The files that an admin has made below the paths of `files` lines, and what `hactl join` does
// about them. These functions read this host's files, and change nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "tools/hactl/setup/set_up.hpp"

namespace hb::hactl {

// By these fingerprints a joining host knows which of its files and sites this host has too.
[[nodiscard]] std::vector<std::uint64_t> fingerprints_of_group_files(
    const config::Settings& settings);

// Lists the files that only this host has, and asks the admin. Returns the paths that must stay,
// or why this host does not join.
[[nodiscard]] Result<std::vector<std::string>> files_to_keep(
    const config::Settings& settings, const std::vector<std::uint64_t>& of_cluster,
    const Options& options);

}  // namespace hb::hactl
