// HostServices: the machinery that all resources of this host share. It runs scripts, units and
// addresses, reports each call's result once, and reports changes that other programs make.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/runtime/event_loop.hpp"
#include "daemons/hb-resource/host/driver_runner.hpp"
#include "daemons/hb-resource/host/kernel_routes.hpp"
#include "daemons/hb-resource/host/script_agent.hpp"
#include "daemons/hb-resource/host/started_here.hpp"
#include "daemons/hb-resource/host/unit_agent.hpp"
#include "daemons/hb-resource/observers/mount_watch.hpp"
#include "daemons/hb-resource/observers/routing_watch.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"
#include "daemons/lib/shared/network/address_service.hpp"

namespace hb::resource {

// The suite's own calls cause such changes, too. A group is not monitored during those calls.
struct HostChange {
    enum class Kind : std::uint8_t {
        kUnit,         // or a container; `name` is the resource's word
        kMount,        // `name` is the mount point
        kRoutingLoss,  // a route or a rule of any table may be gone
        kKernelTable,  // links, addresses or routes have changed
        kAgentFault,   // ResourceKind::agent_fault() may have another answer
        kForeignJob,   // somebody else has reloaded or restarted a unit of the group
    } kind{};
    std::string name = {};
    GroupName group = {};  // empty if the change may concern any group
};

struct HostWatches {
    std::set<std::string> mount_points;
    bool routing = false;
};

class HostServices {
  public:
    struct Spec {
        config::AgentDirectories directories;
        std::string run_dir;
        std::string cgroup_tree;
        std::vector<std::string> environment;
        config::Settings settings = {};
        NodeId self{};
        bool has_core = false;
        TellMaster tell_master;
    };
    struct Callbacks {
        std::move_only_function<void(OperationDone) noexcept> on_done;
        std::move_only_function<void(const HostChange&) noexcept> on_change;
    };
    HostServices(runtime::EventLoop& loop, Spec spec, Sink sink, Callbacks callbacks);

    // Only the callbacks about the kernel's table need to be set.
    [[nodiscard]] Result<void> open_addresses(AddressService::Callbacks callbacks);
    [[nodiscard]] Result<void> watch_mounts(const HostWatches& wanted);
    [[nodiscard]] Result<void> watch_routing(const HostWatches& wanted);

    [[nodiscard]] const config::AgentDirectories& directories() const { return directories_; }
    [[nodiscard]] const config::Settings& settings() const { return settings_; }
    void configure(const config::Settings& settings);
    [[nodiscard]] bool knows_kernel() const { return addresses_ && addresses_->synced(); }
    // While the self-test is in doubt, looking at a file might stop this whole process.
    [[nodiscard]] bool distrusts_disk() const { return distrusts_disk_; }
    void distrust_disk(bool on) { distrusts_disk_ = on; }
    [[nodiscard]] AddressService& addresses() { return *addresses_; }
    [[nodiscard]] ScriptAgent& scripts() { return scripts_; }
    [[nodiscard]] UnitAgent& units() { return units_; }
    [[nodiscard]] StartedHere& started() { return started_; }
    [[nodiscard]] const StartedHere& started() const { return started_; }
    // Reports a change if the directory is not mounted now.
    void expect_mount(const std::string& directory);

    [[nodiscard]] KernelRoutes& routes() { return routes_; }
    [[nodiscard]] std::uint32_t route_metric() const { return route_metric_; }
    void use_route_metric(std::uint32_t metric) { route_metric_ = metric; }
    // The result of this call passes through `step`, which may go on with the work and change it.
    using NextStep = std::move_only_function<void(OperationDone&)>;
    void continue_with(std::uint64_t id, NextStep step) { next_steps_[id] = std::move(step); }

    // If the stop with this id succeeds, it goes on with the disks that systemd has mounted for the
    // unit, although the group does not list them. The next owner would mount them too.
    void unmount_after(const UnitOperation& stop);

    // Without a core, as after the death of the whole suite, the copy can only be demoted.
    void run_data(const DataOperation& operation);
    void call_driver(const DriverCall& call, const std::string& password);
    [[nodiscard]] DriverRunner& drivers() { return drivers_; }

    // StartedHere will judge the answer of this call.
    void judge_answer(std::uint64_t id, const std::string& word, const RunOperation& operation);
    void answer(OperationDone done);
    void cancel(std::uint64_t id);
    void suspect_agent() { callbacks_.on_change({HostChange::Kind::kAgentFault}); }
    void tell(const HostChange& change) { callbacks_.on_change(change); }
    [[nodiscard]] runtime::EventLoop& loop() { return loop_; }
    void say(const Event& event) { sink_(event); }

  private:
    struct Call {
        std::string word;
        GroupName group;
        Operation operation{};
    };

    void driver_done(DriverDone done);

    runtime::EventLoop& loop_;
    config::Settings settings_;
    NodeId self_;
    config::AgentDirectories directories_;
    bool has_core_;
    Sink sink_;
    Callbacks callbacks_;
    std::map<std::uint64_t, Call> judged_;
    std::map<std::uint64_t, NextStep> next_steps_;
    std::multimap<std::uint64_t, UnitOperation> unmounts_;  // by the stop that they follow
    std::string unlisted_mounts_file_;
    KernelRoutes routes_;
    std::uint32_t route_metric_ = kWorstMetric;
    bool distrusts_disk_ = false;
    StartedHere started_;
    ScriptAgent scripts_;
    DriverRunner drivers_;
    UnitAgent units_;
    std::unique_ptr<AddressService> addresses_;
    std::unique_ptr<MountWatch> mounts_;  // null while there are no file systems
    std::set<std::string> mount_points_;
    std::unique_ptr<RoutingWatch> routing_;  // null while there are no routes or rules
};

}  // namespace hb::resource
