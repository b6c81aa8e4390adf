// Engine: the commands of Docker or Podman, for the containers of one resource. It decides nothing.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/compose_files.hpp"
#include "daemons/hb-resource/agents/command.hpp"

namespace hb::agent {

struct EngineContainer {
    std::string id;
    std::string name;
    std::string service;  // in its stack; otherwise its name
    std::string state;    // "running", "exited" and so on
    int exit_code = 0;
    std::string started_at;
    std::string restart_policy;  // empty if it has none
    std::string depends_on;      // the labels of compose
    std::string project;
    std::string directory;
    bool is_extra =
        false;  // it stops with the stack, but may end by itself, as after `compose run`

    // A backup may pause a container for a moment.
    [[nodiscard]] bool is_alive() const { return state == "running" || state == "paused"; }
    [[nodiscard]] bool is_active() const {
        return is_alive() || state == "restarting" || state == "stopping";
    }
};

using Containers = std::vector<EngineContainer>;

class Engine {
  public:
    explicit Engine(const Call& call);

    // Running or not. `known` are containers that have belonged to the resource before.
    [[nodiscard]] Result<Containers> containers(const Containers& known = {}) const;
    // Fails for a single container, and if compose cannot read the stack.
    [[nodiscard]] Result<std::vector<config::ComposeService>> services() const;
    // Returns what a start would lack on this host, or the empty text.
    [[nodiscard]] std::string what_is_missing() const;
    // Returns the empty text for a single container, and if there is no such file.
    [[nodiscard]] std::string compose_file() const;
    // Podman has no daemon that would apply them at boot, and version 4 cannot change them.
    [[nodiscard]] bool can_change_policies() const { return program_ == "docker"; }

    [[nodiscard]] CommandResult start() const;
    // A stack stops in the order of its dependencies.
    void stop_in_order() const;
    [[nodiscard]] CommandResult run(std::vector<std::string> words) const;

  private:
    [[nodiscard]] CommandResult ask(std::vector<std::string> words) const;
    [[nodiscard]] CommandResult compose(const std::vector<std::string>& words) const;
    [[nodiscard]] Result<Containers> inspect(const std::string& filter) const;
    [[nodiscard]] std::set<std::string> own_projects(const Containers& all,
                                                     const Containers& known) const;
    [[nodiscard]] Result<std::string> configuration() const;
    [[nodiscard]] std::string missing_image() const;

    std::string program_;
    std::string name_;                 // of a single container
    std::filesystem::path directory_;  // of a stack
    std::filesystem::path file_;       // empty: compose finds its files in the directory
};

}  // namespace hb::agent
