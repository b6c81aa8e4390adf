// What a host remembers of maintenance while the suite does not run on it (M5): one small file in
// the run directory, so that it goes where the resources go, at the next boot.
//
// JSON, nodes by name. A file that cannot be read or understood is an error to be told, and nothing
// is remembered. Nodes that ha.cf does not name any more are left out.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/model/cluster_state.hpp"

namespace hb::resource {

// What this host remembers of a group while the suite does not run on it, until it boots (M5).
struct Remembered {
    Maintenance maintenance;
    std::map<NodeId, Keeper> keepers;
    bool pinned = false;  // it ran here, under a pinned row
    std::uint64_t pinned_generation = 0;
    bool others_knew = false;  // enough of them, that it is kept here (M3)
    bool operator==(const Remembered&) const = default;
};
using Memory = std::map<GroupName, Remembered>;

// With nothing to remember the text is empty, and there is no file.
[[nodiscard]] std::string memory_text(const Memory& memory, const std::vector<std::string>& nodes);
[[nodiscard]] Result<Memory> parse_memory(std::string_view text,
                                          const std::vector<std::string>& nodes);

}  // namespace hb::resource
