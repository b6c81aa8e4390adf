// Whether a group is on this host, as far as its addresses and file systems show. Pure.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/group_signs.hpp"
#include "common/net/local_interfaces.hpp"

namespace hb::hactl {

// Fails if there is no such group, or if it has neither an address nor a file system.
[[nodiscard]] Result<bool> is_group_here(const std::vector<config::GroupSigns>& groups,
                                         const std::string& name,
                                         const std::vector<LocalInterface>& interfaces,
                                         const std::function<bool(const std::string&)>& is_mounted);

}  // namespace hb::hactl
