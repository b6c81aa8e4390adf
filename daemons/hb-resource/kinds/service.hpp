// Service: a resource that a script, an OCF agent or a systemd unit runs. These are one kind
// because the agent is looked up at each call: a package upgrade may replace an init script with a
// unit. File systems and routes are services whose failure the kernel reports sooner.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "daemons/hb-resource/kinds/resource_kind.hpp"

namespace hb::resource {

class Service : public ResourceKind {
  public:
    Service(HostServices& host, const config::Resource& written);

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& group) const override;
    void run(std::uint64_t id, const RunOperation& operation, const GroupName& line) override;
    [[nodiscard]] std::optional<Evidence> evidence() const override { return std::nullopt; }
    [[nodiscard]] Result<void> fitness() const override;
    [[nodiscard]] std::string agent_fault() const override;
    [[nodiscard]] std::string cgroup(const GroupName& group) const override;
    [[nodiscard]] Concern notice(const HostChange& change) override;

  private:
    virtual void adjust(ScriptOperation& /*call*/) const {}
    [[nodiscard]] Result<config::FoundAgent> present_agent() const;
    [[nodiscard]] std::string fault_of(const Result<config::FoundAgent>& agent) const;
    void run_script(std::uint64_t id, const RunOperation& operation, const GroupName& line,
                    const config::FoundAgent& agent);

    Result<config::FoundAgent> agent_;  // of the last call
    std::string unit_;                  // that ran it last; empty if a script did
    bool has_status_ = true;  // a script that does not know the word `status` may do anything
    bool has_word_for_running_ = false;
};

// Returns the value of a parameter if the resource's agent has this role, from any provider.
[[nodiscard]] std::optional<std::string> parameter_of(const Result<config::FoundAgent>& agent,
                                                      config::ResourceRole role,
                                                      std::string_view name);

}  // namespace hb::resource
