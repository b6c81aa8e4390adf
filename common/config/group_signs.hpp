// What shows that a group is on a host: its addresses and its mount points. `hactl here` needs no
// more of haresources, so hb-master puts this into the file `here`, which every user may read.
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace hb::config {

struct GroupSigns {
    std::string label;                     // may be empty
    std::string name;                      // without the values of secret parameters
    std::string first_address;             // if the group begins with one
    std::vector<std::string> addresses;    // that count only on another interface than lo
    std::vector<std::string> on_loopback;  // that count on any interface
    std::vector<std::string> mount_points;
    bool operator==(const GroupSigns&) const = default;
};

// Lines with errors are left to `hactl check`.
[[nodiscard]] std::vector<GroupSigns> signs_of_groups(std::string_view haresources);

[[nodiscard]] std::string signs_text(const std::vector<GroupSigns>& groups);
[[nodiscard]] Result<std::vector<GroupSigns>> parse_signs(std::string_view text);

}  // namespace hb::config
