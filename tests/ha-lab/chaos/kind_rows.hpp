// What the files with the rows of the table of kinds share.
#pragma once

#include <vector>

#include "tests/ha-lab/chaos/kinds.hpp"

namespace hb::chaos {

inline bool has_database(const Profile& profile) {
    return profile.has_database;
}

inline bool keeps_nodes(const Profile& profile) {
    return !profile.changes_nodes;
}

inline bool keeps_nodes_with_database(const Profile& profile) {
    return keeps_nodes(profile) && has_database(profile);
}

inline const std::vector<Remedy> kCleanUp = {{"no-takeover", kCleanup}, {"group-failed", kCleanup}};

// What is done to the database itself, and not to its host.
[[nodiscard]] std::vector<Kind> database_kinds();
[[nodiscard]] std::vector<Kind> fencing_kinds();

}  // namespace hb::chaos
