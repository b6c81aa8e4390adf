// The output of drbdsetup and drbdadm, in part of which the peer has a say.
#include "common/base/assert.hpp"
#include "daemons/agents/hb-drbd/events.hpp"
#include "daemons/agents/hb-drbd/options.hpp"
#include "daemons/agents/hb-drbd/orders.hpp"
#include "daemons/lib/shared/data/driver.hpp"

int fuzz_drbd(const std::uint8_t* data, std::size_t size) {
    namespace drbd = hb::drbd;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const drbd::State state = drbd::state_of(text, {"r0"});
    const auto status = hb::resource::parse_driver_status(drbd::status_lines(state));
    HB_ASSERT(status && status->mirror == state.mirror && status->progress == state.progress);
    static_cast<void>(drbd::concerns(text, {"r0"}));
    static_cast<void>(drbd::has_own_writes(text));
    static_cast<void>(drbd::resources_in(text, "drbd0"));
    static_cast<void>(
        drbd::kernel_commands({"disconnect"}, {"r0", state, size % 2 == 0, std::string(text)}));
    const drbd::Options options = drbd::parse_options(text);
    static_cast<void>(drbd::weaknesses(options, size % 2 == 0));
    static_cast<void>(drbd::weaknesses_of_file(options));
    return 0;
}
