// How a child of hb-master reaches the files of a group: as the user of their line, and through no
// link (rule S2).
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/files_lines.hpp"
#include "common/model/file_tree.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::master {

// Until it is destroyed, the process acts as the last user whom it was given. The real and saved
// IDs stay root's, so that user can neither signal nor trace the process.
class ActingUser {
  public:
    ActingUser() = default;
    ~ActingUser();
    ActingUser(const ActingUser&) = delete;
    ActingUser& operator=(const ActingUser&) = delete;

    [[nodiscard]] Result<void> become(const std::string& user);  // empty: root
    // Null for root.
    [[nodiscard]] const runtime::Identity* identity() const { return who_ ? &*who_ : nullptr; }

  private:
    void back_to_root();

    std::string user_;
    std::optional<runtime::Identity> who_;
};

[[nodiscard]] Result<runtime::Identity> identity_of_user(const std::string& user);

// The directory that has `path`, which is `root` or below it. After a failure errno is set.
[[nodiscard]] Result<runtime::UniqueFd> open_parent(const std::string& root,
                                                    const std::string& path);
[[nodiscard]] std::string last_name_of(const std::string& path);

// Fails if there is more than `most`.
[[nodiscard]] Result<std::string> read_rest(int fd, std::size_t most);
[[nodiscard]] bool write_whole(int fd, std::string_view text);
// For the suite's own files. None: there is no such file.
[[nodiscard]] Result<std::optional<std::string>> read_own_file(const std::string& path);
// Only root can enter those that it makes.
[[nodiscard]] Result<void> make_own_directories(const std::string& path);

// The content of a file, or the target of a link. After a failure errno is set.
[[nodiscard]] Result<std::string> read_entry(int directory, const std::string& path,
                                             TreeEntry::Kind kind);
// The same without the lines that a driver has added to its files, which are neither compared nor
// copied.
[[nodiscard]] Result<std::string> read_shared_part(int directory, const std::string& path,
                                                   TreeEntry::Kind kind,
                                                   const config::FilesLine& line);

}  // namespace hb::master
