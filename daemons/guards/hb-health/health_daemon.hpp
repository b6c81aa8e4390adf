// HealthDaemon: the shell of hb-health, between the checks and hb-resource. HealthCore decides.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "daemons/guards/hb-health/health_core.hpp"
#include "daemons/lib/shared/checks.hpp"
#include "daemons/lib/skeleton/shell.hpp"

namespace hb::health {

class HealthDaemon final : public skeleton::Shell<HealthCore, HealthInput, HealthAction> {
  public:
    HealthDaemon(skeleton::Host& host, const ipc::Setup& setup, std::unique_ptr<Checks> checks);

    void on_neighbour(ipc::Program neighbour) noexcept override {
        if (neighbour == ipc::Program::kMembership)
            handle(MembershipHere{});
        else
            handle(ResourceHere{});
    }
    void on_message(ipc::Program, ipc::Message message) noexcept override {
        handle(std::get<ipc::ResourceToHealth>(std::move(message)));
    }
    void on_neighbour_gone(ipc::Program) noexcept override {}
    void on_checker(const std::string& user, runtime::UniqueFd channel) noexcept override {
        checks_->connect(user, std::move(channel));
    }
    void adopt_settings(const ipc::Setup& before) noexcept override;

  private:
    void carry_out(HealthAction& action) override;
    [[nodiscard]] ChecksTopic topic_of(const ChecksSay& say) const;

    const ipc::Setup& setup_;
    std::unique_ptr<Checks> checks_;
};

}  // namespace hb::health
