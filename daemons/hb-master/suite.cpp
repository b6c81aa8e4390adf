#include "daemons/hb-master/suite.hpp"

#include <algorithm>
#include <utility>

#include "common/config/command_words.hpp"
#include "common/config/compare.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/redaction.hpp"
#include "common/wire/data_password.hpp"
#include "common/wire/page_seal.hpp"
#include "daemons/hb-master/core/supervisor.hpp"

namespace hb::master {

namespace {

// The part that the status shows anyway. hb-membership recognises the results of a check by it.
std::string public_target(const config::HealthCheck& check) {
    if (!check.name.empty()) return {};
    return check.runs_program() ? config::shown_command(check.target)
                                : config::shown_url(config::unquoted(check.target));
}

// Each daemon gets only the secrets that it works with.
void remove_secrets(Program program, config::Settings& settings) {
    settings.notify.clear();
    // hb-resource passes them on to hb-graceful, which runs their tests.
    if (program != Program::kResource || !settings.drain_reload) settings.files.clear();
    if (program != Program::kFence)
        for (config::FenceDevice& device : settings.fencing.devices)
            device.parameters.clear();
    for (config::HealthCheck& check : settings.health) {
        if (program != Program::kHealth || !check.user.empty()) check.secrets.clear();
        // A `service` check has no secret, and tells hb-resource which unit to leave running.
        if (program == Program::kHealth || check.kind == config::CheckKind::kService) continue;
        check.target = program == Program::kMembership ? public_target(check) : std::string();
        check.environment.clear();
    }
}

}  // namespace

SupervisorSettings supervised_by(const config::Loaded& loaded,
                                 const std::vector<RespawnClient>& clients) {
    SupervisorSettings settings = supervised_by(loaded.settings, *loaded.self);
    for (const RespawnClient& client : clients)
        settings.clients.push_back(client.line);
    return settings;
}

Suite::Suite(Prepared with, log::Logger& to)
    : prepared(std::move(with)),
      log(to),
      core(supervised_by(prepared.loaded, prepared.clients)),
      service(loop),
      state(loop, log, find_program(prepared.options.libexec_dir, "hb-master"),
            prepared.options.state_dir),
      memory(state, prepared, [this](Program program, const ipc::MasterToDaemon& message) {
          if (DaemonProcess* daemon = find(program)) daemon->send(message);
      }) {}

DaemonProcess* Suite::find(Program program) const {
    const auto at = daemons.find(program);
    return at == daemons.end() ? nullptr : at->second.get();
}

ipc::Setup Suite::setup_for(Program program, std::uint32_t respawn,
                            const config::Loaded& loaded) const {
    ipc::Setup setup{.settings = loaded.settings,
                     .self = *loaded.self,
                     .incarnation = {prepared.store.generations().own, respawn},
                     .config_dir = prepared.options.config_dir,
                     .run_dir = prepared.options.run_dir,
                     .cgroup_tree = prepared.cgroup_tree,
                     .state_dir = prepared.options.state_dir,
                     .lookers = prepared.lookers,
                     .suite_age = runtime::now() - began};
    memory.fill(setup, program);
    remove_secrets(program, setup.settings);
    if (program == Program::kMembership) {
        setup.files = files_memory();
        setup.digests = config::digests(loaded.settings);
    }
    if (program == Program::kResource && config::needs_data_password(loaded.settings))
        setup.data_password = wire::data_password(loaded.keys);
    setup.has_weak_key = !setup.data_password.empty() && config::is_weak_for_data(loaded.keys);
    if (program == Program::kResource)
        setup.is_changing = config::holds_groups_still(prepared.change, loaded.own_node);
    if (program == Program::kResource && loaded.settings.wake_clients)
        setup.page_keys = wire::page_keys(loaded.keys);
    if (program == Program::kComm) setup.keys = wire::frame_keys_of(loaded.keys);
    return setup;
}

}  // namespace hb::master
