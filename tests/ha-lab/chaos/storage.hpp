// The shared disk of a history, the program that writes to it, and each node's path to it.
//
// A path hangs because the kernel throttles the node's loop device. A process that waits for it
// cannot be killed, so a guard process ends that when this object goes, or the lab is killed.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/record.hpp"
#include "tests/ha-lab/lab/cluster.hpp"

namespace hb::chaos {

class Storage {
  public:
    // For haresources. With `sync`, a write that has returned is on the disk.
    static constexpr const char* kResources =
        "Filesystem::/dev/shm/lun::/var/shared::ext4::sync writer";

    // All nodes are on, and run nothing yet.
    Storage(lab::Cluster& cluster, const Clock& clock);

    // That needs the controller blkio of cgroup v1.
    [[nodiscard]] static bool can_hang();

    // For a node that has just booted.
    void connect(unsigned node);
    void hang(unsigned node, bool hangs);

    // The first time that two nodes had the disk mounted. To be called often.
    [[nodiscard]] std::optional<SecondMount> second_mount();
    // Nothing unless exactly one node has the disk, and has written to it lately.
    [[nodiscard]] std::optional<Writes> audit();

  private:
    void post_guard();

    lab::Lab& lab_;
    const Clock& clock_;
    const lab::SharedDisk& disk_;
    std::map<unsigned, std::string> devices_;  // by node, as MAJOR:MINOR
    std::string group_;                        // of blkio; it has all processes of the nodes
    lab::Fd alive_;                            // the guard waits until this is closed
    std::set<unsigned> hanging_;
    unsigned last_holder_ = 0;
};

}  // namespace hb::chaos
