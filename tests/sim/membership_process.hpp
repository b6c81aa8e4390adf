// A simulated hb-membership, and the admins at its control socket.
#pragma once

#include <optional>

#include "daemons/hb-membership/membership_daemon.hpp"
#include "tests/sim/process.hpp"

namespace hb::sim {

class MembershipProcess final : public Process {
  public:
    MembershipProcess(Node& node, ipc::Setup given);

    void born() override;
    void ask(const ipc::AdminRequest& request);
    void apply_files(std::uint64_t proposal = 0);
    [[nodiscard]] ClusterStatus status();

    [[nodiscard]] const membership::MembershipCore& core() const {
        return static_cast<const membership::MembershipDaemon&>(shell()).core();
    }
    // As published.
    [[nodiscard]] const std::optional<View>& accepted() const { return accepted_; }
    [[nodiscard]] const PingReport& ping() const { return ping_; }

  private:
    class Admins;
    void says(const ipc::Message& message) override;
    void accepts(const View& view);

    Admins* admins_ = nullptr;  // of its shell
    std::optional<View> accepted_;
    PingReport ping_;
};

}  // namespace hb::sim
