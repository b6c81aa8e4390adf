#include "tools/hactl/operate/sign_of_life.hpp"

#include <fmt/format.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <set>

#include "common/base/text.hpp"
#include "common/config/checks/check_addresses.hpp"
#include "common/config/shown_names.hpp"
#include "tools/hactl/host/address_in_use.hpp"
#include "tools/hactl/host/check_pings.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

void add_addresses_of(const std::string& host, std::set<IpAddress>& all) {
    addrinfo* first = nullptr;
    if (::getaddrinfo(host.c_str(), nullptr, nullptr, &first) != 0) return;
    for (const addrinfo* each = first; each != nullptr; each = each->ai_next) {
        std::array<char, NI_MAXHOST> digits{};
        ::getnameinfo(each->ai_addr, each->ai_addrlen, digits.data(), digits.size(), nullptr, 0,
                      NI_NUMERICHOST);
        // A cloned /etc/hosts may give the peer's name the address 127.0.1.1.
        const std::string text = digits.data();
        if (const auto address = IpAddress::parse(text);
            address && !text.starts_with("127.") && text != "::1")
            all.insert(*address);
    }
    ::freeaddrinfo(first);
}

std::set<IpAddress> addresses_of_hosts(const config::Loaded& loaded, const ClusterStatus& status,
                                       NodeSet silent) {
    const config::SharedFile* const ha_cf = loaded.texts.find("ha.cf");
    const std::string text = ha_cf != nullptr ? ha_cf->text : "";
    const auto lines = split(text, '\n');
    const bool are_all_peers = silent.size() + 1 == status.nodes.size();
    std::set<IpAddress> all;
    for (const NodeId node : silent) {
        const std::string& name = status.nodes.at(rank(node)).name;
        add_addresses_of(name, all);
        for (const config::Medium& medium : loaded.settings.media) {
            const std::size_t line = medium.position.line - 1;
            const bool is_marked = line < lines.size() && lines[line].ends_with("# " + name);
            if (!medium.peer.empty() && (are_all_peers || is_marked))
                add_addresses_of(medium.peer, all);
        }
    }
    return all;
}

}  // namespace

std::string sign_of_life(const config::Loaded& loaded, const std::string& config_dir,
                         const ClusterStatus& status, NodeSet silent) {
    const HostFacts here = facts_of_this_host(config_dir).value_or(HostFacts{});
    config::Settings unserved = loaded.settings;
    const config::ShownNames names(loaded.settings);
    std::erase_if(unserved.groups, [&](const config::Group& group) {
        const auto now =
            std::ranges::find(status.groups, names.shown(group.name), &GroupSummary::name);
        return now == status.groups.end() || (now->owner && now->state != GroupState::kStopped);
    });
    std::vector<config::AddressSpec> asked = config::group_addresses(unserved);
    std::vector<std::string> pinged;
    for (const IpAddress& address : addresses_of_hosts(loaded, status, silent)) {
        if (config::holder_of(address, here) != nullptr) continue;
        asked.push_back({.address = address});
        pinged.push_back(address.to_string());
    }
    // A firewall may drop pings, and no neighbour answers for a host behind a router.
    if (const auto answers = ask_for_addresses(asked, here, loaded.settings.gate_ignore);
        !answers.empty())
        return fmt::format("{} answers on {} from the MAC address {}",
                           answers[0].address.to_string(), answers[0].interface,
                           answers[0].by.to_string());
    const std::optional<std::string> answering = first_to_answer(pinged);
    return answering ? *answering + " answers a ping" : "";
}

}  // namespace hb::hactl
