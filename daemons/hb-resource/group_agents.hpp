// GroupAgents: the groups of this node, with one GroupRunner each. It owns no process and no
// socket: HostAgents runs the agents of a real host, the simulator those of its own. One CopyWatch
// looks at the groups that are stopped, and one ProviderWatch calls the providers of addresses.
//
// Starts and stops of any number of groups go on side by side. on_done is never called inside
// start(), stop() or ask(); everything else may be called inside a callback.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/config/regroup.hpp"
#include "common/config/settings.hpp"
#include "common/ipc/connections.hpp"
#include "common/ipc/health_resource.hpp"
#include "common/model/host_trouble.hpp"
#include "common/model/ids.hpp"
#include "common/runtime/clock.hpp"
#include "daemons/hb-resource/groups/copy_watch.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"
#include "daemons/hb-resource/groups/provider_watch.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"

namespace hb::resource {

class GroupAgents {
  public:
    struct Callbacks {
        // Never empty; of each group one. What came together, or soon after what was told last, is
        // told together: what comes of it is published a few times for two hundred groups, not two
        // hundred times.
        std::move_only_function<void(const std::vector<GroupDone>&) noexcept> on_done;
        std::move_only_function<void(const GroupTrouble&) noexcept> on_trouble;
        std::move_only_function<void(const Event&) noexcept> on_event;
        // Where a group's addresses are or would be. For every group once the kernel's table is
        // complete, then at changes.
        std::move_only_function<void(const GroupPlaces&) noexcept> on_places;
        // All interfaces without carrier of those that the groups' addresses live on: at the first
        // look and at every change, at once. May be empty.
        std::move_only_function<void(const NoCarrier&) noexcept> on_no_carrier;
        // If there are ping nodes: at the first look and at every change.
        std::move_only_function<void(const PingPlaces&) noexcept> on_ping_places;
        std::move_only_function<bool(pid_t group, std::uint32_t cgroup) noexcept> call_started;
        std::move_only_function<void(pid_t group) noexcept> call_finished;
        // runs() has changed. May be empty.
        std::move_only_function<void(const ipc::GroupRuns&) noexcept> on_runs;
        // The core runs replicated data (data/data_set.hpp). These are empty where there is no
        // core.
        std::move_only_function<void(const DataOperation&) noexcept> on_data_operation;
        std::move_only_function<void(std::uint64_t id) noexcept> on_data_cancelled;
        std::move_only_function<void(const DriverDone&) noexcept> on_driver_done;
        // While there are routed addresses: at the first answer and at every change. May be empty.
        std::move_only_function<void(const BgpState&) noexcept> on_bgp;
        // What the tests of the host have found. Empty where there is no core.
        std::move_only_function<void(const HostFinding&) noexcept> on_finding;
        // For the peers, from hb-connections. Empty where there is no core.
        std::move_only_function<void(ipc::ConnectionPages) noexcept> on_pages;
    };
    virtual ~GroupAgents() = default;
    GroupAgents(const GroupAgents&) = delete;
    GroupAgents& operator=(const GroupAgents&) = delete;

    // Nothing of it is being started, stopped or asked, and what came of that was told: it can be
    // given other resources.
    [[nodiscard]] bool is_idle(const GroupName& group) const;
    // The configuration was read again: groups and resources that come and go, before anything is
    // asked of them. What is `retired` is still there, as it was; what a group that runs has got is
    // started by complete().
    virtual void regroup(const config::Settings& settings, const config::Regrouping& change);
    void complete(const GroupName& group);
    // It was retired, and nothing of it is here: its addresses live nowhere any more.
    void release(const GroupName& group);
    // The configuration was read again: times, counts and the environment of what there is.
    virtual void configure(const config::Settings& settings, bool other_ping_nodes);

    virtual void start(const GroupName& group);
    virtual void stop(const GroupName& group);
    // Its stop does not wait for a call that is starting a resource: that call is ended.
    void end_start(const GroupName& group);
    // L11: its addresses do not wait for the resources that stop before them.
    void remove_addresses(const GroupName& group);
    // H3: a resource that consists of processes counts as stopped once they are killed. Its
    // ordinary stop goes on unheeded, and the next start waits for that.
    void kill(const GroupName& group);
    void hold_restarts(const GroupName& group, bool on);
    virtual void plan_tests(const TestPlan& /*plan*/) {}
    virtual void remember_routes(std::uint32_t /*families*/) {}
    void ask(const GroupName& group);
    virtual void announce(const GroupName& group) = 0;
    virtual void keep_announcing(bool /*on*/) {}
    virtual void use_route_metric(std::uint32_t /*metric*/) {}
    // Maintenance: asked for its status, and not touched.
    virtual void leave_alone(const GroupName& group, bool on);
    // Earlier restarts in place count no more: an admin has looked at it.
    virtual void forget_restarts(const GroupName& group);

    // The groups that have a health check with `on=owner`, for hb-health.
    [[nodiscard]] ipc::GroupRuns runs() const;
    void check_failed(const ipc::RunFailed& failure);

    // ---- addresses that a provider moves
    void may_take_back(bool on);
    void route_again(const GroupName& group);

    // ---- waiting clients
    virtual void share_connections(const ipc::ConnectionsSetup& /*setup*/) {}
    virtual void holders_are(const ipc::GroupHolders& /*holders*/) {}
    virtual void pages_arrived(const ipc::ConnectionPages& /*pages*/) {}
    [[nodiscard]] virtual std::optional<HostTrouble> trouble() const { return std::nullopt; }

