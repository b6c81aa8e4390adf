// ResourceDaemon: the shell of hb-resource, between its neighbours and the agents of this host.
// OwnershipCore decides. What it says is carried out in order: a Publish has left before the agent
// call that rests on it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemons/hb-resource/group_agents.hpp"
#include "daemons/hb-resource/known_groups.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"
#include "daemons/lib/skeleton/shell.hpp"

namespace hb::resource {

class ResourceDaemon final
    : public skeleton::Shell<OwnershipCore, OwnershipInput, OwnershipAction> {
  public:
    // `retired`: groups besides those of the settings. May throw.
    using MakeAgents = std::function<std::unique_ptr<GroupAgents>(
        const std::vector<config::Group>& retired, Sink sink)>;
    // `basis`: what the Setup says nothing of.
    ResourceDaemon(skeleton::Host& host, const ipc::Setup& setup,
                   std::unique_ptr<StateFiles> memory, const MakeAgents& make_agents,
                   const OwnershipSettings& basis = {});

    void on_neighbour(ipc::Program neighbour) noexcept override;
    void on_message(ipc::Program from, ipc::Message message) noexcept override;
    void on_neighbour_gone(ipc::Program neighbour) noexcept override;
    void on_gap(Duration gap) noexcept override { handle(StoodStill{gap}); }
    // A gap of ours counts only beside one of hb-comm, which looks more closely (L5).
    [[nodiscard]] unsigned looks_for_gaps() const noexcept override { return 2; }
    [[nodiscard]] bool is_well() noexcept override { return core_.may_feed_watchdog(host_.now()); }
    [[nodiscard]] std::optional<HostTrouble> trouble() noexcept override {
        const std::optional<HostTrouble> of_memory = memory_->retry();
        return of_memory ? of_memory : agents_->trouble();
    }
    [[nodiscard]] std::string prepare_settings(const ipc::Setup& fresh) noexcept override;
    void adopt_settings(const ipc::Setup& before) noexcept override;
    void on_stop(skeleton::Host&) noexcept override {
        note_containers(/*is_in_force=*/false);
        handle(StopRequested{memory_->take_note_of_shutdown()});
    }
    void on_master_gone(skeleton::Host&) noexcept override { handle(MasterGone{}); }

  private:
    void from_host(HostNews news);
    void say_what_was_found();
    void from_health(const ipc::GroupsHealth& health);
    // Why the groups cannot be changed so now; empty: they can.
    [[nodiscard]] std::string may_regroup(const config::Regrouping& change) const;
    void write_groups();
    void note_containers(bool is_in_force);
    void forget_groups(const LeaveDone& left);
    void look_at_the_clock();
    void before_deadline() override;
    void carry_out(OwnershipAction& action) override;
    void store(const ipc::Store& file);
    void say(Event event);

    const ipc::Setup& setup_;
    std::unique_ptr<StateFiles> memory_;
    KnownGroups known_;
    std::string noted_containers_{setup_.stored.text(StateFile::kContainers)};
    OwnershipSettings basis_;
    std::unique_ptr<GroupAgents> agents_;
    std::vector<config::FailbackWindow> failback_windows_;
    std::optional<bool> failback_now_;
    runtime::Timer clock_;  // looks at the wall clock: it may be set at any time
};

}  // namespace hb::resource
