// ChildChecks: the checks that are made in a child process: `script` and `nagios`, and `file` and
// `process`, whose system calls hang when a mount does.
//
// A check that is ended kills its child and all that the child has started. A process that waits
// for a disk may survive that. The same check then starts no other one until it has gone, and
// fails.
#pragma once

#include <sys/types.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/runtime/events.hpp"
#include "daemons/guards/hb-health/running_check.hpp"

namespace hb::health {

class ChildChecks {
  public:
    explicit ChildChecks(runtime::EventLoop& loop);

    // Looks up the user of this process, once: a directory service may be slow.
    void prepare();
    [[nodiscard]] std::unique_ptr<RunningCheck> start(const config::HealthCheck& check, Made made);

  private:
    class Child;
    void linger(const std::string& line, pid_t group);
    void forget_the_gone();

    runtime::EventLoop& loop_;
    std::vector<std::string> environment_;
    std::multimap<std::string, pid_t> lingering_;  // process groups that were killed, by line
    runtime::Timer sweep_;
};

}  // namespace hb::health
