// IpfailDaemon: the shell of hb-ipfail. IpfailCore decides what is published.
#pragma once

#include "daemons/hb-ipfail/ipfail_core.hpp"
#include "daemons/lib/skeleton/shell.hpp"

namespace hb::ipfail {

class IpfailDaemon final : public skeleton::Shell<IpfailCore, IpfailInput, IpfailAction> {
  public:
    IpfailDaemon(skeleton::Host& host, const ipc::Setup& setup);

    void on_neighbour(ipc::Program neighbour) noexcept override;
    void on_message(ipc::Program from, ipc::Message message) noexcept override;
    void on_neighbour_gone(ipc::Program) noexcept override {}

  private:
    void carry_out(IpfailAction& action) override;
};

}  // namespace hb::ipfail
