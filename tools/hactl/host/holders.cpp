#include "tools/hactl/host/holders.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

#include "common/model/probe_window.hpp"
#include "common/net/next_hop.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kWindow = probe_window(1s);
// A kernel may have to ask the proxy for this host before it replies. Linux's takes up to 0.8 s.
constexpr Duration kLateReply = 1s;
constexpr std::size_t kMostTried = 4;  // for one address; any further answers stand

using AskedPlace = std::pair<int, IpAddress>;

AskedPlace place_of(const AskedAddress& asked) {
    return {asked.interface->index, asked.address};
}

// Only the routing table is asked for these addresses, which are reserved for documentation.
std::optional<IpAddress> default_gateway(const IpAddress& of_family) {
    return next_hop(IpAddress::parse(of_family.is_v4() ? "198.51.100.1" : "2001:db8:ffff::1")
                        .value_or(IpAddress()));
}

Asker asker_for(const AskedAddress& asked, std::uint32_t token) {
    Asker asker{.interface = asked.interface->index, .mac = asked.interface->mac, .token = token};
    if (asked.own != IpAddress()) asker.neighbour = asked.own;
    asker.port = asked.port;
    // As hb-comm does, it takes the oldest address, because a later one may float, and then the
    // reply may stay on the other host. The kernel lists IPv6 addresses from the newest on.
    std::vector<LocalAddress> by_age = asked.interface->addresses;
    if (!asked.address.is_v4()) std::ranges::reverse(by_age);
    std::ranges::stable_partition(
        by_age, [&](const LocalAddress& own) { return in_network(asked.address, own); });
    const auto own = std::ranges::find_if(by_age, [&](const LocalAddress& each) {
        return each.address.family == asked.address.family && each.address != asked.address;
    });
    if (own != by_age.end()) asker.source = own->address;
    return asker;
}

NetworkKind network_of(const HolderTrial& trial) {
    if (trial.is_decoy_answered()) return NetworkKind::kAnyMac;
    return trial.is_caught() ? NetworkKind::kProxy : NetworkKind::kDirect;
}

class Trials {
  public:
    Trials(NetListener& listener, const std::vector<MacAddress>& proxies)
        : listener_(listener), proxies_(proxies) {}

    void begin(const AskedAddress& asked, const MacAddress& named) {
        const std::optional<IpAddress>& gateway = asked.address.is_v4() ? gateway_ : gateway_v6_;
        if (gateway && gateways_asked_.insert({asked.interface->index, *gateway}).second)
            std::ignore = listener_.ask(*asked.interface, asked.own, *gateway);
        running_.try_emplace(
            place_of(asked), asker_for(asked, listener_.token()),
            HolderTrial(named, as_it_counts(place_of(asked), named, HolderAnswer::kToHost), kWindow,
                        runtime::now()));
    }

    void run() {
        for (MonoTime next = step(); next != kForever; next = step())
            listen(next);
        const auto is_in_use = [](const auto& each) { return each.second.second.is_in_use(); };
        if (!std::ranges::all_of(running_, is_in_use)) listen(runtime::now() + kLateReply);
    }

    [[nodiscard]] const HolderTrial* of(const AskedAddress& asked) const {
        const auto at = running_.find(place_of(asked));
        return at == running_.end() ? nullptr : &at->second.second;
    }

  private:
    void listen(MonoTime until) {
        listener_.listen(
            until, [](const HeardPacket&) {},
            [&](const HeardAnswer& answer) {
                const AskedPlace place{answer.interface, answer.address};
                const auto at = running_.find(place);
                if (at == running_.end()) return;
                HolderTrial& trial = at->second.second;
                // A reply may come back through another card or router than the question took.
                if (answer.is_reply)
                    trial.heard(trial.named(), HolderAnswer::kProof, runtime::now());
                else
                    trial.heard(answer.by, as_it_counts(place, answer.by, answer.kind),
                                runtime::now());
            });
    }

    [[nodiscard]] HolderAnswer as_it_counts(const AskedPlace& place, const MacAddress& by,
                                            HolderAnswer kind) const {
        const std::optional<IpAddress>& gateway = place.second.is_v4() ? gateway_ : gateway_v6_;
        const bool is_gateways = kind == HolderAnswer::kToHost && gateway &&
                                 gateway != place.second &&
                                 listener_.answers(place.first, *gateway).contains(by);
        return is_gateways || std::ranges::contains(proxies_, by) ? HolderAnswer::kOfProxy : kind;
    }

    MonoTime step() {
        MonoTime next = kForever;
        for (auto& [place, each] : running_) {
            auto& [asker, trial] = each;
            for (const HolderQuestion& question : trial.step(runtime::now()))
                listener_.ask(asker, place.second, question);
            next = std::min(next, trial.next_deadline());
        }
        return next;
    }

    NetListener& listener_;
    const std::vector<MacAddress>& proxies_;
    const std::optional<IpAddress> gateway_ = default_gateway(IpAddress());
    const std::optional<IpAddress> gateway_v6_ = default_gateway(wire::unspecified_v6());
    std::set<AskedPlace> gateways_asked_;
    std::map<AskedPlace, std::pair<Asker, HolderTrial>> running_;
};

// A proxy passes pings on, so it stands for a host only if no host has answered for itself.
void note_verdict(const HolderTrial& trial, Holders& holders) {
    const NetworkKind network = network_of(trial);
    if (network < holders.network && !holders.hosts.empty()) return;
    if (network > holders.network && trial.is_in_use()) holders.hosts.clear();
    if (trial.is_in_use()) holders.hosts.push_back(trial.named());
    if (trial.is_in_use() || holders.hosts.empty()) holders.network = network;
}

}  // namespace

std::vector<Holders> find_holders(NetListener& listener, const std::vector<AskedAddress>& asked,
                                  const std::vector<MacAddress>& proxies) {
    std::vector<std::set<MacAddress>> named;
    for (const AskedAddress& each : asked) {
        named.push_back(listener.answers(each.interface->index, each.address));
        named.back().erase(each.interface->mac);
    }
    std::vector<Holders> all(asked.size());
    const auto is_done = [](const std::set<MacAddress>& macs) { return macs.empty(); };
    for (std::size_t round = 0; round < kMostTried && !std::ranges::all_of(named, is_done);
         ++round) {
        Trials trials(listener, proxies);
        for (std::size_t i = 0; i < asked.size(); ++i)
            if (!named[i].empty())
                trials.begin(asked[i], named[i].extract(named[i].begin()).value());
        trials.run();
        for (std::size_t i = 0; i < asked.size(); ++i)
            if (const HolderTrial* const trial = trials.of(asked[i])) note_verdict(*trial, all[i]);
    }
    for (std::size_t i = 0; i < asked.size(); ++i)
        std::ranges::copy(named[i], std::back_inserter(all[i].hosts));
    return all;
}

}  // namespace hb::hactl
