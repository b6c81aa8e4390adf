#include "daemons/lib/shared/addresses/address_order.hpp"

#include <algorithm>

namespace hb::resource {

std::vector<AddressRequest> steps_behind(std::vector<KernelAddress> ours) {
    std::vector<AddressRequest> steps;
    if (ours.empty()) return steps;
    // The primary goes last: else the kernel would promote one of ours, not the host's.
    std::ranges::stable_partition(ours, &KernelAddress::secondary);
    const auto alone = [](KernelAddress address) {
        address.prefix = 32;
        address.broadcast.reset();
        address.secondary = false;
        return address;
    };
    steps.push_back({0, AddressRequest::What::kPromote, alone(ours.front())});
    for (const KernelAddress& each : ours)
        steps.push_back({0, AddressRequest::What::kAdd, alone(each)});
    for (const KernelAddress& each : ours)
        steps.push_back({0, AddressRequest::What::kDelete, each});
    for (KernelAddress again : ours) {
        again.secondary = false;
        steps.push_back({0, AddressRequest::What::kAdd, std::move(again)});
    }
    for (const KernelAddress& each : ours)
        steps.push_back({0, AddressRequest::What::kDelete, alone(each)});
    return steps;
}

}  // namespace hb::resource
