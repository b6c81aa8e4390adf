// NetListener: hears what comes from the wire, before the packet filter, and asks who has an
// address: ARP and neighbour discovery. Over one packet socket; needs CAP_NET_RAW.
//
// It asks from an address of this host's own, as any host does that wants to talk: a probe from
// nobody would look like a second taker to the gates of the other nodes.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>

#include "common/base/ip_address.hpp"
#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/net/holder_packets.hpp"
#include "common/net/local_interfaces.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::hactl {

struct HeardPacket {
    int interface = 0;
    MacAddress from;
    bool sent_here = false;               // it leaves this host
    std::span<const std::uint8_t> bytes;  // from the IP header on
};

struct HeardAnswer {
    int interface = 0;
    IpAddress address;
    MacAddress by;
    HolderAnswer kind{};
    bool is_reply = false;  // to a ping or SYN
};

class NetListener {
  public:
    [[nodiscard]] static Result<NetListener> open();

    [[nodiscard]] Result<void> ask(const LocalInterface& interface, const IpAddress& own,
                                   const IpAddress& target);
    void ask(const Asker& asker, const IpAddress& target, const HolderQuestion& question);
    [[nodiscard]] std::uint32_t token() const { return token_; }  // for an Asker

    // IP packets to `heard`, answers to answers(), until `end`. `answered` does not get those to
    // the questions of the kernel or of hb-comm.
    using OnPacket = std::function<void(const HeardPacket&)>;
    using OnAnswer = std::function<void(const HeardAnswer&)>;
    void listen(MonoTime end, const OnPacket& heard, const OnAnswer& answered = {});

    // Who said "that is me" on an interface, but for this host.
    [[nodiscard]] std::set<MacAddress> answers(int interface, const IpAddress& address) const;
    [[nodiscard]] unsigned missed() const;  // packets that came too fast, since the last call

  private:
    explicit NetListener(runtime::UniqueFd socket);
    [[nodiscard]] Result<void> send(LinkPacket packet);
    void take(std::uint16_t protocol, const HeardPacket& packet, const OnPacket& heard,
              const OnAnswer& answered);
    void note(const HeardAnswer& answer, const OnAnswer& answered);

    runtime::UniqueFd socket_;
    std::uint32_t token_;
    std::set<std::pair<int, IpAddress>> asked_by_another_;  // after this object's last question
    std::map<std::pair<int, IpAddress>, std::set<MacAddress>> answers_;
};

}  // namespace hb::hactl
