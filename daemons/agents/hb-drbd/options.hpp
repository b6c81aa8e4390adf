// The options of a DRBD resource, as `drbdadm dump` and `drbdsetup show` print them, and those
// among them that weaken the suite's promises. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace hb::drbd {

using Options = std::map<std::string, std::string>;

// The options of the resource take the place of those of the section `common`. A flag is "yes".
[[nodiscard]] Options parse_options(std::string_view text);

// Each sentence names an option with which acknowledged writes can be lost, and the line to write.
[[nodiscard]] std::vector<std::string> weaknesses(const Options& options, bool is_drbd_9);
// The same for the options that only drbd.conf has, and the kernel does not know.
[[nodiscard]] std::vector<std::string> weaknesses_of_file(const Options& options);

// Returns the name under which this command runs the suite's handler, or null. drbdadm takes
// Heartbeat's name for dopd, and then demands rights that nothing needs, so it has a second one.
[[nodiscard]] const char* handler_named_in(std::string_view command);

}  // namespace hb::drbd
