#include "daemons/hb-comm/probes/probe_sockets.hpp"

#include <fmt/format.h>
#include <sodium.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ranges>
#include <stdexcept>
#include <utility>

#include "common/runtime/interface_names.hpp"
#include "common/runtime/socket_address.hpp"
#include "daemons/hb-comm/core/ndp_seen.hpp"

namespace hb::comm {

ProbeSockets::ProbeSockets(skeleton::Process& process, const InterfaceTable& interfaces,
                           MacAddress mark, const config::Settings& settings, OnInput on_input)
    : process_(process),
      interfaces_(interfaces),
      mark_(mark),
      settings_(settings),
      token_(::randombytes_random()),
      on_input_(std::move(on_input)),
      arp_(process.loop(), PacketSocket::Kind::kArp,
           [this](int interface, const MacAddress&, std::span<const std::uint8_t> bytes) noexcept {
               arp(interface, bytes);
           }),
      ndp_(process.loop(), PacketSocket::Kind::kNdp,
           [this](int interface, const MacAddress& from,
                  std::span<const std::uint8_t> bytes) noexcept { ndp(interface, from, bytes); }),
      pings_(
          process.loop(), PacketSocket::Kind::kMarkedPings,
          [this](int interface, const MacAddress& from,
                 std::span<const std::uint8_t> bytes) noexcept { ping(interface, from, bytes); },
          ping_mark(mark)),
      ndp_groups_(
          process.loop(),
          [this](const std::string& interface) { return interfaces_.state(interface).index; },
          [this](const PlacedAddress& where, const Error& why) noexcept {
              not_sent("listen for probes of IPv6 addresses", where.interface, why);
          }),
      sender_(process.loop(), [this]() noexcept { send_gathered(); }) {}

bool ProbeSockets::read_all() {
    const bool all_arp = arp_.drain();
    const bool all_replies = !knock_replies_ || knock_replies_->drain();
    const bool all_pings = pings_.drain();
    return ndp_.drain() && all_arp && all_replies && all_pings;
}

void ProbeSockets::listen_for(const ipc::Watch& watch) {
    std::vector<PlacedAddress> all = watch.claims;
    all.append_range(watch.probes);
    ndp_groups_.want(all);
    unsure_.clear();
    for (const PlacedAddress& where : watch.unsure)
        unsure_.insert(where.address);
    ports_.clear();
    for (const ipc::KnownPort& known : watch.ports)
        ports_[known.address] = static_cast<std::uint16_t>(known.port);
}

// ---- what is heard

std::optional<MacAddress> ProbeSockets::gateway_mac(const IpAddress& like,
                                                    const std::string& interface) const {
    const InterfaceState state = interfaces_.state(interface);
    const auto known = gateways_.find(
        {(like.is_v4() ? state.gateway : state.gateway_v6).value_or(IpAddress()), interface});
    return known == gateways_.end() ? std::nullopt : std::optional(known->second);
}

std::vector<MacAddress> ProbeSockets::possible_proxies(const IpAddress& like,
                                                       const std::string& interface) const {
    std::vector<MacAddress> all = settings_.gate_ignore;
    if (const auto gateway = gateway_mac(like, interface)) all.push_back(*gateway);
    return all;
}

template <typename Packet>
void ProbeSockets::pass_on(ArpSeen seen, const Packet& packet) {
    const InterfaceState state = interfaces_.state(seen.interface);
    const std::optional<IpAddress>& gateway =
        seen.sender.is_v4() ? state.gateway : state.gateway_v6;
    if (seen.sender == gateway) gateways_[{seen.sender, seen.interface}] = seen.sender_mac;
    const bool is_from_gateway =
        seen.sender != gateway && gateway_mac(seen.sender, seen.interface) == seen.sender_mac;
    // On InfiniBand, no question can be sent to a single host.
    if (!seen.answered_by_node && !state.infiniband)
        seen.counts_as = holder_answer(packet, is_from_gateway);
    if (std::ranges::contains(settings_.gate_ignore, seen.sender_mac)) {
        if (state.infiniband) return on_input_(ArpSeen{.interface = seen.interface});
        seen.counts_as = HolderAnswer::kOfProxy;
    }
    on_input_(std::move(seen));
}

void ProbeSockets::ping(int interface, const MacAddress& from,
                        std::span<const std::uint8_t> bytes) {
    const auto name = interfaces_.name_of(interface);
    const auto knock = wire::decode_ping(bytes);
    // A proxy that takes this host for the holder sends its own pings back.
    if (!name || !knock || knock->is_claim != (knock->token == token_)) return;
    for (const IpAddress& address : knock->about)
        on_input_(knock->is_claim ? ArpSeen{.interface = *name,
                                            .sender_mac = knock->mac,
                                            .sender = address,
                                            .answered_by_node = true}
                                  : ArpSeen{.interface = *name,
                                            .request = true,
                                            .sender_mac = knock->mac,
                                            .sender = knock->from,
                                            .target = address,
                                            .asked_by_node = true,
                                            .ping = Pinged{knock->token, knock->to, from}});
}

void ProbeSockets::knock_reply(int interface, const MacAddress& from,
                               std::span<const std::uint8_t> bytes) {
    const auto name = interfaces_.name_of(interface);
    const auto sender = wire::decode_knock_reply(bytes, token_);
    if (name && sender)
        on_input_(ArpSeen{
            .interface = *name, .sender_mac = from, .sender = *sender, .is_ip_reply = true});
}

void ProbeSockets::arp(int interface, std::span<const std::uint8_t> bytes) {
    const auto name = interfaces_.name_of(interface);
    const auto packet = wire::decode_arp(bytes);
    if (!name || !packet) return;
    const ArpSeen seen{.interface = *name,
                       .request = packet->request,
                       .sender_mac = packet->sender_mac,
                       .sender = packet->sender,
                       .target = packet->target,
                       .from_this_host = interfaces_.is_own_mac(packet->sender_mac),
                       .asked_by_node = packet->request && packet->target_mac == mark_,
                       .answered_by_node = !packet->request && packet->target_mac == mark_};
    pass_on(seen, *packet);
}

void ProbeSockets::ndp(int interface, const MacAddress& from, std::span<const std::uint8_t> bytes) {
    const auto name = interfaces_.name_of(interface);
    const auto packet = wire::decode_ndp(bytes);
    if (!name || !packet) return;
    ArpSeen seen = arp_of(*packet, from, *name);
    seen.from_this_host = interfaces_.is_own_mac(seen.sender_mac);
    (seen.request ? seen.asked_by_node : seen.answered_by_node) = packet->mark == mark_;
    pass_on(seen, *packet);
}

// ---- what is sent

bool ProbeSockets::send_arp(const std::string& interface, const MacAddress& to,
                            const wire::ArpPacket& packet) {
    const InterfaceState state = interfaces_.state(interface);
    if (state.index == 0) return false;
    const auto sent = arp_.send(link_packet(state.index, to, packet, state.infiniband));
    if (!sent) not_sent("send ARP", interface, sent.error());
    return sent.has_value();
}

bool ProbeSockets::send_ndp(const std::string& interface, const wire::NdpPacket& packet,
                            const MacAddress& to) {
    const InterfaceState state = interfaces_.state(interface);
    if (state.index == 0) return false;
    const auto sent = ndp_.send(link_packet(state.index, packet, state.infiniband, to));
    if (!sent) not_sent("send NDP", interface, sent.error());
    return sent.has_value();
}

void ProbeSockets::not_sent(const char* what, const std::string& interface, const Error& why) {
    if (const auto more = faults_.allow(what + interface, process_.now()))
        process_.logger().log(Level::kWarn, "probe-not-sent",
                              fmt::format("Unable to {} on {}: {}{}", what, interface, why.text,
                                          log::more_suffix(*more)),
                              {{"HB_LINK", interface}});
}

void ProbeSockets::carry_out(const SendArpProbe& action) {
    if (!send_probe(action)) return on_input_(ProbeFailed{action.where});
    const auto& [address, interface] = action.where;
    if (!action.asks_gateway || interfaces_.state(interface).infiniband) return;
    for (const MacAddress& proxy : possible_proxies(address, interface))
        carry_out(SendHolderQuestion{action.where, {HolderQuestion::Form::kFromHost, proxy}});
}

bool ProbeSockets::send_probe(const SendArpProbe& probe) {
    const PlacedAddress& where = probe.where;
    const MacAddress mac = interfaces_.state(where.interface).mac;
    std::optional<IpAddress> own =
        probe.ordinary ? interfaces_.neighbour_of(where.address, where.interface) : std::nullopt;
    if (own && unsure_.contains(*own)) own.reset();
    if (!where.address.is_v4()) {
        // A node that does not hear the probes of others (G9) has not asked, whatever it sends.
        return send_ndp(where.interface, own ? wire::ndp_question(mac, *own, where.address, mark_)
                                             : wire::ndp_probe(where.address, mark_)) &&
               ndp_groups_.heard(where);
    }
    return send_arp(where.interface, wire::kBroadcastMac,
                    own ? wire::arp_question(mac, *own, where.address, mark_)
                        : wire::arp_probe(mac, where.address, mark_));
}

void ProbeSockets::carry_out(const SendHolderQuestion& action) {
    if (action.host) return gather({action.where.interface, *action.host}, action.where.address);
    if (!send_question(action)) on_input_(ProbeFailed{action.where});
}

// A ping for each of a thousand addresses would keep this process too busy to finish a window.
void ProbeSockets::gather(const PingWay& way, const IpAddress& about) {
    if (gathered_.empty()) sender_.arm(process_.now());
    gathered_[way].push_back(about);
}

void ProbeSockets::send_gathered() {
    for (const auto& [way, all] : std::exchange(gathered_, {}))
        for (const auto some : all | std::views::chunk(wire::kMostAbout)) {
            std::vector about(std::from_range, some);
            if (way.is_reply)
                reply_to_ping(way, std::move(about));
            else if (!ping_host(way, std::move(about)))
                for (const IpAddress& address : some)
                    on_input_(ProbeFailed{{address, way.interface}});
        }
}

void ProbeSockets::reply_to_ping(const PingWay& way, std::vector<IpAddress> about) {
    const InterfaceState state = interfaces_.state(way.interface);
    const auto sent = arp_.send(ping_packet(
        state.index, way.through,
        {way.from, way.host, way.token, ping_mark(mark_), std::move(about), state.mac, true}));
    if (!sent) not_sent("reply to a ping", way.interface, sent.error());
}

// The kernel's route may wait for a slow proxy, or end in this host's firewall. So the ping also
// goes straight to each device that may be the proxy.
bool ProbeSockets::ping_host(const PingWay& way, std::vector<IpAddress> about) {
    const InterfaceState state = interfaces_.state(way.interface);
    const std::optional<IpAddress> source = interfaces_.source_for(way.host, way.interface);
    if (state.infiniband || !source || unsure_.contains(*source)) return true;
    const wire::Knock ping{*source,          way.host,         token_,
                           ping_mark(mark_), std::move(about), state.mac};
    route(ping, way.interface);
    const std::vector<MacAddress> proxies = possible_proxies(way.host, way.interface);
    return std::ranges::all_of(proxies, [&](const MacAddress& proxy) {
        const auto sent = arp_.send(ping_packet(state.index, proxy, ping));
        if (!sent) not_sent("send a ping", way.interface, sent.error());
        return sent.has_value();
    });
}

// A ping that cannot leave this way stops no takeover: it may be the dead host's queue that is
// full.
void ProbeSockets::route(const wire::Knock& ping, const std::string& interface) {
    const runtime::SocketAddress to =
        runtime::socket_address(ping.to, 0, interfaces_.state(interface).index);
    runtime::UniqueFd& raw = to_hosts_[ping.to.family];
    if (!raw)
        raw = runtime::UniqueFd(
            ::socket(to.any.sa_family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_RAW));
    if (!raw) return not_sent("send a ping", interface, Error{std::strerror(errno)});
    const auto bytes = wire::encode_ping(ping);
    ::sendto(raw.get(), bytes.data(), bytes.size(), 0, &to.any, runtime::size_of(to));
}

bool ProbeSockets::send_question(const SendHolderQuestion& action) {
    const auto& [address, interface] = action.where;
    const InterfaceState state = interfaces_.state(interface);
    if (state.index == 0) return false;
    try {
        if (!knock_replies_)
            knock_replies_.emplace(process_.loop(), PacketSocket::Kind::kKnockReplies,
                                   [this](int on, const MacAddress& from,
                                          std::span<const std::uint8_t> bytes) noexcept {
                                       knock_reply(on, from, bytes);
                                   });
    } catch (const std::runtime_error& error) {
        not_sent("send a ping", interface, Error{error.what()});
        return false;
    }
    const auto if_sure = [&](const std::optional<IpAddress>& own) {
        return own && own != address && !unsure_.contains(*own) ? own : std::nullopt;
    };
    const auto port = ports_.find(address);
    const Asker asker{.interface = state.index,
                      .mac = state.mac,
                      .neighbour = if_sure(interfaces_.neighbour_of(address, interface)),
                      .source = if_sure(interfaces_.source_for(address, interface)),
                      .mark = mark_,
                      .token = token_,
                      .port = port == ports_.end() ? wire::kSshPort : port->second};
    const std::optional<LinkPacket> packet = holder_packet(asker, address, action.question);
    if (!packet) return true;
    const auto sent = arp_.send(*packet);
    if (!sent) not_sent("ask a host for its address", interface, sent.error());
    return sent.has_value();
}

void ProbeSockets::carry_out(const SendArpAnswer& action) {
    if (const std::optional<Pinged>& ping = action.ping)
        return gather(
            {action.where.interface, action.to_ip, true, ping->at, ping->token, ping->through},
            action.where.address);
    const MacAddress mac = interfaces_.state(action.where.interface).mac;
    const int index = interfaces_.state(action.where.interface).index;
    if (!action.where.address.is_v4()) {
        wire::NdpPacket answer =
            wire::ndp_announcement(mac, action.where.address, runtime::forwards_ipv6(index));
        if (action.is_marked) answer.mark = mark_;
        // A fabric may keep an advertisement to all nodes from the host that has asked.
        send_ndp(action.where.interface, answer, action.to);
        return;
    }
    wire::ArpPacket answer = wire::arp_answer(mac, action.where.address, action.to, action.to_ip);
    if (action.is_marked) answer.target_mac = mark_;
    send_arp(action.where.interface, action.to, answer);
}

void ProbeSockets::carry_out(const AskControl& action) {
    const InterfaceState state = interfaces_.state(action.interface);
    // Heartbeats and ping nodes may do as well.
    if (!(state.gateway && state.address) && !(state.gateway_v6 && state.link_local))
        return on_input_(NoGateway{action.interface});
    if (state.gateway && state.address)
        send_arp(action.interface, wire::kBroadcastMac,
                 wire::arp_question(state.mac,
                                    unsure_.contains(*state.address) ? IpAddress() : *state.address,
                                    *state.gateway));
    if (state.gateway_v6 && state.link_local)
        send_ndp(action.interface,
                 wire::ndp_question(state.mac, *state.link_local, *state.gateway_v6));
}

}  // namespace hb::comm
