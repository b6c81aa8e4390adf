// The pages of a peer's list of connections, between changes of the owner. Whatever they say, only
// the clients of an address that this node holds are sent a packet.
#include "common/base/assert.hpp"
#include "common/wire/page_seal.hpp"
#include "daemons/helpers/hb-connections/connections_core.hpp"
#include "tests/fuzz/input.hpp"

int fuzz_connections(const std::uint8_t* data, std::size_t size) {
    using namespace hb;
    using namespace hb::connections;
    const IpAddress address = IpAddress::v4(0x0a000005);
    ConnectionsCore core;
    ConnectionsCore::Out out;
    MonoTime now{};
    bool is_here = false;
    core.configure({.self = node_id(0), .groups = {{"web", {address}}}}, now, out);
    for (fuzz::Input input(data, size); !input.empty(); now += 100ms, out.clear()) {
        const unsigned holder = input.byte() % 4U;
        is_here = holder == 0;
        ipc::GroupHolders known;
        if (holder != 3) known.holders.push_back({"web", node_id(holder)});
        core.holders_are(known, now, out);
        const std::string bytes = input.text(input.byte());
        HB_ASSERT(!wire::open_page(bytes, {std::string(limits::kPageKeyBytes, 'k')}));
        if (const auto page = decode_page(bytes)) {
            HB_ASSERT(decode_page(encode_page(*page)) == page);
            core.heard(node_id(1), *page, now, out);
        }
        for (const ConnectionsAction& action : out)
            if (const auto* wake = std::get_if<Wake>(&action))
                for (const TcpConnection& connection : wake->clients)
                    HB_ASSERT(is_here && connection.address == address);
    }
    return 0;
}
