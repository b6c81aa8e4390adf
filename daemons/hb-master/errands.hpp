// Errands: work that has to end also if hactl dies, which is a change of all nodes or the end of a
// rehearsal. hb-finish does one step of it and exits. This class starts it for as long as a record
// on disk is open, publishes what the records say, and restarts the suite when a change needs that.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/runtime/child_process.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-master/suite.hpp"
#include "daemons/hb-master/supervisor.hpp"

namespace hb::master {

class Errands {
  public:
    Errands(Suite& suite, Supervisor& supervisor, std::function<void()> publish);

    // Reads the records again.
    void look() noexcept;
    void check() noexcept;

  private:
    // Returns false if the suite has to restart or stop for the new phase.
    [[nodiscard]] bool follow_change();
    void start(const char* errand, std::unique_ptr<runtime::ChildProcess>& process);

    Suite& suite_;
    Supervisor& supervisor_;
    std::function<void()> publish_;
    std::string program_;
    std::unique_ptr<runtime::ChildProcess> change_;
    std::unique_ptr<runtime::ChildProcess> rehearsal_;
    runtime::Timer again_;
};

}  // namespace hb::master
