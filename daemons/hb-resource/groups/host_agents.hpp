// HostAgents: the agents of a real host: the address service, scripts, units; and what else tells
// how its resources are. Shared by the daemon and by `hb-resource --release-all`.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/find_agent.hpp"
#include "common/runtime/event_loop.hpp"
#include "daemons/hb-resource/addresses/address_service.hpp"
#include "daemons/hb-resource/groups/group_agents.hpp"
#include "daemons/hb-resource/groups/mount_watch.hpp"
#include "daemons/hb-resource/groups/routing_watch.hpp"
#include "daemons/hb-resource/groups/script_agent.hpp"
#include "daemons/hb-resource/groups/started_here.hpp"
#include "daemons/hb-resource/groups/unit_agent.hpp"
#include "daemons/hb-resource/ownership/ping_ways.hpp"

namespace hb::resource {

// Can it be asked for its status? A script that does not know the word may do anything.
[[nodiscard]] bool has_status(const config::Resource& resource,
                              const config::AgentDirectories& directories);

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
    };
    [[nodiscard]] static Result<std::unique_ptr<HostAgents>> open(runtime::EventLoop& loop,
                                                                  const config::Settings& settings,
                                                                  const Spec& spec,
                                                                  Callbacks callbacks);

    void regroup(const config::Settings& settings, const config::Regrouping& change) override;
    void configure(const config::Settings& settings, bool other_ping_nodes) override;
    void announce(const GroupName& group) override;
    void keep_announcing(bool on) override { addresses_->keep_announcing(on); }
    void leave_alone(const GroupName& group, bool on) override;

  private:
    struct Resource {
        config::Resource written;
        std::string identity;
        config::AddressSpec address;
        bool is_address = false;
        bool is_routing = false;            // a route or a rule
        bool has_status = true;             // of a script: it can be asked without doing harm
        bool has_word_for_running = false;  // of a script, in its text
        std::string mount_point;            // of a file system
        std::optional<IpAddress> source;    // of IPsrcaddr
        bool was_source = false;            // a route has it, as far as is known
        std::uint64_t source_losses = 0;    // of routes that had it, as last seen
    };
    struct Group {
        std::vector<Resource> resources;
        GroupPlaces places;
        bool places_told = false;
        bool may_have_lost_routing = false;  // while it was started, and not monitored
        GroupName whole;                     // of a removed part: whose it was
        std::set<std::string> lives_on;  // interfaces; of an address without a place the last known
    };
    struct Call {  // of an agent, which is judged by its answer
        std::string word;
        GroupName group;
        Operation operation{};
    };

    HostAgents(runtime::EventLoop& loop, const config::Settings& settings, const Spec& spec,
               Callbacks callbacks);
    [[nodiscard]] RunnerSettings runner_settings(const config::Settings& settings,
                                                 const config::Group& group) const override;
    void has_resources(const config::Group& group, const GroupName& whole) override;
    [[nodiscard]] Resource make_resource(const config::Resource& written) const;
    void keep_running(const GroupName& group) override;
    void run(std::uint64_t id, const RunOperation& operation) override;
    void run_script(std::uint64_t id, const RunOperation& operation,
                    const config::FoundAgent& agent, const Resource& resource);
    [[nodiscard]] bool is_hosts_own(const config::AddressSpec& spec) const;
    void cancel(std::uint64_t id) override;
    void ended(OperationDone done);
    void look_at_places() noexcept;
    void unit_changed(const GroupName& group, const std::string& word) noexcept;
    [[nodiscard]] Result<void> watch_mounts();
    void mount_changed(const std::string& directory) noexcept;
    [[nodiscard]] Result<void> watch_routing();
    void look_at_routing(const GroupName& name);
    void look_at_sources();
    void look_at_carrier();
    [[nodiscard]] GroupPlaces places_of(const GroupName& name, const Group& group) const;

    runtime::EventLoop& loop_;
    Spec spec_;
    config::AgentDirectories directories_;
    std::map<GroupName, Group> groups_;
    std::map<std::uint64_t, Call> calls_;
    StartedHere started_;
    ScriptAgent scripts_;
    UnitAgent units_;
    std::unique_ptr<AddressService> addresses_;
    std::unique_ptr<MountWatch> mounts_;     // null: there are no file systems
    std::set<std::string> mount_points_;     // that it watches
    std::unique_ptr<RoutingWatch> routing_;  // null: there are no routes or rules
    std::set<std::string> no_carrier_;       // as told
    std::uint64_t links_seen_ = 0;           // for that
    PingWays ping_ways_;
    runtime::Timer places_timer_;
};

}  // namespace hb::resource
