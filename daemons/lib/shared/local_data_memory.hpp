// The state file `local-data`: the places that the status reports, and the times from which a write
// counts. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "daemons/lib/shared/written_files.hpp"

namespace hb {

// A service and a group are known by a digest, because their words may contain a secret.
struct RememberedPlace {
    std::uint64_t service = 0;
    std::uint64_t group = 0;
    std::string service_name;  // for people
    std::string group_name;    // likewise
    WrittenPlace place;
    bool operator==(const RememberedPlace&) const = default;
};

struct LocalDataMemory {
    static constexpr std::size_t kMostPlaces = 64;

    std::vector<RememberedPlace> places;
    // Where each service worked at the last look. It may have written since, or as it stopped.
    std::map<std::uint64_t, ServiceAtWork> running;
    std::map<std::uint64_t, FileTime> cleaned;  // when an admin last cleaned up each group

    void clean_up(std::uint64_t group, FileTime now);
    [[nodiscard]] std::string text() const;
    [[nodiscard]] static Result<LocalDataMemory> parse(std::string_view text);
    bool operator==(const LocalDataMemory&) const = default;
};

}  // namespace hb
