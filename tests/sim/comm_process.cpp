#include "tests/sim/comm_process.hpp"

#include <utility>

#include "common/wire/arp_packet.hpp"
#include "daemons/hb-comm/comm_daemon.hpp"
#include "tests/sim/cluster.hpp"

namespace hb::sim {

CommProcess::CommProcess(Node& node, ipc::Setup given)
    : Process(node, Kind::kComm, std::move(given),
              [this, &node](Process& host, const ipc::Setup& setup) {
                  auto network = std::make_unique<NodeNetwork>(node, host);
                  network_ = network.get();
                  return std::make_unique<comm::CommDaemon>(host, setup, std::move(network));
              }) {}

void CommProcess::hear(Kind from, ipc::Message message) {
    if (const auto* of_resource = std::get_if<ipc::ResourceToComm>(&message))
        if (const auto* watch = std::get_if<ipc::Watch>(of_resource)) watch_ = *watch;
    const auto* of_membership = std::get_if<ipc::MembershipToComm>(&message);
    const auto* topics = of_membership ? std::get_if<ipc::PublishTopics>(of_membership) : nullptr;
    if (topics != nullptr && topics->only_starts)
        node().cluster().world().say(node().who(Kind::kComm), "delays a report of starts");
    Process::hear(from, std::move(message));
}

void CommProcess::neighbour_gone(Kind who) {
    if (who == Kind::kResource && node().cluster().config().drop_world.claim_outlives)
        hear(who, ipc::ResourceToComm(ipc::Watch{}));
    Process::neighbour_gone(who);
}

// ---- the network

NodeNetwork::NodeNetwork(Node& node, skeleton::Host& host)
    : node_(node), host_(host), line_timer_(host.clock(), [this]() noexcept { pump_line(); }) {
    const ClusterConfig& config = node.cluster().config();
    session_ = {.start = node.respawns(Kind::kComm),
                .nonce = static_cast<std::uint32_t>(node.cluster().world().prng().next())};
    for (std::size_t l = 0; l < config.links; l++) {
        const bool is_last = l + 1 == config.links;
        comm::LinkPlan link;
        link.kind =
            is_last && config.slow_baud ? config::MediumKind::kSerial : config::MediumKind::kBcast;
        link.interface =
            is_last && config.link_on_service ? kServiceInterface : fmt::format("hb{}", l);
        links_.push_back(std::move(link));
    }
    if (config.slow_baud) line_.emplace(*config.slow_baud, config.keepalive, config.deadtime);
}

void NodeNetwork::open(OnInput on_input) {
    on_input_ = std::move(on_input);
    const ClusterConfig& config = node_.cluster().config();
    for (std::uint32_t h = 0; config.ping_nodes && h < config.ping_hosts; h++)
        on_input_(comm::PingHostKnown{h, true});
    for (const comm::LinkPlan& link : links_)
        carrier(link.interface, true);
    const ServiceNet& service = node_.cluster().service();
    carrier(kServiceInterface, service.sends(node_.id()) || service.receives(node_.id()));
}

bool NodeNetwork::acts() const {
    return node_.before_action(Kind::kComm);
}

void NodeNetwork::frame(LinkId link, const FramePtr& frame) {
    // V1 dropped: whatever arrives is believed, however old.
    if (node_.cluster().config().drop_world.v1_newer)
        host_.send(Kind::kMembership,
                   ipc::CommToMembership(ipc::FrameSeen{.peer = frame->header.sender,
                                                        .generation = frame->header.generation,
                                                        .session = frame->header.session,
                                                        .sequence = frame->header.sequence,
                                                        .link = link,
                                                        .received = host_.now(),
                                                        .fresh = true,
                                                        .head = frame->body.head,
                                                        .topics = frame->body.topics,
                                                        .acknowledged_sent = std::nullopt}));
    on_input_(comm::FrameArrived{link, frame->header, frame->body});
}

void NodeNetwork::arp(const ArpPacket& packet) {
    const WorldRulesDropped& dropped = node_.cluster().config().drop_world;
    if (packet.is_ping && dropped.g8_claim_pings) return;
    const bool anybody_counts = dropped.g9_nodes_only;
    const bool is_proof =
        packet.request || packet.answered_by_node || packet.is_ip || dropped.g8_trial;
    HolderAnswer form =
        packet.target == IpAddress::v4(0) ? HolderAnswer::kToNobody : HolderAnswer::kToHost;
    if (packet.sender_mac == gateway_mac()) form = HolderAnswer::kOfProxy;
    on_input_(
        comm::ArpSeen{.interface = kServiceInterface,
                      .request = packet.request,
                      .sender_mac = packet.sender_mac,
                      .sender = packet.sender,
                      .target = packet.target,
                      .from_this_host = packet.sender_mac == mac_of(node_.id()),
                      .asked_by_node = packet.asked_by_node || (packet.request && anybody_counts),
                      .answered_by_node = packet.answered_by_node,
                      .counts_as = is_proof ? HolderAnswer::kProof : form,
                      .is_ip_reply = packet.is_ip && !packet.request && !packet.answered_by_node,
                      .ping = packet.is_ping ? std::optional(comm::Pinged{}) : std::nullopt});
}

void NodeNetwork::pong(const Pong& pong) {
    const bool far = node_.cluster().service().is_far(pong.host);
    if (!far) on_input_(comm::ControlHeard{kServiceInterface});
    on_input_(comm::PingReply{pong.host, pong.sequence});
}

void NodeNetwork::carry_out(comm::SendFrame action, MonoTime) {
    if (!acts()) return;
    Cluster& cluster = node_.cluster();
    if (line_) line_->offer(action.header, action.body, host_.now());
    const auto frame = std::make_shared<const Frame>(Frame{action.header, std::move(action.body)});
    for (std::size_t l = 0; l + (line_ ? 1 : 0) < links_.size(); l++)
        cluster.send_frame(node_.id(), link_id(l), frame);
    if (line_) pump_line();
}

void NodeNetwork::pump_line() {
    const MonoTime now = host_.now();
    if (auto leaving = line_->take(now))
        node_.cluster().send_frame(node_.id(), link_id(links_.size() - 1),
                                   std::make_shared<const Frame>(Frame{
                                       leaving->frame.header, std::move(leaving->frame.body)}),
                                   leaving->takes);
    if (line_->asks(now)) on_input_(comm::LinkHasRoom{});
    line_timer_.arm(line_->next_deadline());
}

void NodeNetwork::carry_out(const comm::SendArpProbe& action) {
    if (!acts()) return;
    const bool ordinary = action.ordinary && !node_.cluster().config().drop_world.g8_both_forms;
    node_.cluster().service().send(
        node_.id(), {.request = true,
                     .sender_mac = mac_of(node_.id()),
                     .sender = ordinary ? host_address(node_.id()) : IpAddress::v4(0),
                     .target = action.where.address,
                     .to = std::nullopt,
                     .asked_by_node = true});
    if (action.asks_gateway && !node_.cluster().config().drop_world.g8_gateway)
        carry_out(comm::SendHolderQuestion{action.where,
                                           {HolderQuestion::Form::kFromHost, gateway_mac()}});
}

void NodeNetwork::carry_out(const comm::SendHolderQuestion& action) {
    using enum HolderQuestion::Form;
    const auto& [form, to] = action.question;
    const WorldRulesDropped& dropped = node_.cluster().config().drop_world;
    const bool is_ip = form == kPing || form == kSyn;
    const bool is_to_all = to == wire::kBroadcastMac;
    const bool is_unicast = !is_ip && !is_to_all && to != kDecoyMac;
    if (!acts() || (is_ip && dropped.g8_ip) || (to == kDecoyMac && dropped.g8_decoy) ||
        (is_unicast && dropped.g8_unicast) || (action.host && dropped.g8_host_pings))
        return;
    std::optional<NodeId> host;
    for (std::size_t r = 0; r < node_.cluster().size(); r++)
        if (action.host == host_address(node_id(r))) host = node_id(r);
    const bool from_nobody = form == kFromNobody || (!is_ip && dropped.g8_both_forms);
    node_.cluster().service().send(
        node_.id(), {.request = true,
                     .sender_mac = mac_of(node_.id()),
                     .sender = from_nobody ? IpAddress::v4(0) : host_address(node_.id()),
                     .target = action.where.address,
                     .to = is_to_all ? std::nullopt : std::optional(to),
                     .asked_by_node = true,
                     .is_ip = is_ip,
                     .is_ping = form == kPing,
                     .to_host = host});
}

void NodeNetwork::carry_out(const comm::SendArpAnswer& action) {
    if (!acts()) return;
    node_.cluster().service().send(node_.id(), {.request = false,
                                                .sender_mac = mac_of(node_.id()),
                                                .sender = action.where.address,
                                                .target = action.to_ip,
                                                .to = action.to,
                                                .answered_by_node = action.is_marked,
                                                .is_ip = action.ping.has_value()});
}

void NodeNetwork::carry_out(const comm::AskControl& action) {
    if (acts() && action.interface == kServiceInterface)
        node_.cluster().service().ask_gateway(node_.id());
}

void NodeNetwork::carry_out(const comm::SendPing& action) {
    if (acts()) node_.cluster().service().ping(node_.id(), {action.host, action.sequence});
}

void NodeNetwork::carry_out(const comm::SendToWitness& action) {
    if (acts()) node_.cluster().witness()->hear(node_.id(), action.header, action.frame);
}

}  // namespace hb::sim
