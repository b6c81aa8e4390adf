// FenceDaemon: the shell of hb-fence, between hb-resource and the fence agents. FenceCore decides.
#pragma once

#include <memory>

#include "daemons/guards/hb-fence/agents.hpp"
#include "daemons/guards/hb-fence/fence_core.hpp"
#include "daemons/lib/skeleton/shell.hpp"

namespace hb::fence {

class FenceDaemon final : public skeleton::Shell<FenceCore, FenceInput, FenceOutput> {
  public:
    // `pauses`: of it only how long it waits between tries.
    FenceDaemon(skeleton::Host& host, const ipc::Setup& setup, std::unique_ptr<Agents> agents,
                const FenceSettings& pauses = {});

    void on_neighbour(ipc::Program neighbour) noexcept override;
    void on_message(ipc::Program from, ipc::Message message) noexcept override;
    void on_neighbour_gone(ipc::Program) noexcept override {}  // what it wished goes on

  private:
    void carry_out(FenceOutput& action) override;

    std::unique_ptr<Agents> agents_;
};

}  // namespace hb::fence
