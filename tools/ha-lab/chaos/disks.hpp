// The disks of a history's machines, reached from outside: their backups, and the way back to them.
// It knows nothing of processes. Whoever restores a machine has switched it off.
#pragma once

#include <filesystem>
#include <string>

#include "tests/lab/lab.hpp"
#include "tools/ha-lab/chaos/hands.hpp"

namespace hb::chaos {

class Disks {
  public:
    using Path = std::filesystem::path;

    // `witness` is the state directory of the witness, if there is one.
    Disks(const lab::Lab& lab, Path witness);

    // A path below the node's own directory in the lab's vault.
    [[nodiscard]] Path path(unsigned node, const std::string& inside) const;
    // Of a single part.
    [[nodiscard]] Path place(unsigned node, Parts part) const;

    // A part that does not exist is left out of a backup, and is empty after a restore.
    void back_up(unsigned node, Parts parts, const std::string& backup) const;
    void restore(unsigned node, Parts parts, const std::string& backup) const;

  private:
    [[nodiscard]] Path shelf(unsigned node, Parts part, const std::string& backup) const;

    Path vault_;
    Path witness_;
};

}  // namespace hb::chaos
