// InterfaceWatch: the kernel's interfaces, their addresses (IPv4, and link-local ones of IPv6) and
// default gateways.
//
// The constructor reads everything once; after that every change is told, by interface name.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/config/settings.hpp"
#include "common/net/kernel_watch.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-comm/links/interface_table.hpp"

namespace hb::comm {

class InterfaceWatch {
  public:
    using OnChange = std::move_only_function<void(const std::string& interface) noexcept>;

    // Throws std::runtime_error when the kernel does not answer.
    InterfaceWatch(runtime::EventLoop& loop, const config::Settings& settings, OnChange on_change);

    // After a reload: groups may have other addresses.
    void configure(const config::Settings& settings);

    [[nodiscard]] const InterfaceTable& table() const { return table_; }

  private:
    InterfaceTable table_;
    OnChange on_change_;
    runtime::Defer tell_;
    std::unique_ptr<KernelWatch> kernel_;
};

}  // namespace hb::comm
