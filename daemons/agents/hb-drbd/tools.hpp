// Runs drbdadm and drbdsetup.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "daemons/agents/hb-drbd/events.hpp"

namespace hb::drbd {

// Hands each line of the tool to `take_line`, and ends the tool when that returns false.
[[nodiscard]] Result<void> follow_tool(const Words& command,
                                       const std::function<bool(std::string_view)>& take_line);
// Returns the output. The error has the tool's own complaint.
[[nodiscard]] Result<std::string> run_tool(const Words& command);
// Runs `drbdadm WORDS RESOURCE`.
[[nodiscard]] Result<void> drbdadm(Words words, const std::string& resource);
// The same without drbd.conf wherever the kernel knows enough (orders.hpp).
[[nodiscard]] Result<void> tell_kernel(const Words& words, const std::string& resource);
[[nodiscard]] Result<std::string> ask_kernel(const Words& words, const std::string& resource);

[[nodiscard]] bool is_drbd_9();
// Returns the output of `events2 --now`, which is empty while the module is not loaded.
[[nodiscard]] Result<std::string> present_events();
[[nodiscard]] Result<State> present_state(const Words& resources);
// Returns the resources of drbd.conf that an instance of haresources stands for.
[[nodiscard]] Result<Words> resources_of(const std::string& instance);
// The same, but while drbd.conf has an error, it returns those that are up.
[[nodiscard]] Result<Words> resources_to_give_up(const std::string& instance);

}  // namespace hb::drbd
