// A file system of its own in the lab's vault, which can be full or hang. Only nodes that boot
// later see it.
//
// A process that waits for a frozen file system cannot be killed. A guard process therefore thaws
// it when this object goes, and also when the lab is killed.
#pragma once

#include <sys/types.h>

#include <string>

#include "tests/ha-lab/lab/loop_device.hpp"
#include "tests/ha-lab/lab/vault.hpp"

namespace hb::chaos {

class Drive {
  public:
    // It is mounted at the path `inside` the vault.
    Drive(const lab::Vault& vault, const std::string& inside, off_t bytes);
    ~Drive();
    Drive(const Drive&) = delete;
    Drive& operator=(const Drive&) = delete;

    // The drive must not hang during this call.
    void fill(bool full);
    // A full drive takes back the room that has become free, as a program that goes on writing
    // does.
    void keep_full();
    // From now on it takes back only odd blocks, and nothing once a large file has gone.
    void take_only_crumbs() { takes_only_crumbs_ = true; }
    void hang(bool hangs);
    [[nodiscard]] bool hangs() const { return hangs_; }

  private:
    void post_guard();

    lab::LoopDevice device_;
    lab::Fd root_;
    lab::Fd ballast_;  // a file without a name that takes all the room
    lab::Fd alive_;    // the guard waits until this is closed
    off_t taken_ = 0;
    pid_t guard_ = -1;
    bool grows_ = false;
    bool takes_only_crumbs_ = false;
    bool hangs_ = false;
};

}  // namespace hb::chaos
