// How addresses of groups are put behind an address of the host that came later. Pure.
//
// The kernel has no command for it: they are removed and added again, and meanwhile each is there
// as a /32, so that it never ceases to answer and the interface never loses its last address, which
// would cost it all routes.
#pragma once

#include <vector>

#include "daemons/lib/shared/addresses/address_agent.hpp"

namespace hb::resource {

// `ours`: every address of groups in one IPv4 subnet of one interface. The steps are to be carried
// out in this order; their numbers are the caller's to give.
[[nodiscard]] std::vector<AddressRequest> steps_behind(std::vector<KernelAddress> ours);

}  // namespace hb::resource
