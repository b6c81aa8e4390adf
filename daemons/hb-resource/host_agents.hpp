// HostAgents: the groups of a real host. It hands each call to the resource's kind (kinds/), and
// tells the ownership core where each group can run. The daemon and `hb-resource --release-all`
// share it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/runtime/event_loop.hpp"
#include "daemons/hb-resource/group_agents.hpp"
#include "daemons/hb-resource/host/connections_link.hpp"
#include "daemons/hb-resource/host/drain_link.hpp"
#include "daemons/hb-resource/host/policy_return.hpp"
#include "daemons/hb-resource/host/reserve_link.hpp"
#include "daemons/hb-resource/host/unit_preparation.hpp"
#include "daemons/hb-resource/kinds/resource_kind.hpp"
#include "daemons/hb-resource/observers/bgp_watch.hpp"
#include "daemons/hb-resource/observers/host_tests.hpp"
#include "daemons/hb-resource/ownership/ping_ways.hpp"

namespace hb::resource {

class HostAgents final : public GroupAgents {
  public:
    struct Spec {
        NodeId self{};
        std::string config_dir;
        std::string run_dir;  // for what was started here; empty: not kept
        config::AgentDirectories directories;
        std::string cgroup_tree;             // empty: none
        std::vector<config::Group> retired;  // besides those of the settings
        RunnerSettings limits;               // its deadlines and retries, for every group
        std::string state_dir = {};          // empty: the host is not tested
        bool has_core = false;               // behind the sink; `--release-all` has none
        TellMaster tell_master = [](const ipc::DaemonToMaster&) { return true; };
    };
    [[nodiscard]] static Result<std::unique_ptr<HostAgents>> open(runtime::EventLoop& loop,
                                                                  const config::Settings& settings,
                                                                  const Spec& spec, Sink sink);

    void regroup(const config::Settings& settings, const config::Regrouping& change) override;
    void release(const GroupName& group) override;
    void configure(const config::Settings& settings, bool other_ping_nodes) override;
    void call_driver(const DriverCall& call, const std::string& password) override {
        host_.call_driver(call, password);
    }
    void leave_alone(const GroupName& group, bool on) override;
    void act(const HostAction& action) override;
    [[nodiscard]] std::optional<HostTrouble> trouble() const override;

  private:
    struct Group {
        // During a reload, a group and its removed part both hold the resources that leave.
        std::vector<std::shared_ptr<ResourceKind>> resources;
        GroupName line;  // the group itself, or the one that a removed part belonged to
        std::optional<GroupPlaces> told_places;
        std::set<std::string> lives_on;  // interfaces; of an address without a place the last known
        // By resource, the control groups in which it was seen with all its processes.
        std::map<std::size_t, std::string> cgroups;
        std::map<std::size_t, std::uint64_t> last_calls;  // by resource
    };

    HostAgents(runtime::EventLoop& loop, const config::Settings& settings, const Spec& spec,
               Sink sink);
    [[nodiscard]] RunnerSettings runner_settings(const config::Settings& settings,
                                                 const config::Group& group) const override;
    void has_resources(const config::Group& group, const GroupName& whole) override;
    void keep_running(const GroupName& group) override;
    void run(std::uint64_t id, const RunOperation& operation) override;
    void cancel(std::uint64_t id) override { host_.cancel(id); }
    void note_started(const std::string& word, bool on) override { host_.started().note(word, on); }
    [[nodiscard]] bool was_started(const std::string& word) const override {
        return host_.started().may_run(word);
    }
    [[nodiscard]] bool can_kill(const GroupName& group, std::size_t resource) override;
    void kill_processes(std::uint64_t id, const GroupName& group, std::size_t resource) override;

    void tell_containers();
    void call_ended(OperationDone done) noexcept;
    void find_processes(const GroupName& name);
    [[nodiscard]] GroupCgroups cgroups_of(const GroupName& name);
    void go_on_killing() noexcept;
    [[nodiscard]] Result<void> watch_host();
    void notice(const HostChange& change) noexcept;
    void follow(ResourceKind::Concern concern, const GroupName& group, std::size_t resource);
    void kernel_changed() noexcept;
    void look_at_places() noexcept;
    void tell_places();
    void look_at_carrier();
    void look_at_routes() noexcept;
    [[nodiscard]] std::uint32_t recall_routes() const;

    Spec spec_;
    HostServices host_;
    std::map<GroupName, Group> groups_;
    std::set<std::string> no_carrier_;  // as told
    std::uint64_t links_seen_ = 0;      // for that
    std::vector<OwnNetwork> networks_;  // as told
    PingWays ping_ways_;
    runtime::Timer places_timer_;
    runtime::Timer faults_timer_;  // runs only while the agent of a resource has a fault
    BgpWatch bgp_;
    ConnectionsLink connections_;
    DrainLink drains_;
    ReserveLink reservations_;
    UnitPreparation preparation_;
    std::optional<PolicyReturn> policies_;
    std::optional<HostTests> tests_;
    std::optional<std::uint32_t> default_routes_;  // as told
    std::map<std::uint64_t, std::string> kills_;   // by call, the control group
    runtime::Timer kill_timer_;
    runtime::Timer routes_timer_;
    TestPace pace_;
};

}  // namespace hb::resource
