// Searches the places where a service works for files that it has written. It changes nothing.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemons/lib/shared/work_places.hpp"

namespace hb {

struct WrittenPlace {
    std::string path;
    std::string volume = {};
    bool is_bound = false;     // it is a bind mount of a container
    std::string example = {};  // one of its files, for people
    bool operator==(const WrittenPlace&) const = default;
};

// Files count if they have changed `since` that time. With `with_older_state`, so do the other
// files in the service's state, unless a package has brought them. Logs, caches, empty files and
// what a deployment has brought never count.
[[nodiscard]] std::vector<WrittenPlace> written_places(const ServiceAtWork& work,
                                                       const SearchScope& scope,
                                                       std::optional<FileTime> since,
                                                       bool with_older_state = false);

// Joins places to their common parent, unless many services share that directory.
[[nodiscard]] std::vector<WrittenPlace> by_common_parents(std::vector<WrittenPlace> places);

}  // namespace hb
