// UpgradeWatch: notices that the installed programs are no longer those that run, and tells
// hb-membership, which cannot look at files. It restarts nothing.
//
// The programs are installed together, so hb-master's own file stands for all. A package manager
// puts a new file in its place; the kernel lets nobody write into the one that runs.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <utility>

#include "common/runtime/events.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class UpgradeWatch {
  public:
    explicit UpgradeWatch(Suite& suite);

    // For an hb-membership that has just been started.
    void tell_newcomer();

  private:
    using FileId = std::pair<dev_t, ino_t>;

    [[nodiscard]] std::optional<FileId> installed() const;
    void look() noexcept;
    void tell();

    Suite& suite_;
    std::string path_;
    std::optional<FileId> running_;
    bool are_replaced_ = false;
    runtime::UniqueFd changes_;  // inotify, so that a node at rest does not wake up for this
    runtime::FdEvent changed_;
    runtime::Timer again_;  // on a host that has no inotify instance left
};

}  // namespace hb::master
