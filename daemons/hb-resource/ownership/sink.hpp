// What passes between hb-resource's shell and the code that acts on the host or observes it.
#pragma once

#include <functional>
#include <variant>

#include "common/ipc/connections.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"

namespace hb::resource {

// For the core, the log, hb-health, the peers and the run directory.
using HostNews =
    std::variant<OwnershipInput, Event, ipc::GroupRuns, ipc::ConnectionPages, ipc::Store>;
// The core may answer inside the call.
using Sink = std::function<void(HostNews)>;

// Returns whether hb-master has the message, whatever happens to this process.
using TellMaster = std::function<bool(const ipc::DaemonToMaster&)>;

// What the host is told besides the work of its groups' runners.
using HostAction =
    std::variant<AnnounceGroup, KeepAnnouncing, KeepQuiet, UseRouteMetric, TestPlan, PrepareUnits,
                 EndDriverCall, ipc::ConnectionsSetup, ipc::GroupHolders, ipc::ConnectionPages,
                 StartDrain, ReloadServers, EndDrain, OrderDisk>;

}  // namespace hb::resource
