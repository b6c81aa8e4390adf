// GroupAgents: the groups of this node, with one GroupRunner each. It owns no process and no
// socket: HostAgents runs the agents of a real host, the simulator those of its own. One CopyWatch
// looks at the groups that are stopped, and one ProviderWatch calls the providers of addresses.
//
// Starts and stops of any number of groups go on side by side. Results that come close together
// reach the sink as one GroupsDone, so that two hundred groups cause few publications. No result is
// told inside start(), stop() or ask(); every method may be called from inside the sink.
#pragma once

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
#include "common/ipc/health_resource.hpp"
#include "common/model/host_trouble.hpp"
#include "common/model/ids.hpp"
#include "common/runtime/clock.hpp"
#include "daemons/hb-resource/groups/copy_watch.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"
#include "daemons/hb-resource/groups/provider_watch.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

class GroupAgents {
  public:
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
    virtual void release(const GroupName& group);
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
    void has_fit_peer(const GroupName& group, bool has) {
        groups_.at(group).runner->has_fit_peer(has);
    }
    void ask(const GroupName& group);
    // Maintenance: asked for its status, and not touched.
    virtual void leave_alone(const GroupName& group, bool on);
    // Earlier restarts in place count no more: an admin has looked at it.
    virtual void forget_restarts(const GroupName& group);
    // Takes the file `restarts`, so that a new hb-resource gives a failing service no more tries.
    void recall_restarts(std::string_view text);

    // For hb-health: the groups whose checks depend on where they run.
    [[nodiscard]] ipc::GroupRuns runs() const;
    void checks_fail(const std::vector<ipc::RunFailed>& all);

    // ---- addresses that a provider moves
    void may_take_back(bool on);
    void route_again(const GroupName& group);

    // ---- the rest of the host
    virtual void act(const HostAction& action) = 0;
    [[nodiscard]] virtual std::optional<HostTrouble> trouble() const { return std::nullopt; }

    // ---- replicated data
    virtual void call_driver(const DriverCall& /*call*/, const std::string& /*password*/) {}
    void answer_for_data(OperationDone done) { answer(std::move(done)); }
    // The resource whose identity is this name is asked for its status now.
    void look_at_data(const GroupName& group, const DataName& name);

  protected:
    GroupAgents(runtime::Clock& clock, Sink sink);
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
    Sink sink_;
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
    // `part`: what the group loses; null: nothing.
    void change(const config::Settings& settings, const config::Group& to,
                const config::Group* part);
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
    void checks_fail(const GroupName& name, std::vector<ipc::RunFailed> all);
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
    std::string kept_restarts_;
    runtime::Timer work_;
    runtime::Timer tell_timer_;
    runtime::Timer runner_timer_;
};

}  // namespace hb::resource
