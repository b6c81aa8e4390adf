// Suite: what the parts of hb-master share: the settings in force, the daemons that run, and what
// was decided about them.
#pragma once

#include <map>
#include <memory>

#include "common/log/logger.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/sd_service.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/sealed_text.hpp"
#include "daemons/hb-master/core/supervisor_core.hpp"
#include "daemons/hb-master/daemon_process.hpp"
#include "daemons/hb-master/node_memory.hpp"
#include "daemons/hb-master/start.hpp"

namespace hb::master {

[[nodiscard]] SupervisorSettings supervised_by(const config::Loaded& loaded,
                                               const std::vector<RespawnClient>& clients);

struct Suite {
    Suite(Prepared with, log::Logger& to);

    [[nodiscard]] DaemonProcess* find(Program program) const;
    // What a daemon is started with, or told in a reload: `loaded` is in force, or about to be.
    [[nodiscard]] ipc::Setup setup_for(Program program, std::uint32_t respawn,
                                       const config::Loaded& loaded) const;

    // For hb-membership.
    [[nodiscard]] ipc::FilesMemory files_memory() const {
        return {prepared.files.in_force, prepared.files.seen, reader.public_key()};
    }

    Prepared prepared;
    log::Logger& log;
    runtime::EventLoop loop;
    SupervisorCore core;
    runtime::SdService service;
    std::map<Program, std::unique_ptr<DaemonProcess>> daemons;
    StateStore state;
    NodeMemory memory;
    wire::SealReader reader;  // of the files that other nodes send
    bool is_ready = false;    // all daemons were, once
    MonoTime began = runtime::now();
};

}  // namespace hb::master
