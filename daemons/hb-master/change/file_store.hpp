// The files of `hactl apply` on the disk of this node: in the state directory, with their numbers,
// and from there in the configuration directory. These functions decide what is written, in which
// order and for which readers; Disk makes the system calls.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/change/cluster_change.hpp"
#include "common/config/file_set.hpp"

namespace hb::master {

inline constexpr const char* kBeforeApply = ".before-apply";
inline constexpr const char* kNotApplied = ".not-applied";
// All that the suite may have written beside a file.
inline constexpr std::array kCopySuffixes = {kBeforeApply, kNotApplied, ".before-join"};

// Each write is on disk when it returns, and leaves the old text or the new one.
class Disk {
  public:
    enum class Kind : std::uint8_t { kNone, kPlain, kDirectory, kOther };
    struct Entry {
        Kind kind = Kind::kNone;
        bool is_immutable = false;
        bool is_mount_point = false;
        std::int64_t edited_ms = 0;
    };
    // The widest permissions that a file may have after a write: 0600, 0660, 0644, or any.
    enum class Mode : std::uint8_t { kClosed, kOwnerAndGroup, kOpen, kAny };

    virtual ~Disk() = default;
    // Follows symbolic links.
    [[nodiscard]] virtual Entry look_at(const std::string& path) const = 0;
    [[nodiscard]] virtual Result<std::string> behind_links(const std::string& path) const = 0;
    // Whether some user cannot read the file.
    [[nodiscard]] virtual bool is_closed(const std::string& path) const = 0;
    // The group whose members can read the file; empty if there is none, or if it is not that
    // simple.
    [[nodiscard]] virtual std::string reading_group(const std::string& path) const = 0;
    // Returns no text if there is no such file.
    [[nodiscard]] virtual Result<std::optional<std::string>> read(
        const std::string& path) const = 0;

    // These are replace_durably(), rewrite_file() and replace_keeping() of runtime/state_file.hpp.
    [[nodiscard]] virtual Result<void> replace(const std::string& path, std::string_view text) = 0;
    [[nodiscard]] virtual Result<void> rewrite(const std::string& path, std::string_view text,
                                               Mode mode) = 0;
    [[nodiscard]] virtual Result<void> rewrite_keeping(const std::string& path,
                                                       std::string_view text,
                                                       std::string_view suffix, Mode mode) = 0;
    // A file that is not there is no error.
    [[nodiscard]] virtual Result<void> remove(const std::string& path) = 0;
};

// Those of the shared files that the directory has, each with its time and its readers.
[[nodiscard]] Result<config::FileSet> read_config_files(const Disk& disk,
                                                        const std::string& config_dir);

// Never stored: an empty set.
[[nodiscard]] Result<config::FileSet> read_stored_files(const Disk& disk,
                                                        const std::string& state_dir);

// Release 0.5.0 has stored files as they were saved, also in UTF-16 or Latin-1. The package
// converts such a file and keeps the original beside it, so a stored original stands for the
// converted file.
void take_converted_texts(const Disk& disk, const std::string& config_dir, config::FileSet& set);

// Returns when all is on disk. Interrupted at any moment, the next call with what is stored then
// goes on. What a file said before is kept beside it, as NAME.before-apply; a key rotation keeps no
// such copy, and removes the earlier ones.
[[nodiscard]] Result<void> store_files(Disk& disk, const std::string& state_dir,
                                       const std::string& config_dir, config::FileSet set);

// Writes as much as store_files() would, in the same places, and removes it again.
[[nodiscard]] Result<void> try_storing_files(Disk& disk, const std::string& state_dir,
                                             const std::string& config_dir,
                                             const config::FileSet& set);

// Returns a change without a phase if there has been none.
[[nodiscard]] Result<config::ClusterChange> read_change(const Disk& disk,
                                                        const std::string& state_dir);

// Writes the files that the change alters, as its phase needs them. Files that are taken back stay
// beside them, as NAME.not-applied. A node that is no member any more keeps its ha.cf as
// ha.cf.removed.
//
// If the new files cannot be written, the change is rolled back where N4 allows that. Returns why a
// file was not written if the node can go on with the old texts, and otherwise fails.
[[nodiscard]] Result<std::string> follow_change_on_disk(Disk& disk, const std::string& state_dir,
                                                        const std::string& config_dir,
                                                        config::ClusterChange& change,
                                                        const std::string& self);

// False: store_files() was interrupted.
[[nodiscard]] bool is_in_place(const config::FileSet& set);
void mark_in_place(config::FileSet& set);

}  // namespace hb::master
