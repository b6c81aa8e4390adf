// ProbeSockets: questions and answers about addresses on the network of this host, by ARP and by
// neighbour discovery.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "common/log/rate_limiter.hpp"
#include "common/net/holder_packets.hpp"
#include "common/net/packet_socket.hpp"
#include "daemons/hb-comm/core/comm_core.hpp"
#include "daemons/hb-comm/links/interface_table.hpp"
#include "daemons/hb-comm/probes/ndp_groups.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"

namespace hb::comm {

class ProbeSockets {
  public:
    using OnInput = std::function<void(CommInput)>;

    // `mark`: of the questions of this cluster's nodes. Throws std::runtime_error: no packet
    // socket.
    ProbeSockets(skeleton::Process& process, const InterfaceTable& interfaces, MacAddress mark,
                 const config::Settings& settings, OnInput on_input);

    [[nodiscard]] bool read_all();  // false: some packets were lost
    void listen_for(const ipc::Watch& watch);
    void interface_changed() { ndp_groups_.interface_changed(); }
    void carry_out(const SendArpProbe& action);
    void carry_out(const SendHolderQuestion& action);
    void carry_out(const SendArpAnswer& action);
    void carry_out(const AskControl& action);

  private:
    struct PingWay {
        std::string interface;
        IpAddress host;
        bool is_reply = false;  // the rest is then from that host's ping
        IpAddress from = {};
        std::uint32_t token = 0;
        MacAddress through = {};
        auto operator<=>(const PingWay&) const = default;
    };

    void arp(int interface, std::span<const std::uint8_t> bytes);
    void ndp(int interface, const MacAddress& from, std::span<const std::uint8_t> bytes);
    void ping(int interface, const MacAddress& from, std::span<const std::uint8_t> bytes);
    void knock_reply(int interface, const MacAddress& from, std::span<const std::uint8_t> bytes);
    // Of the default gateway for the family of `like`, once it has been heard.
    [[nodiscard]] std::optional<MacAddress> gateway_mac(const IpAddress& like,
                                                        const std::string& interface) const;
    [[nodiscard]] std::vector<MacAddress> possible_proxies(const IpAddress& like,
                                                           const std::string& interface) const;
    template <typename Packet>
    void pass_on(ArpSeen seen, const Packet& packet);
    bool send_question(const SendHolderQuestion& action);
    void gather(const PingWay& way, const IpAddress& about);
    void send_gathered();
    void reply_to_ping(const PingWay& way, std::vector<IpAddress> about);
    bool ping_host(const PingWay& way, std::vector<IpAddress> about);
    void route(const wire::Knock& ping, const std::string& interface);
    bool send_arp(const std::string& interface, const MacAddress& to,
                  const wire::ArpPacket& packet);
    bool send_ndp(const std::string& interface, const wire::NdpPacket& packet,
                  const MacAddress& to = wire::kBroadcastMac);
    bool send_probe(const SendArpProbe& probe);
    void not_sent(const char* what, const std::string& interface, const Error& why);

    skeleton::Process& process_;
    const InterfaceTable& interfaces_;
    const MacAddress mark_;
    const config::Settings& settings_;
    const std::uint32_t token_;
    OnInput on_input_;
    log::RateLimiter faults_;  // by interface
    PacketSocket arp_;
    PacketSocket ndp_;
    PacketSocket pings_;
    // Strangers' packets can pass its filter, so it is opened only when it is first needed.
    std::optional<PacketSocket> knock_replies_;
    std::map<IpAddress::Family, runtime::UniqueFd> to_hosts_;  // raw sockets, which only send
    NdpGroups ndp_groups_;
    std::map<PlacedAddress, MacAddress> gateways_;
    std::map<IpAddress, std::uint16_t> ports_;
    std::set<IpAddress> unsure_;  // L13: a question in their name would announce them
    std::map<PingWay, std::vector<IpAddress>> gathered_;  // what the next pings name
    runtime::Timer sender_;
};

}  // namespace hb::comm
