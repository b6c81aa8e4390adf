#include "daemons/guards/hb-fence/fence_daemon.hpp"

#include <utility>

#include "common/base/overloaded.hpp"

namespace hb::fence {

namespace {

FenceSettings core_settings(const ipc::Setup& setup, FenceSettings s) {
    s.self = setup.self;
    s.node_names = setup.settings.nodes;
    s.deadtime = setup.settings.deadtime;
    s.fencing = setup.settings.fencing;
    for (config::FenceDevice& d : s.fencing.devices)
        d.parameters.clear();  // the core needs none
    return s;
}

}  // namespace

FenceDaemon::FenceDaemon(skeleton::Host& host, const ipc::Setup& setup,
                         std::unique_ptr<Agents> agents, const FenceSettings& pauses)
    : Shell(host, core_settings(setup, pauses), host.now()), agents_(std::move(agents)) {}

void FenceDaemon::on_neighbour(ipc::Program) noexcept {
    core_.greet(actions_);
    carry_out_all();
}

void FenceDaemon::on_message(ipc::Program, ipc::Message message) noexcept {
    handle(std::get<ipc::ResourceToFence>(std::move(message)));
}

void FenceDaemon::carry_out(FenceOutput& action) {
    std::visit(Overloaded{[this](RunAgent& run) {
                              agents_->start(run,
                                             [this](CallDone done) { handle(std::move(done)); });
                          },
                          [this](KillAgent& kill) { agents_->kill(kill.call); },
                          [this](Event& event) { host_.log(event); },
                          [this](auto& message) {
                              host_.send(ipc::Program::kResource,
                                         ipc::FenceToResource(std::move(message)));
                          }},
               action);
}

}  // namespace hb::fence
