// What can be told of containers and compose stacks from files alone. No engine is asked.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/config/find_agent.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

inline constexpr std::string_view kComposeType = "Compose";
inline constexpr std::string_view kContainerType = "Container";

[[nodiscard]] bool is_container_agent(const FoundAgent& agent);

// Whether the stack's files, or the engine, exist only where the group runs.
[[nodiscard]] bool needs_its_group(const Group& group, const Resource& resource);

struct ComposeService {
    std::string name;
    std::string image = {};  // empty if compose builds it and chooses its name
    bool has_profile = false;
    bool operator==(const ComposeService&) const = default;
};
// Reads YAML in block style, as `compose config` prints it.
[[nodiscard]] std::vector<ComposeService> services_in(std::string_view yaml);

// Returns a restart policy with which the engine starts containers at boot, or the empty text.
[[nodiscard]] std::string boot_policy_in(std::string_view yaml);

// Returns the word of haresources for the stack that this unit starts, or the empty text.
[[nodiscard]] std::string stack_of_unit(std::string_view unit_text, std::string_view unit_name);
// Returns the empty text unless the agent is a unit that starts a stack.
[[nodiscard]] std::string wrapping_unit_warning(const FoundAgent& agent,
                                                const AgentDirectories& directories);

}  // namespace hb::config
