// bcast: to every host on the link of the interface, by 255.255.255.255. The broadcast address of a
// subnet would reach only nodes that have the same subnet and netmask at that moment.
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
    std::vector<runtime::SocketAddress> destinations() const override {
        return {to(IpAddress::v4(INADDR_BROADCAST))};
    }
};

}  // namespace

std::unique_ptr<Medium> make_bcast(const MediumContext& context, LinkId id, const LinkPlan& plan) {
    return std::make_unique<Bcast>(context, id, plan);
}

}  // namespace hb::comm
