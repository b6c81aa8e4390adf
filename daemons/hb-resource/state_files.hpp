// StateFiles: hb-resource's files in the run directory, as texts. They go at the next boot, as the
// resources do. A write has ended when it returns, so it comes before the next action.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.hpp"
#include "common/model/host_trouble.hpp"
#include "common/model/state_table.hpp"

namespace hb::resource {

class StateFiles {
  public:
    virtual ~StateFiles() = default;
    [[nodiscard]] virtual std::string path(StateFile file) const = 0;
    [[nodiscard]] virtual Result<std::optional<std::string>> read(StateFile file) const = 0;
    // An empty text removes the file.
    [[nodiscard]] virtual Result<void> write(StateFile file, const std::string& text) = 0;
    // Returns true once if ha-suite.service has noted that the host is shutting down.
    [[nodiscard]] virtual bool take_note_of_shutdown() { return false; }
    // Repeats the writes that have failed, and returns one that fails again.
    [[nodiscard]] virtual std::optional<HostTrouble> retry() { return std::nullopt; }
};

}  // namespace hb::resource
