// The source address of routes (IPsrcaddr): a service whose routes are watched, because the kernel
// removes them together with the address, and other programs replace them.
#include <utility>

#include "daemons/hb-resource/kinds/service.hpp"

namespace hb::resource {

namespace {

class SourceKind final : public Service {
  public:
    SourceKind(HostServices& host, const config::Resource& written, const IpAddress& source)
        : Service(host, written), source_(source) {}

    Concern notice(const HostChange& change) override {
        if (change.kind != HostChange::Kind::kKernelTable) return Service::notice(change);
        const KernelTable& kernel = host_.addresses().kernel();
        const bool is_source = kernel.is_source(source_);
        const std::uint64_t losses = kernel.losses_of_source(source_);
        const bool has_lost_one = std::exchange(losses_, losses) != losses;
        const bool has_lost_all = std::exchange(was_source_, is_source) && !is_source;
        return has_lost_one || has_lost_all ? Concern::kMayBeGone : Concern::kNone;
    }

    Concern keep_running() override {
        was_source_ = true;
        return Concern::kNone;
    }

  private:
    IpAddress source_;
    bool was_source_ = false;   // a route had this source at the last look
    std::uint64_t losses_ = 0;  // the number of routes that had lost it by then
};

}  // namespace

std::shared_ptr<ResourceKind> make_source(HostServices& host, const config::Resource& written) {
    const auto given = parameter_of(config::find_agent(written, host.directories()),
                                    config::ResourceRole::kSourceAddress, "ipaddress");
    const auto source = IpAddress::parse(given.value_or(""));
    return source ? std::make_shared<SourceKind>(host, written, *source) : nullptr;
}

}  // namespace hb::resource
