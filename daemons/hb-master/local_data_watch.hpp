// LocalDataWatch: reports data that would stay behind in a move, until it is covered or an admin
// cleans up. Another hb-master ("hb-master --find-data") looks, so the loop never waits for a disk,
// for systemd or for Docker.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/model/host_trouble.hpp"
#include "common/runtime/child.hpp"
#include "daemons/hb-master/suite.hpp"
#include "daemons/lib/shared/local_data_memory.hpp"

namespace hb::master {

class LocalDataWatch {
  public:
    LocalDataWatch(Suite& suite, std::function<void()> on_change);

    [[nodiscard]] std::vector<HostTrouble> troubles() const;
    void reloaded();
    void clean_up(const std::vector<GroupName>& groups);

  private:
    void look() noexcept;
    void take_line(std::string_view line);
    void looked(const runtime::ChildEnd& end);
    void remember(LocalDataMemory memory);

    Suite& suite_;
    std::function<void()> on_change_;
    const std::string program_;
    LocalDataMemory memory_;
    std::string said_;                    // by the look that is under way
    std::optional<Duration> cost_;        // of that look, in processor time
    std::optional<std::string> failure_;  // of the last look
    bool keeps_failing_ = false;
    Duration pause_{};
    runtime::Timer timer_;
    runtime::Child child_;
};

// The child. Its standard input has the memory, a null byte, and the texts in effect.
[[nodiscard]] int find_data(const Options& options, const std::string& cgroup_tree);

}  // namespace hb::master
