#include "daemons/hb-resource/make_daemon.hpp"

#include <stdexcept>
#include <utility>

#include "daemons/hb-resource/host_agents.hpp"
#include "daemons/hb-resource/resource_daemon.hpp"
#include "daemons/hb-resource/run_directory.hpp"

namespace hb::resource {

std::unique_ptr<skeleton::Daemon> make_daemon(skeleton::Process& process, const ipc::Setup& setup) {
    const auto make_agents = [&](const std::vector<config::Group>& retired,
                                 Sink sink) -> std::unique_ptr<GroupAgents> {
        // A call that the master does not know of would outlive us unseen (section 8). A dead
        // master starts no successor: then releasing must go on.
        const auto tell_master = [&process](const ipc::DaemonToMaster& message) {
            const auto told = process.tell_master(message);
            return told == runtime::SendResult::kSent || told == runtime::SendResult::kClosed;
        };
        auto agents = HostAgents::open(process.loop(), setup.settings,
                                       {.self = setup.self,
                                        .config_dir = setup.config_dir,
                                        .run_dir = setup.run_dir,
                                        .directories = config::agent_directories(setup.config_dir),
                                        .cgroup_tree = setup.cgroup_tree,
                                        .retired = retired,
                                        .state_dir = setup.state_dir,
                                        .has_core = true,
                                        .tell_master = tell_master},
                                       std::move(sink));
        if (!agents) throw std::runtime_error(agents.error().text);
        return std::move(*agents);
    };
    return std::make_unique<ResourceDaemon>(
        process, setup, std::make_unique<RunDirectory>(setup.run_dir), make_agents);
}

}  // namespace hb::resource
