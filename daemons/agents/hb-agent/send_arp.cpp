// SendArp: announces an address on an interface that need not have it.
#include <fmt/format.h>

#include "common/config/address_spec.hpp"
#include "daemons/agents/hb-agent/announcing.hpp"
#include "daemons/agents/hb-agent/local_addresses.hpp"
#include "daemons/agents/hb-agent/marker.hpp"

namespace hb::agent {
namespace {

constexpr std::string_view kSendArpAgent = "SendArp";

Result<resource::Announce> announcement(const Call& call) {
    const auto here = LocalAddresses::open(call.deadline);
    if (!here) return std::unexpected(here.error());
    const std::string& nic = call["nic"];
    const std::string device = nic.substr(0, nic.find(':'));
    const KernelLink* const link = (*here)->kernel().link(device);
    if (link == nullptr) return failure(fmt::format("the interface {} does not exist", device));
    if (!link->up) return failure(fmt::format("{} is down", device));
    if (!link->can_arp) return failure(fmt::format("the interface {} does not use ARP", device));
    const IpAddress address = *IpAddress::parse(call["ip"]);
    if ((*here)->kernel().find(address).empty())
        say(fmt::format("announcing {}, although this host does not have that address",
                        call["ip"]));
    return resource::Announce{address, link->index, link->mac, link->infiniband};
}

Answer start_send_arp(const Call& call) {
    const Marker marker(kSendArpAgent, call);
    if (marker.is_set()) return {};
    const auto what = announcement(call);
    if (!what) return {Code::kGenericError, what.error().text};
    const Answer announced = call.yes("background") ? Announcing(kSendArpAgent, call).begin({*what})
                                                    : announce_to_the_end({*what});
    if (announced.code != Code::kSuccess) return announced;
    say(fmt::format("announcing {} on {} at {}", call["ip"], call["nic"], what->mac.to_string()));
    return marker.set();
}

Answer stop_send_arp(const Call& call) {
    const Answer ended = Announcing(kSendArpAgent, call).end();
    return ended.code == Code::kSuccess ? Marker(kSendArpAgent, call).clear() : ended;
}

Answer monitor_send_arp(const Call& call) {
    if (Marker(kSendArpAgent, call).is_set()) return {};
    return {Code::kNotRunning, {}};
}

}  // namespace

const Agent kSendArpActions = {kSendArpAgent, start_send_arp, stop_send_arp, monitor_send_arp};

}  // namespace hb::agent
