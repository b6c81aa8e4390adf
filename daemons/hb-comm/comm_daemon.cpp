#include "daemons/hb-comm/comm_daemon.hpp"

#include <utility>

#include "common/base/overloaded.hpp"
#include "common/wire/cluster_digest.hpp"

namespace hb::comm {

using ipc::Program;

namespace {

CommSettings core_settings(const ipc::Setup& setup, const Network& network) {
    const config::Settings& s = setup.settings;
    CommSettings settings{.self = setup.self,
                          .nodes = s.nodes.size(),
                          .node_names = s.nodes,
                          .keepalive = s.keepalive,
                          .deadtime = s.deadtime,
                          .warntime = s.warntime,
                          .cluster = wire::cluster_digest(s.nodes),
                          .generation = setup.incarnation.generation,
                          .session = network.session(),
                          .known_generations = setup.known_generations,
                          .deadping = s.deadping,
                          .random_seed = network.session().nonce,
                          .witness = s.witness.has_value(),
                          .lets_go = s.has_quorum() || s.witness || !s.pings.empty()};
    for (const config::PingNode& ping : s.pings)
        settings.ping_nodes.push_back({ping.name, ping.members.size()});
    for (const LinkPlan& link : network.links()) {
        settings.link_interfaces.push_back(link.interface);
        settings.link_ports.push_back(link.port);
        settings.link_paced.push_back(link.is_paced());
        settings.link_destinations.push_back(literal_destinations(link));
    }
    return settings;
}

}  // namespace

CommDaemon::CommDaemon(skeleton::Host& host, const ipc::Setup& setup,
                       std::unique_ptr<Network> network)
    : Shell(host, core_settings(setup, *network), host.now()),
      setup_(setup),
      network_(std::move(network)) {
    network_->open([this](CommInput input) {
        const auto* arp = std::get_if<ArpSeen>(&input);
        if (arp == nullptr || !core_.overhears(*arp)) handle(std::move(input));
    });
}

// ---- inputs

void CommDaemon::before_deadline() {
    if (core_.concludes(host_.now())) network_->read_all();
}

void CommDaemon::on_neighbour(Program neighbour) noexcept {
    // hb-membership begins with its own Hello, which names its incarnation.
    if (neighbour == Program::kResource) handle(ResourceHere{});
}

void CommDaemon::on_neighbour_gone(Program neighbour) noexcept {
    if (neighbour == Program::kMembership) handle(MembershipGone{});
    if (neighbour == Program::kResource) handle(ResourceGone{});
    leave_if_alone();
}

void CommDaemon::on_master_gone(skeleton::Host&) noexcept {
    master_gone_ = true;
    leave_if_alone();
}

void CommDaemon::leave_if_alone() {
    if (master_gone_ && !host_.has(Program::kMembership) && !host_.has(Program::kResource))
        host_.exit(1);
}

void CommDaemon::on_message(Program, ipc::Message message) noexcept {
    if (auto* of_membership = std::get_if<ipc::MembershipToComm>(&message))
        return handle(std::move(*of_membership));
    auto& of_resource = std::get<ipc::ResourceToComm>(message);
    if (const auto* watch = std::get_if<ipc::Watch>(&of_resource)) network_->listen_for(*watch);
    handle(std::move(of_resource));
}

void CommDaemon::on_line(const std::string& device, runtime::UniqueFd line,
                         const std::string& problem) noexcept {
    network_->line_opened(device, std::move(line), problem);
}

std::string CommDaemon::prepare_settings(const ipc::Setup& fresh) noexcept {
    return network_->prepare_settings(fresh);
}

void CommDaemon::adopt_settings(const ipc::Setup& before) noexcept {
    network_->adopt_settings(before);
    const config::Settings& s = setup_.settings;
    handle(NewTimings{.keepalive = s.keepalive,
                      .deadtime = s.deadtime,
                      .warntime = s.warntime,
                      .deadping = s.deadping});
}

// ---- actions

void CommDaemon::carry_out(CommAction& action) {
    std::visit(
        Overloaded{[this](ipc::CommToMembership& m) {
                       if (const auto* link = std::get_if<ipc::LinkChanged>(&m))
                           network_->link_changed(*link);
                       host_.send(Program::kMembership, std::move(m));
                   },
                   [this](ipc::CommToResource& m) { host_.send(Program::kResource, std::move(m)); },
                   [this](RememberGeneration& m) {
                       host_.tell_master(
                           ipc::RememberGeneration{.peer = m.peer, .generation = m.generation});
                   },
                   [this](RememberPing& m) { host_.tell_master(ipc::RememberPing{m.name}); },
                   [this](NameTaken&) { host_.exit(ipc::kNeverAgain); },
                   [this](Parcel& arrived) { host_.tell_master(std::move(arrived)); },
                   [this](Event& event) { host_.log(event); },
                   [this](SendFrame& frame) {
                       network_->carry_out(std::move(frame), core_.lacking_since());
                   },
                   [this](auto& to_network) { network_->carry_out(to_network); }},
        action);
}

}  // namespace hb::comm
