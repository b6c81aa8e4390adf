#include "daemons/hb-resource/ownership/peer_hosts.hpp"

#include <algorithm>

#include "common/net/kernel_table.hpp"

namespace hb::resource {

std::vector<PlacedAddress> own_places_of(const Situation& known, NodeId peer) {
    std::vector<IpAddress> theirs;
    const PeerFacts& facts = known.peers.at(peer);
    const bool has_told = facts.report && !facts.report->own_addresses.empty();
    if (has_told)
        theirs = facts.report->own_addresses;
    else
        for (const config::Medium& link : known.s.config.media)
            if (const auto address = IpAddress::parse(link.peer)) theirs.push_back(*address);
    // Each host with Docker has the same address on a bridge of its own.
    std::erase_if(theirs, [&](const IpAddress& address) {
        return std::ranges::any_of(
            known.networks, [&](const OwnNetwork& own) { return own.place.address == address; });
    });
    std::vector<PlacedAddress> places;
    for (const OwnNetwork& own : known.networks) {
        if (std::ranges::contains(places, own.place.interface, &PlacedAddress::interface)) continue;
        for (const IpAddress& address : theirs) {
            if (!same_subnet(address, own.place.address, own.prefix)) continue;
            places.push_back({address, own.place.interface});
            if (has_told) break;
        }
    }
    return places;
}

bool may_be_mac_of(const Situation& known, NodeId peer, const MacAddress& mac) {
    return known.node_with(mac).value_or(peer) == peer;
}

void describe_own_addresses(const Situation& known, Report& report) {
    for (const OwnNetwork& own : known.networks) {
        if (report.own_addresses.size() == Report::kMostOwnAddresses ||
            (report.macs.size() >= limits::kMacs && !report.macs.contains(own.mac)))
            return;
        report.own_addresses.push_back(own.place.address);
        report.macs.insert(own.mac);
    }
}

}  // namespace hb::resource
