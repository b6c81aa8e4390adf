// The commands of drbdsetup that carry an order to the kernel. Pure.
//
// drbdadm would do this too, but only while all of drbd.conf is valid, and drbdadm of DRBD 9 passes
// wrong arguments for `outdate`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "daemons/agents/hb-drbd/events.hpp"

namespace hb::drbd {

struct KernelResource {
    std::string name;
    State state;
    bool is_drbd_9 = false;
    std::string shown = {};  // by `drbdsetup show`; only `disconnect` in DRBD 8.4 needs it
};

// `order` is a verb of drbdadm with its options. The result is empty if the kernel does not know
// enough for it.
[[nodiscard]] std::vector<Words> kernel_commands(const Words& order,
                                                 const KernelResource& resource);

}  // namespace hb::drbd
