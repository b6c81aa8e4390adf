#include "daemons/hb-resource/ownership/peer_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/net/kernel_table.hpp"

namespace hb::resource {
namespace {

constexpr std::string_view kPeerAddressesHeading = "ha-suite peer-addresses 1";

std::vector<PlacedAddress> places_of(const Situation& known, std::vector<IpAddress> theirs,
                                     bool are_of_one_host) {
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
            if (are_of_one_host) break;
        }
    }
    return places;
}

}  // namespace

std::vector<PlacedAddress> own_places_of(const Situation& known, NodeId peer) {
    const PeerFacts& facts = known.peers.at(peer);
    if (facts.report && !facts.report->own_addresses.empty())
        return places_of(known, facts.report->own_addresses, /*are_of_one_host=*/true);
    std::vector<IpAddress> configured;
    for (const config::Medium& link : known.s.config.media)
        if (const auto address = IpAddress::parse(link.peer)) configured.push_back(*address);
    return places_of(known, std::move(configured), /*are_of_one_host=*/false);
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

Result<AddressesByNode> parse_peer_addresses(std::string_view text) {
    if (take_until(text, '\n') != kPeerAddressesHeading) return failure("unknown format");
    AddressesByNode all;
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        const std::string node(take_until(line, ' '));
        const auto address = IpAddress::parse(line);
        if (!address) return failure("each line after the first should have a node and an address");
        all[node].push_back(*address);
    }
    return all;
}

PingTargets::PingTargets(const Situation& known, Outbox& outbox) : known_(known), outbox_(outbox) {
    if (!known.s.dropped.g8_saved)
        told_ = outbox.recall(StateFile::kPeerAddresses, parse_peer_addresses);
}

void PingTargets::learn(NodeId peer, const Report& report) {
    std::vector<IpAddress>& last = told_[known_.name_of(peer)];
    // A node that has just started has yet to read its kernel's tables. One that has read them and
    // tells no address may have gone back to 0.5.0.
    const bool is_early = report.own_addresses.empty() && report.macs.empty();
    if (is_early || report.own_addresses == last) return;
    last = report.own_addresses;
    std::string text = fmt::format("{}\n", kPeerAddressesHeading);
    for (const std::string& node : known_.s.config.nodes)
        for (const IpAddress& address : told_[node])
            text += fmt::format("{} {}\n", node, address.to_string());
    outbox_.after_publish(ipc::Store{StateFile::kPeerAddresses, std::move(text)});
}

bool PingTargets::has_met(NodeId peer) const {
    return known_.peers.at(peer).report ||
           (known_.s.generations && known_.s.generations->contains(peer));
}

bool PingTargets::has_told(NodeId peer) const {
    const auto told = told_.find(known_.name_of(peer));
    return told != told_.end() && !told->second.empty();
}

std::vector<PlacedAddress> PingTargets::of(NodeId peer) const {
    if (has_met(peer) && !has_told(peer) && !known_.s.dropped.g18_ucast) return {};
    std::vector<PlacedAddress> all = own_places_of(known_, peer);
    if (has_told(peer))
        all.append_range(
            places_of(known_, told_.at(known_.name_of(peer)), /*are_of_one_host=*/true));
    return all;
}

}  // namespace hb::resource
