// Compose: the commands of compose for one stack. Compose itself says which project, services and
// images its files, its environment and its profiles come to. It is slow, so each question is put
// only once. This class decides nothing.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/host/compose_files.hpp"
#include "daemons/agents/hb-agent/command.hpp"
#include "daemons/agents/hb-agent/containers_core.hpp"

namespace hb::agent {

class Compose {
  public:
    Compose(const Call& call, std::string engine);

    [[nodiscard]] CommandResult run(const std::vector<std::string>& words,
                                    const Meanwhile& meanwhile = {});
    // Fails if compose refuses the stack. It is empty if compose cannot tell.
    [[nodiscard]] const Result<StackServices>& services();
    // All that compose has said in its answer to services().
    [[nodiscard]] const nlohmann::json& configuration() const { return configuration_; }
    // Only compose 2 and later do.
    [[nodiscard]] bool speaks_json() { return !json_configuration().empty(); }
    // Returns a service whose `pull_policy` asks the registry for an image that the host has.
    [[nodiscard]] std::string service_that_always_pulls();
    // Returns those of the containers whose settings differ from the ones that `up` would use.
    [[nodiscard]] Containers would_replace(Containers all);
    // Returns the empty text if compose cannot tell.
    [[nodiscard]] std::string project();
    [[nodiscard]] const config::StackPlace& place() const { return place_; }
    // Whether another process runs a command of compose that may change this stack.
    [[nodiscard]] bool is_at_work() const;

  private:
    [[nodiscard]] Result<StackServices> ask_services();
    [[nodiscard]] const std::string& json_configuration();
    [[nodiscard]] Result<std::string> converted_configuration();

    const Call& call_;
    std::string engine_;
    config::StackPlace place_;
    std::vector<std::string> command_;
    std::optional<Result<StackServices>> services_;
    std::optional<std::string> project_;
    std::optional<std::string> json_configuration_;
    nlohmann::json configuration_;
};

}  // namespace hb::agent
