// Errands: work that has to end also if hactl dies, which is a change of all nodes or the end of a
// rehearsal. hb-finish does one step of it and exits. This class starts it for as long as a record
// on disk is open, publishes what the records say, and restarts the suite when a change needs that.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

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
    [[nodiscard]] std::vector<HostTrouble> troubles() const;

  private:
    struct Errand {
        const char* option;  // of hb-finish
        const char* what;    // for people
        std::unique_ptr<runtime::ChildProcess> process = {};
        std::optional<std::string> failure = {};  // of the last run
    };

    // Returns false if the suite has to restart or stop for the new phase.
    [[nodiscard]] bool follow_change();
    void run(Errand& errand, bool is_due);

    Suite& suite_;
    Supervisor& supervisor_;
    std::function<void()> publish_;
    std::string program_;
    Errand change_{"--change", "the cluster-wide configuration change"};
    Errand rehearsal_{"--rehearsal", "the rehearsal"};
    bool is_unreadable_ = false;  // the record of the change
    runtime::Timer again_;
};

}  // namespace hb::master
