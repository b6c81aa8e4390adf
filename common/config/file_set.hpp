// The configuration files as `hactl apply` gives them from node to node, and keeps them on disk.
// One text, which names each file with its length. Pure.
//
// Words of the form NAME=VALUE at the end of the lines `in-place` and `file` are optional. A stored
// file may have none, and unknown ones are skipped.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/model/cluster_files.hpp"
#include "common/model/host_record.hpp"

namespace hb::config {

inline constexpr char kAuthkeysFile[] = "authkeys";
// Beside the three files, where ha.cf has a `witness`.
inline constexpr char kWitnessKeyFile[] = "witness.key";
inline constexpr std::array<std::string_view, 4> kSharedFiles = {"ha.cf", "haresources",
                                                                 kAuthkeysFile, kWitnessKeyFile};

// A line of authkeys from the first step of `hactl key rotate` to the last. A number follows.
inline constexpr std::string_view kRotationMark =
    "# 'hactl key rotate' is not through: the new key is ";

// Digests of the texts that a file has had, the oldest first.
using TextHistory = std::vector<std::uint64_t>;
inline constexpr std::size_t kMostEarlierTexts = 32;
[[nodiscard]] std::string to_text(const TextHistory& history);
[[nodiscard]] Result<TextHistory> parse_text_history(std::string_view text);

struct SharedFile {
    std::string name;         // one of kSharedFiles
    std::uint64_t count = 0;  // of the apply that changed it last
    std::string text;
    bool is_closed = false;      // not every user can read the original
    std::string group = {};      // whose members can read a closed original; empty: none
    std::int64_t edited_ms = 0;  // when the original was written, by its host's clock
    TextHistory history = {};    // on the node that sends it; empty: that node keeps none
    bool is_pending = false;     // on disk: it has yet to be copied to the configuration
    bool operator==(const SharedFile&) const = default;
};

using hb::ChangeNotice;

// In place of configuration files, a set may offer the files of a group. Those travel in letters
// (docs/internals/protocol.md, section 18).
struct GroupOffer {
    enum class Urge : std::uint8_t {
        kUnasked,  // by `auto=on`
        kAmongAll,
        kAsked,  // for this one group
        kForced,
        kResolving,  // as kAsked, but the sender wins each conflict
    };
    std::uint64_t key = 0;  // files_key() of the group
    Urge urge = Urge::kAmongAll;
    bool is_dry_run = false;
    // A proposal lacks these two.
    TreeVersion version = {};
    std::uint64_t life = 0;  // a fingerprint of the `reader` in the report of the offering node
    bool operator==(const GroupOffer&) const = default;
};

struct FileSet {
    FilesNumber in_force;
    FilesNumber seen;        // F1
    bool is_forced = false;  // root wants the files of this apply to replace newer ones, too
    std::vector<SharedFile> files;
    std::optional<ChangeNotice> change = {};
    bool is_repair = false;  // F9: a node that cannot reload these files restarts by itself
    std::optional<GroupOffer> group = {};
    bool operator==(const FileSet&) const = default;

    void put(SharedFile file);  // instead of the one of that name
    [[nodiscard]] const SharedFile* find(std::string_view name) const;
};

[[nodiscard]] std::string to_text(const FileSet& set);
[[nodiscard]] Result<FileSet> parse_file_set(std::string_view text);
void wipe(FileSet& set);

// Only root may force an apply, or give it texts that replace those on disk. hactl writes such a
// proposal into the run directory as a FileSet. The request names that file by a number, so
// hb-membership, which passes the request on, can neither read nor forge a proposal.
inline constexpr std::string_view kProposalPrefix = "proposal-";
[[nodiscard]] std::string proposal_path(const std::string& run_dir, std::uint64_t proposal);

}  // namespace hb::config
