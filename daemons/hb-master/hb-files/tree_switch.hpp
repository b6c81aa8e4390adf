// Replaces the files of a group so that a crash at any point leaves the old set or the new set
// (rule S5). It blocks, so only a child of hb-master calls it.
//
// The journal is on disk before anything else. The new entries are then made in a staging directory
// on their own file system, and the old ones move there. Undoing the switch therefore takes only
// renames, which a full disk allows, and it can be repeated. The switch counts once the record is
// the one that the journal names.
#pragma once

#include <cstdint>
#include <string>

#include "daemons/hb-master/group_files/tree_rules.hpp"

namespace hb::master {

class TreeStore {
  public:
    static constexpr int kKeptDays = 30;
    static constexpr std::size_t kMostKept = 100;  // changes

    TreeStore(std::string state_dir, std::uint64_t key);

    // The steps have the contents of the new files. With `keeps_copies`, it also saves the files
    // that will be replaced or deleted.
    [[nodiscard]] Result<void> stage(TreeChange change, const FilesLines& lines,
                                     bool keeps_copies) const;
    [[nodiscard]] Result<void> switch_over() const;
    [[nodiscard]] Result<void> keep(const TreeRecord& record) const;
    // Ends a switch that is in the journal. Returns true if it has undone one.
    [[nodiscard]] Result<bool> recover() const;
    // A record that is damaged counts as none, which never lets files be replaced.
    [[nodiscard]] TreeRecord record() const;
    void remove_old_copies() const;

  private:
    [[nodiscard]] Result<std::optional<TreeChange>> journal() const;
    [[nodiscard]] std::string journal_path() const;
    [[nodiscard]] std::string copies_directory() const;

    std::string state_dir_;
    std::uint64_t key_;
};

}  // namespace hb::master
