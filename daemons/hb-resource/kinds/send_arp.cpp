// SendArp: a service whose address is announced again when two parts of the cluster have merged.
#include "daemons/hb-resource/kinds/service.hpp"

namespace hb::resource {
namespace {

class SendArpKind final : public Service {
  public:
    SendArpKind(HostServices& host, const config::Resource& written, PlacedAddress place)
        : Service(host, written), place_(std::move(place)) {}

    void announce() override { host_.addresses().announce_foreign(place_); }

  private:
    PlacedAddress place_;
};

}  // namespace

std::shared_ptr<ResourceKind> make_send_arp(HostServices& host, const config::Resource& written) {
    constexpr auto kRole = config::ResourceRole::kSendArp;
    if (config::role_of(written) != kRole) return nullptr;
    const auto agent = config::find_agent(written, host.directories());
    const auto address = IpAddress::parse(parameter_of(agent, kRole, "ip").value_or(""));
    const std::string nic = parameter_of(agent, kRole, "nic").value_or("");
    if (!address) return nullptr;
    return std::make_shared<SendArpKind>(host, written,
                                         PlacedAddress{*address, nic.substr(0, nic.find(':'))});
}

}  // namespace hb::resource
