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
    bool is_bound = false;  // it is a bind mount of a container
    bool operator==(const WrittenPlace&) const = default;
};

// Which files count as data.
struct Writes {
    std::optional<FileTime> since;            // none: the service does not run
    std::optional<FileTime> in_stores_since;  // where that is earlier
    bool with_older_state = false;            // unless a package has brought it
};

// Logs, caches, empty files and what a deployment has brought do not count.
[[nodiscard]] std::vector<WrittenPlace> written_places(const ServiceAtWork& work,
                                                       const SearchScope& scope,
                                                       const Writes& writes);

// Joins places to their common parent, unless many services share that directory.
[[nodiscard]] std::vector<WrittenPlace> by_common_parents(std::vector<WrittenPlace> places);

}  // namespace hb
