// What can be told of containers and compose stacks from files alone. No engine is asked.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/agents/containers.hpp"
#include "common/config/built_in.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

[[nodiscard]] bool is_container_agent(const FoundAgent& agent);

// Whether the stack's files, or the engine, exist only where the group runs.
[[nodiscard]] bool needs_its_group(const Group& group, const Resource& resource);

// Whether a resource that starts before this one may create the path. With the empty path, the
// question is about a network or a volume of the engine.
[[nodiscard]] bool may_come_with_group(const Group& group, const Resource& resource,
                                       const std::string& path);

// What the parameters of a stack name. All paths are absolute.
struct StackPlace {
    std::string directory;           // compose runs in it
    std::string home;                // compose takes it for the project's directory
    std::vector<std::string> files;  // empty: compose finds them
    std::vector<std::string> env_files;
    std::string first_file;  // from which compose begins; empty if it does not exist
};
[[nodiscard]] StackPlace place_of_stack(const Parameters& given);
// The stack's directory, the files that it names, and those there that compose reads unasked.
// Other agents have none.
[[nodiscard]] std::vector<std::string> files_of_stack(const FoundAgent& agent);

// Returns nothing unless the unit starts a stack. Otherwise it returns the word of haresources that
// does the same, or the empty text if the unit has anything that such a word might not express.
[[nodiscard]] std::optional<std::string> stack_of_unit(std::string_view unit_text,
                                                       std::string_view unit_name);
// Returns the empty text unless the agent is a unit that starts a stack.
[[nodiscard]] std::string wrapping_unit_warning(const FoundAgent& agent,
                                                const AgentDirectories& directories);

}  // namespace hb::config
