// bcast: to the broadcast address of the host's own subnet, read again whenever the addresses of
// the interface change. BroadcastReach says when a copy goes to 255.255.255.255.
#include <fmt/format.h>

#include <algorithm>

#include "common/runtime/system_clock.hpp"
#include "daemons/hb-comm/links/broadcast_reach.hpp"
#include "daemons/hb-comm/media/udp_medium.hpp"

namespace hb::comm {
namespace {

class Bcast final : public UdpMedium {
  public:
    Bcast(const MediumContext& context, LinkId id, const LinkPlan& plan)
        : UdpMedium(context, id, plan, "bcast"), reach_(runtime::now()) {}

    bool hear(const FrameHeader& header, SentTo sent_to) override {
        return reach_.hear(header, sent_to == SentTo::kLimitedBroadcast, patience(),
                           runtime::now());
    }

  private:
    Result<void> prepare(int) override {
        log(Level::kInfo, "medium-started",
            fmt::format("UDP Broadcast heartbeat started on port {0} ({0}) interface {1}",
                        plan().port, plan().interface));
        return {};
    }
    // Without an address the limited broadcast still reaches this link.
    std::vector<runtime::SocketAddress> destinations() const override {
        const runtime::SocketAddress limited = to(IpAddress::v4(INADDR_BROADCAST));
        const std::optional<IpAddress>& subnet = interface().broadcast;
        if (!subnet || *subnet == IpAddress::v4(INADDR_BROADCAST)) return {limited};
        if (!has_second_destination()) return {to(*subnet)};
        return {to(*subnet), limited};
    }
    bool has_second_destination() const override {
        return reach_.needs_limited(patience(), runtime::now());
    }
    // Peers find each other within two of these, which is before deadtime if keepalive allows it.
    Duration patience() const {
        const config::Settings& settings = context().settings;
        return std::max(settings.deadtime / 4, settings.keepalive * 3 / 2);
    }

    BroadcastReach reach_;
};

}  // namespace

std::unique_ptr<Medium> make_bcast(const MediumContext& context, LinkId id, const LinkPlan& plan) {
    return std::make_unique<Bcast>(context, id, plan);
}

}  // namespace hb::comm
