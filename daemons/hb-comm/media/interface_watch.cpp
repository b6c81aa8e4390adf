#include "daemons/hb-comm/media/interface_watch.hpp"

#include <stdexcept>

#include "common/config/address_spec.hpp"

namespace hb::comm {
namespace {

constexpr Duration kFirstAnswer = 5s;

std::set<IpAddress> addresses_of_groups(const config::Settings& settings) {
    std::set<IpAddress> all;
    for (const config::AddressSpec& spec : config::group_addresses(settings))
        all.insert(spec.address);
    return all;
}

}  // namespace

InterfaceWatch::InterfaceWatch(runtime::EventLoop& loop, const config::Settings& settings,
                               OnChange on_change)
    : on_change_(std::move(on_change)), tell_(loop, [this]() noexcept {
          for (const std::string& name : table_.refresh())
              on_change_(name);
      }) {
    auto kernel = KernelWatch::open(loop, {.what = NetlinkWish::kOwnAddressesAndGateways},
                                    [this](const KernelUpdate& update) noexcept {
                                        table_.apply(update);
                                        tell_.schedule();
                                    });
    if (!kernel) throw std::runtime_error(kernel.error().text);
    kernel_ = std::move(*kernel);
    // The media want to know their interfaces before anything else happens.
    while (!table_.synced())
        if (!kernel_->wait(kFirstAnswer))
            throw std::runtime_error(
                "the kernel does not answer the netlink request for the network interfaces");
    table_.set_group_addresses(addresses_of_groups(settings));
    table_.refresh();
}

void InterfaceWatch::configure(const config::Settings& settings) {
    table_.set_group_addresses(addresses_of_groups(settings));
    tell_.schedule();
}

}  // namespace hb::comm
