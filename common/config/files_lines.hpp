// The `files` lines of ha.cf: which paths they cover, and where a node keeps what it knows about
// them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

// New and replaced files wait in a directory with this prefix, on their own file system.
inline constexpr std::string_view kStagingPrefix = ".ha-suite-";

struct DataSpec;

// Returns the program of a built-in driver. Whoever runs it passes nearby_driver(), which also
// looks into the build directory.
using FindDriver = std::string (*)(const std::string& driver);
[[nodiscard]] std::string installed_driver(const std::string& driver);

// A line for the files of a database has the options that its driver implies.
[[nodiscard]] std::vector<FilesLine> files_of(const Settings& settings, const Group& group,
                                              FindDriver find_driver = installed_driver);
[[nodiscard]] bool has_files_of(const FilesLine& line, const DataSpec& spec);
// Only in such a file is a line with the suite's mark a driver's own (common/model/own_lines.hpp).
// The line must come from files_of().
[[nodiscard]] bool is_driver_file(const FilesLine& line, const std::string& path);
// As it follows `files` in ha.cf.
[[nodiscard]] std::string line_of(const FilesLine& line);

// True for the directory itself, too.
[[nodiscard]] bool is_below(std::string_view path, std::string_view directory);
// Looks at the path itself, and not at the directories above it.
[[nodiscard]] bool is_excepted(const FilesLine& line, const std::string& path);
// For a file whose directory is not known.
[[nodiscard]] bool is_excepted_name(const FilesLine& line, const std::string& name);
// Adds exceptions for backups and the like.
[[nodiscard]] FilesLine without_leftovers(FilesLine line);
// A web server only looks names up in such a file, so a test does not obey it.
[[nodiscard]] bool is_password_list(std::string_view path);

// Needs the groups. Refuses paths that overlap, or that lie on a group's own file system.
void check_files_lines(const Settings& settings, Diagnostics& diagnostics);

// Names a group in letters and on disk. The name of a group may contain a secret.
[[nodiscard]] std::uint64_t files_key(const GroupName& group);
// Below the state directory it has the record and the journal, and below the run directory the
// last listing and the comparisons.
[[nodiscard]] std::string files_directory(const std::string& parent, std::uint64_t key);
[[nodiscard]] std::string files_record_path(const std::string& state_dir, std::uint64_t key);
[[nodiscard]] std::string comparison_path(const std::string& run_dir, std::uint64_t key,
                                          NodeId peer);

}  // namespace hb::config
