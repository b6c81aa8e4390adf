// CommDaemon: the shell of hb-comm, between its neighbours and the network. CommCore decides.
#pragma once

#include <memory>

#include "common/model/gap_looks.hpp"
#include "daemons/hb-comm/core/comm_core.hpp"
#include "daemons/hb-comm/network.hpp"
#include "daemons/lib/skeleton/shell.hpp"

namespace hb::comm {

class CommDaemon final : public skeleton::Shell<CommCore, CommInput, CommAction> {
  public:
    CommDaemon(skeleton::Host& host, const ipc::Setup& setup, std::unique_ptr<Network> network);

    void on_neighbour(ipc::Program neighbour) noexcept override;
    void on_message(ipc::Program from, ipc::Message message) noexcept override;
    void on_neighbour_gone(ipc::Program neighbour) noexcept override;
    void on_gap(Duration gap) noexcept override { handle(StoodStill{gap}); }
    [[nodiscard]] unsigned looks_for_gaps() const noexcept override {
        return gap_looks(setup_.settings.deadtime);
    }
    [[nodiscard]] std::string prepare_settings(const ipc::Setup& fresh) noexcept override;
    void adopt_settings(const ipc::Setup& before) noexcept override;
    void on_line(const std::string& device, runtime::UniqueFd line,
                 const std::string& problem) noexcept override;
    // hb-resource is letting go now, and peers have to hear of it: the last to leave is us.
    void on_master_gone(skeleton::Host& host) noexcept override;

  private:
    void before_deadline() override;
    void carry_out(CommAction& action) override;
    void leave_if_alone();

    const ipc::Setup& setup_;
    std::unique_ptr<Network> network_;
    bool master_gone_ = false;
};

}  // namespace hb::comm
