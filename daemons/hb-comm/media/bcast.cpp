// bcast: to the broadcast address of the host's own subnet, read again whenever the addresses of
// the interface change. A firewall may let in heartbeats only to that address.
#include <fmt/format.h>

#include "daemons/hb-comm/media/udp_medium.hpp"

namespace hb::comm {
namespace {

class Bcast final : public UdpMedium {
  public:
    Bcast(const MediumContext& context, LinkId id, const LinkPlan& plan)
        : UdpMedium(context, id, plan, "bcast") {}

  private:
    Result<void> prepare(int) override {
        log(Level::kInfo, "medium-started",
            fmt::format("UDP Broadcast heartbeat started on port {0} ({0}) interface {1}",
                        plan().port, plan().interface));
        return {};
    }
    // Without an address the limited broadcast still reaches this link.
    std::vector<runtime::SocketAddress> destinations() const override {
        return {to(interface().broadcast.value_or(IpAddress::v4(0xffffffff)))};
    }
};

}  // namespace

std::unique_ptr<Medium> make_bcast(const MediumContext& context, LinkId id, const LinkPlan& plan) {
    return std::make_unique<Bcast>(context, id, plan);
}

}  // namespace hb::comm
