// The answers of BIRD and FRR, in part of which a neighbour has a say.
#include "common/base/assert.hpp"
#include "daemons/helpers/hb-bgp/dialect.hpp"
#include "proto/codec.hpp"

int fuzz_bgp(const std::uint8_t* data, std::size_t size) {
    namespace bgp = hb::bgp;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const bgp::Ask ask = [&](const std::string&) { return std::string(text); };
    for (const bgp::Dialect* dialect : {&bgp::kBird, &bgp::kFrr}) {
        static_cast<void>(dialect->is_whole(text));
        static_cast<void>(dialect->announced(ask, {{"10.77.0.254", {.ipv4 = true}}}, {}));
        const hb::BgpState state = bgp::state_of_sessions(
            *dialect, ask, bgp::sessions_that_count(dialect->sessions(ask), {}), {hb::IpAddress{}});
        HB_ASSERT(hb::proto::decode<hb::BgpState>(hb::proto::encode(state)));
    }
    return 0;
}
