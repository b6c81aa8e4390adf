// Files, as the database's user. A change is atomic, and on disk when the function returns, unless
// the caller says otherwise. Errors are thrown as a Failure that names the file.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/unique_fd.hpp"

namespace hb::postgresql {

using Path = std::filesystem::path;

// Returns nothing if the file is missing.
[[nodiscard]] std::optional<std::string> read_text(const Path& file, std::uint64_t from = 0,
                                                   std::size_t most = std::size_t{32} << 20U);

enum class Lasting { kOnDisk, kUntilReboot };

// Returns false, and needs no room, if the file has this text already. Keeps its mode.
bool write_text(const Path& file, std::string_view text, Lasting lasting = Lasting::kOnDisk);
// The same for a text of up to 4 KiB that a full disk must not keep from changing. A file beside it
// holds a block for that.
bool write_with_reserve(const Path& file, std::string_view text,
                        Lasting lasting = Lasting::kOnDisk);
// This is for a file that the admin or the server writes too: if they do so meanwhile, the edit is
// made again on their text. A missing file counts as empty. Returns false if nothing had to change.
bool edit_text(const Path& file, const std::function<std::string(std::string_view)>& edit);
void copy_into(const Path& directory, const Path& file);
enum class Twin { kMayLink, kCopy };
// Makes `twin` equal to the file or symbolic link, in one step.
void duplicate(const Path& file, const Path& twin, Twin how);
void remove_file(const Path& file);
void make_directory(const Path& directory);
void sync_directory(const Path& directory);

[[nodiscard]] bool is_present(const Path& path);  // a dangling link is present, too
[[nodiscard]] bool is_open_for_writing(const Path& file);
// The names are sorted. A missing directory has none.
[[nodiscard]] std::vector<std::string> names_in(const Path& directory);
[[nodiscard]] std::uint64_t free_bytes(const Path& path);
[[nodiscard]] std::uint64_t size_of(const Path& file);  // 0 if it is missing
[[nodiscard]] std::uint64_t bytes_below(const Path& directory);
// A missing file is very old.
[[nodiscard]] std::chrono::seconds age_of(const Path& file);
// A word that a rename keeps and a restore changes. It is empty if the path is missing.
[[nodiscard]] std::string identity_of(const Path& path);
// rename() works between the two.
[[nodiscard]] bool on_one_mount(const Path& one, const Path& other);

// Waits until no other process has this lock. It makes the file if that is missing.
class Lock {
  public:
    explicit Lock(const Path& path);

  private:
    runtime::UniqueFd file_;
};

}  // namespace hb::postgresql
