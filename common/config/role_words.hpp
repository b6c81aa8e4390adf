// The words of a `notify` line of hb-role. hb-role and `hactl check` read them with this code.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.hpp"

namespace hb::config {

// Each role as hb-notify names it, with keepalived's name for it.
inline constexpr std::array<std::pair<std::string_view, std::string_view>, 4> kRoleStates = {
    {{"owner", "MASTER"}, {"standby", "BACKUP"}, {"unfit", "FAULT"}, {"stopped", "STOP"}}};
inline constexpr std::string_view kAnyRoleState = "any";

struct RoleScript {
    std::string group;  // its name or its label
    std::string state;
    std::string node;  // empty: on all nodes
    std::vector<std::string> argv;
};

// `words`: @GROUP:STATE[@NODE] PROGRAM [ARGUMENT...], as often as wanted.
[[nodiscard]] Result<std::vector<RoleScript>> read_role_words(std::span<const std::string> words);

}  // namespace hb::config
