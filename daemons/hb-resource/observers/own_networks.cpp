#include "daemons/hb-resource/observers/own_networks.hpp"

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>

#include <set>

#include "common/config/address_spec.hpp"

namespace hb::resource {

std::vector<OwnNetwork> own_networks(const config::Settings& settings, const KernelTable& kernel) {
    std::vector<OwnNetwork> all;
    std::set<IpAddress> floating;
    for (const config::AddressSpec& spec : config::group_addresses(settings))
        floating.insert(spec.address);
    for (const KernelAddress* const one : kernel.addresses_by_age()) {
        const KernelLink* const link = kernel.link(one->link);
        // IPv6 uses the flag of a secondary address for one that changes every day.
        if (link == nullptr || !link->can_arp || one->scope != RT_SCOPE_UNIVERSE ||
            one->secondary || (one->flags & IFA_F_TEMPORARY) != 0 ||
            floating.contains(one->address))
            continue;
        all.push_back({{one->address, link->name}, one->prefix, link->mac});
    }
    return all;
}

}  // namespace hb::resource
