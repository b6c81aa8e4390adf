// Engine: the commands of Docker or Podman, for the containers of one resource. It decides nothing.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "daemons/agents/hb-agent/command.hpp"
#include "daemons/agents/hb-agent/compose.hpp"
#include "daemons/agents/hb-agent/containers_core.hpp"

namespace hb::agent {

[[nodiscard]] EngineContainer inspected_container(const nlohmann::json& said);
// Returns it in the form of Docker's times, which sort as texts. Only a regular file has one.
[[nodiscard]] std::string time_of_last_change(const std::string& path);

class Engine {
  public:
    explicit Engine(const Call& call);

    // Running or not. The note has the containers that have belonged to the resource before.
    [[nodiscard]] Result<Containers> containers(const ContainerNote& note = {});
    // This is quicker, but includes the containers of other stacks.
    [[nodiscard]] Result<Containers> candidates() const;
    [[nodiscard]] Containers own_among(Containers all, const ContainerNote& note);
    // Whether compose has made it from the stack's directory.
    [[nodiscard]] bool is_made_here(const EngineContainer& container) const;
    [[nodiscard]] RunEnding ending_of(const EngineContainer& container) const;
    // The kind is "image", "network" or "volume".
    [[nodiscard]] bool lacks(const std::string& kind, const std::string& name) const;
    // Returns the option with which `compose up` pulls only what is missing, if it needs one.
    [[nodiscard]] std::string pull_option();
    // Returns what a start would lack on this host, or the empty text.
    [[nodiscard]] std::string what_is_missing(const Containers& all);
    // Podman has no daemon that would apply them at boot, and version 4 cannot change them.
    [[nodiscard]] bool can_change_policies() const { return program_ == "docker"; }

    // Returns null for a single container.
    [[nodiscard]] Compose* stack() { return stack_ ? &*stack_ : nullptr; }
    [[nodiscard]] CommandResult run(std::vector<std::string> words) const;
    // The same with a time limit.
    [[nodiscard]] CommandResult ask(std::vector<std::string> words) const;
    // As Docker does when it applies the policies. Complaints go to the log.
    void start_side_by_side(const std::vector<std::string>& ids) const;

  private:
    [[nodiscard]] std::set<std::string> own_projects(const Containers& all,
                                                     const ContainerNote& note);

    const Call& call_;
    std::string program_;
    std::optional<Compose> stack_;
};

}  // namespace hb::agent
