// The disks of a history's machines, reached from outside: their backups, and the way back to them.
// It knows nothing of processes. Whoever restores a machine has switched it off.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "tests/ha-lab/chaos/drive.hpp"
#include "tests/ha-lab/chaos/hands.hpp"
#include "tests/ha-lab/chaos/profile.hpp"
#include "tests/ha-lab/lab/lab.hpp"

namespace hb::chaos {

class Disks {
  public:
    using Path = std::filesystem::path;

    // No node has booted yet.
    Disks(const lab::Lab& lab, const Profile& profile);

    // For kState, kVolume and kBallots.
    [[nodiscard]] Drive& drive(unsigned node, Parts part) { return drives_.at(place(node, part)); }
    void keep_full();
    // Mounts the drive of that part in a node that has just booted.
    void mount(lab::Node& node, Parts part, const std::string& target) const;
    // Where the node itself finds a backup.
    [[nodiscard]] Path shelf_in_node(unsigned node, Parts part, const std::string& backup) const;

    // A path below the node's own directory in the lab's vault.
    [[nodiscard]] Path path(unsigned node, const std::string& inside) const;
    // Of a single part.
    [[nodiscard]] Path place(unsigned node, Parts part) const;

    // A part that does not exist is left out of a backup, and is empty after a restore.
    void back_up(unsigned node, Parts parts, const std::string& backup) const;
    void restore(unsigned node, Parts parts, const std::string& backup) const;

  private:
    [[nodiscard]] Path shelf(unsigned node, Parts part, const std::string& backup) const;
    [[nodiscard]] Path in_node(const Path& path) const;

    Path vault_;
    std::map<Path, Drive> drives_;
};

}  // namespace hb::chaos
