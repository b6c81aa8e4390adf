// A virtual IP address. hb-resource adds it itself, and the gate asks the network for it.
#include <algorithm>

#include "common/config/address_spec.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/groups/call_settings.hpp"
#include "daemons/hb-resource/kinds/resource_kind.hpp"

namespace hb::resource {

namespace {

class AddressKind final : public ResourceKind {
  public:
    AddressKind(HostServices& host, const config::Resource& written, config::AddressSpec spec)
        : ResourceKind(host, written), spec_(std::move(spec)) {}

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName&) const override {
        RunnerResource result = configured_calls(settings, written_, {});
        result.together = true;
        result.alone = true;
        result.is_address = true;
        result.monitor.trusted = true;
        result.monitor.is_service = false;
        result.identity = spec_.address.to_string();
        result.copies = Copies::kAddress;
        return result;
    }

    void run(std::uint64_t id, const RunOperation& operation, const GroupName&) override {
        if (operation.of_copy && is_hosts_own())
            return host_.answer({id, OperationDone::Outcome::kUnknown,
                                 "the address belongs to the host itself, not to the cluster"});
        host_.addresses().run({id, operation.operation, spec_, runtime::now() + operation.timeout});
    }

    [[nodiscard]] std::optional<Evidence> evidence() const override {
        const Result<PlacedAddress> place = host_.addresses().place(spec_);
        if (!place) return std::nullopt;
        const KernelLink* const link = host_.addresses().kernel().link(place->interface);
        return link == nullptr ? Evidence{*place} : Evidence{*place, link->mac, link->can_arp};
    }

    [[nodiscard]] Result<void> fitness() const override {
        const Result<PlacedAddress> place = host_.addresses().place(spec_);
        if (!place) return std::unexpected(place.error());
        return {};
    }

    Concern keep_running() override {
        host_.addresses().hold(spec_);
        return Concern::kNone;
    }
    void leave_alone() override { host_.addresses().let_be(spec_); }
    void announce() override { host_.addresses().announce(spec_); }

  private:
    // The address belongs to the host if a lease or a router has assigned it, or if it is where LVS
    // keeps it: on a dummy or a tunnel.
    [[nodiscard]] bool is_hosts_own() const {
        const KernelTable& kernel = host_.addresses().kernel();
        return std::ranges::any_of(kernel.find(spec_.address), [&](const KernelAddress& found) {
            const KernelLink* const link = kernel.link(found.link);
            if (link != nullptr && link->name.starts_with(kDrainInterface)) return false;
            const bool is_hidden = link != nullptr && !link->can_arp && link->name != "lo";
            return found.valid.has_value() || (is_hidden && spec_.interface.empty());
        });
    }

    config::AddressSpec spec_;
};

}  // namespace

std::shared_ptr<ResourceKind> make_address(HostServices& host, const config::Resource& written) {
    const auto spec = config::address_of(written);
    return spec ? std::make_shared<AddressKind>(host, written, *spec) : nullptr;
}

}  // namespace hb::resource