    // ---- replicated data
    virtual void call_driver(const DriverCall& /*call*/, const std::string& /*password*/) {}
    virtual void end_driver_call(std::uint64_t /*id*/) {}
    void answer_for_data(OperationDone done) { answer(std::move(done)); }
    // The resource whose identity is this name is asked for its status now.
    void look_at_data(const GroupName& group, const DataName& name);

  protected:
    GroupAgents(runtime::Clock& clock, Callbacks callbacks);
    // Before anything else. `retired`: besides those of the settings.
    void begin(const config::Settings& settings, const std::vector<config::Group>& retired);

    [[nodiscard]] virtual RunnerSettings runner_settings(const config::Settings& settings,
                                                         const config::Group& group) const = 0;
    // The group consists of these resources from now on. What it had before, or what the group had
    // of which it is a removed part (`whole`), is still as it was.
    virtual void has_resources(const config::Group& group, const GroupName& whole) = 0;
    // answer() follows, with this id, once; inside, or later.
    virtual void run(std::uint64_t id, const RunOperation& operation) = 0;
    // Ends a status or start call as soon as possible. The call is still answered.
    virtual void cancel(std::uint64_t id) = 0;
    [[nodiscard]] virtual bool can_kill(const GroupName& /*group*/, std::size_t /*resource*/) {
        return false;
    }
    // answer() follows, with this id, when none of the resource's processes can run again.
    virtual void kill_processes(std::uint64_t /*id*/, const GroupName& /*group*/,
                                std::size_t /*resource*/) {}
    // The group runs: from now on, notice when another program removes one of its resources.
    virtual void keep_running(const GroupName& /*group*/) {}
    // Where a provider's address points says nothing of whether its group runs here. The host
    // therefore remembers its start until the next boot.
    virtual void note_started(const std::string& word, bool on) = 0;
    [[nodiscard]] virtual bool was_started(const std::string& word) const = 0;

    // The times of restarts in place, by a fingerprint of group and resource. The next hb-resource
    // gets them back, so that its start does not give a failing service further tries.
    using Restarts = std::multimap<std::uint64_t, MonoTime>;
    virtual void keep_restarts(const Restarts& /*all*/) {}
    void recall_restarts(Restarts all);

    void answer(OperationDone done);
    // Something may have happened to that resource.
    void look(const GroupName& group, std::size_t resource);
    // Something may have started the resource of this identity.
    void look_for_copy(const std::string& identity);
    [[nodiscard]] const std::string& identity_of(const GroupName& group,
                                                 std::size_t resource) const;
    [[nodiscard]] bool is_released(const GroupName& group) const;
    [[nodiscard]] bool is_stopped(const GroupName& group) const {
        return groups_.at(group).runner->is_stopped();
    }

    runtime::Clock& clock_;
    Callbacks callbacks_;
    TestOnlyRulesDropped dropped_;

  private:
    struct Group {
        std::unique_ptr<GroupRunner> runner;
        std::vector<std::string> words;  // of its resources
        bool released = false;           // it is retired, and gone
        bool is_killed = false;          // until its stop has ended
    };
    using News = std::variant<GroupDone, GroupTrouble>;
    struct Caller {  // of an operation under way
        GroupName group;
        std::uint64_t id = 0;
        bool of_copy = false;
        Operation operation{};
        std::string identity;
        std::size_t resource = 0;
        bool is_kill = false;
    };
    void add(const config::Settings& settings, const config::Group& group);
    void change(const config::Settings& settings, const config::Group& to);
    void tell_watches(const GroupName& group);  // of its resources
    void suspend_copies(const GroupName& group);
    void carry_out(std::vector<RunnerAction>& actions, bool of_copies = false);
    void call(const RunOperation& operation);
    void call_provider(std::uint64_t id, RunOperation operation);
    void tell_providers(const GroupDone& done);
    void adopt_providers(const GroupName& group);
    // `change` calls ProviderWatch, and what comes of it is carried out.
    void with_providers(const std::function<void(ProviderWatch::Out&)>& change);
    void overtake(std::uint64_t id);
    void call_off(const CancelOperation& cancelled, bool of_copy);
    [[nodiscard]] bool another_needs(const GroupName& group, const std::string& identity) const;
    [[nodiscard]] bool has_to_wait(std::uint64_t id) const;
    void hand_over(OperationDone done);
    void work() noexcept;
    void tell() noexcept;
    [[nodiscard]] std::vector<GroupDone> next_results();
    void note_checks(const config::Settings& settings);
    void tell_runs();
    void note_restarts();
    void wake_runners() noexcept;
    void arm_timer();

    std::map<GroupName, Group> groups_;
    std::map<std::uint64_t, Caller> callers_;
    CopyWatch copies_;
    ProviderWatch providers_{dropped_};
    std::map<std::uint64_t, std::uint64_t> provider_calls_;  // by our ids, those of ProviderWatch
    std::map<std::uint64_t, GroupName> unheeded_;            // calls that a kill has overtaken
    std::map<std::uint64_t, RunOperation> waiting_;  // for the stop of a copy (C3), by our ids
    std::uint64_t next_id_ = 1;
    std::vector<OperationDone> answers_;  // with our ids, not given to runners yet
    std::deque<News> results_;            // not told yet
    MonoTime told_at_ = kNever;
    std::set<GroupName> checked_;  // by a health check with `on=owner`
    ipc::GroupRuns told_runs_;
    Restarts kept_restarts_;
    runtime::Timer work_;
    runtime::Timer tell_timer_;
    runtime::Timer runner_timer_;
};

}  // namespace hb::resource
