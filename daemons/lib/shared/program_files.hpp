// Finds the files of the suite's own programs.
#pragma once

#include <string>

namespace hb::master {

// Where a daemon's program is: installed (`dir`/hb-comm), or in a build tree
// (`dir`/hb-comm/hb-comm).
[[nodiscard]] std::string find_program(const std::string& dir, const std::string& name);

// The file to start that program from: the one that was there at the first call, also when an
// upgrade has put another in its place. So both ends of a channel stay one build.
[[nodiscard]] const char* program_file(const std::string& path);

}  // namespace hb::master
