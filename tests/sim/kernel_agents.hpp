// The agents of a simulated hb-resource: they act on the SimKernel of its node, and its calls
// outlive it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "daemons/hb-resource/group_agents.hpp"
#include "tests/sim/sim_kernel.hpp"

namespace hb::sim {

class Node;

class KernelAgents final : public resource::GroupAgents {
  public:
    KernelAgents(Node& node, runtime::Clock& clock, const config::Settings& settings,
                 const std::vector<config::Group>& retired, resource::Sink sink);

    void configure(const config::Settings& settings, bool other_ping_nodes) override;
    void start(const GroupName& group) override;
    void stop(const GroupName& group) override;
    void act(const resource::HostAction& action) override;
    void forget_restarts(const GroupName& group) override;
    void call_driver(const resource::DriverCall& call, const std::string& password) override;

    // The kernel has said where everything is.
    void look_at_places();
    void look_at_carrier();
    [[nodiscard]] bool keeps_quiet(const IpAddress& address) const {
        return quiet_.contains(address);
    }

  private:
    [[nodiscard]] resource::RunnerSettings runner_settings(
        const config::Settings& settings, const config::Group& group) const override;
    void has_resources(const config::Group& group, const GroupName& whole) override;
    void run(std::uint64_t id, const resource::RunOperation& operation) override;
    void cancel(std::uint64_t id) override;
    void note_started(const std::string& word, bool on) override;
    [[nodiscard]] bool was_started(const std::string& word) const override;
    [[nodiscard]] bool can_kill(const GroupName& group, std::size_t resource) override;
    void kill_processes(std::uint64_t id, const GroupName& group, std::size_t resource) override;
    void follow(const resource::TestPlan& plan);
    void announce(const GroupName& group);
    void end_driver_call(std::uint64_t id);
    void test_host() noexcept;
    [[nodiscard]] bool acts() const;
    void look_at_bgp();

    Node& node_;
    std::map<std::string, std::pair<GroupName, std::size_t>> in_kernel_;  // each resource, by word
    std::map<GroupName, std::vector<std::string>> words_;                 // of their resources
    std::map<std::string, config::DataSpec> data_;                        // by word
    std::uint32_t metric_ = kWorstMetric;
    bool looked_ = false;
    std::set<IpAddress> quiet_;
    std::set<std::string> read_;     // devices, at least once
    std::set<std::string> devices_;  // at the last test
    bool was_well_ = false;          // at the last self-test, which had no volume to try
    resource::TestPlan plan_;
    std::map<std::string, MonoTime> hanging_since_;  // by directory
    runtime::Timer tests_;
};

}  // namespace hb::sim
