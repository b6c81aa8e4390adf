// MasterHost and SettingsHost: the interfaces through which Supervisor, Reload and FileOrders act
// on a host. In hb-master they lead to processes and files; in the simulator, to a simulated node.
//
// A host reports the effect of a call later, from its loop. The one exception is a program that
// cannot be started, which it may report to Supervisor::handle() at once.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "common/config/loaded.hpp"
#include "common/ipc/master.hpp"
#include "common/model/reload_outcome.hpp"
#include "daemons/hb-master/core/supervisor_core.hpp"

namespace hb::master {

class MasterHost {
  public:
    virtual ~MasterHost() = default;
    virtual void carry_out(const SupervisorAction& action) = 0;
    // A message to a daemon that does not run is lost.
    virtual void send(Program to, const ipc::MasterToDaemon& message) = 0;
    void log(const Event& event) { carry_out(event); }
};

// Holds the settings in force and, from read_fresh() to drop_fresh(), those of one reload.
class SettingsHost {
  public:
    struct Fresh {
        ReloadOutcome outcome;          // `ok`: the files can take effect without a restart
        SupervisorSettings supervised;  // only if `ok`
    };

    virtual ~SettingsHost() = default;
    [[nodiscard]] virtual Fresh read_fresh(const config::GivenTexts& texts, bool dry_run) = 0;
    virtual void send_fresh(Program to) = 0;
    virtual void put_fresh_in_force() = 0;
    // Tells where SupervisorCore has put each of the fresh clients, before it starts any of them.
    virtual void place_clients(const std::vector<std::size_t>& /*places*/) {}
    // `were_taken`: the reload has succeeded, and was no dry run.
    virtual void drop_fresh(bool were_taken) = 0;
    // The outcome of a reload that was no dry run has been logged.
    virtual void reload_logged() {}
};

}  // namespace hb::master
