// A small file of a daemon's memory, in the run directory: read and replaced as a whole.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/runtime/file_access.hpp"

namespace hb::runtime {

// None: there is no such file. More than a few megabytes is an error.
[[nodiscard]] Result<std::optional<std::string>> read_state_file(const std::string& path);

// Whoever reads it, reads the text before or this one. An empty one removes the file.
[[nodiscard]] Result<void> replace_state_file(const std::string& path, std::string_view text);

// The same for what has to outlive a loss of power: returns when it is on disk.
[[nodiscard]] Result<void> replace_durably(const std::string& path, std::string_view text,
                                           mode_t mode = 0600);
// Sets room aside in the directory `reserve` beside the file. replace_durably() uses it when the
// disk is full. Returns false, with errno, if there is no room.
inline constexpr const char* kReserveDirectory = "reserve";
bool reserve_room(const std::string& path);
// With that owner from the moment in which it has its name.
[[nodiscard]] Result<void> replace_durably(const std::string& path, std::string_view text,
                                           const FileAccess& access);

// Durably replaces a file that admins also edit. The file keeps its group and its permissions, as
// far as `mode` allows them (file_access.hpp). A symbolic link stays a link.
[[nodiscard]] Result<void> rewrite_file(const std::string& path, std::string_view text,
                                        mode_t mode);

// The same, and what it said before stays beside it, under its name and `suffix`, and no more
// readable. A file that says this already is only closed to those whom `mode` does not let read.
[[nodiscard]] Result<void> replace_keeping(const std::string& path, std::string_view text,
                                           std::string_view suffix, mode_t mode);

}  // namespace hb::runtime
