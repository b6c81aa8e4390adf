// FenceAgents: starts fence agents as processes, and judges how they ended.
//
// They run as we do (hacluster, no capabilities), one process group each, killed with us. What they
// print is logged line by line, without the values of secret parameters.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/runtime/child_process.hpp"
#include "common/runtime/events.hpp"
#include "daemons/guards/hb-fence/agents.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"

namespace hb::fence {

class FenceAgents final : public Agents {
  public:
    FenceAgents(skeleton::Process& process, const config::Settings& settings);

    void start(const RunAgent& run, Done done) override;
    void kill(std::uint64_t call) override;

  private:
    struct Agent {
        RunAgent what;
        Done done;
        bool lists = false;  // it looks for the node's outlet, and the call itself follows
        std::unique_ptr<runtime::ChildProcess> process;
        std::vector<std::string> lines;
    };
    void start(const RunAgent& run, Done done, const std::string& outlet);
    // The outlet has the node's name, and the agent wants its number. The device is asked for that
    // before each call: after an outlet was renamed, its old number belongs to another host.
    [[nodiscard]] bool wants_number(const config::FenceDevice& device,
                                    const config::FenceTarget& target) const;
    void ended(std::uint64_t call, const runtime::ExitStatus& status);

    skeleton::Process& process_;
    std::vector<std::string> node_names_;
    config::Fencing fencing_;
    std::map<std::uint64_t, Agent> agents_;
    std::vector<std::unique_ptr<runtime::ChildProcess>> dead_;  // ended inside their own callback
    runtime::Defer burial_;
};

}  // namespace hb::fence
