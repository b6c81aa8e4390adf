// HostMemory: what a host remembers of groups while hb-resource does not run: what is in
// maintenance (M5), and what may be here (L9). It goes at the next boot, as the resources do.
#pragma once

#include <set>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "common/model/host_trouble.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"

namespace hb::resource {

class HostMemory {
  public:
    virtual ~HostMemory() = default;
    [[nodiscard]] virtual Result<Memory> read_memory() const = 0;
    [[nodiscard]] virtual Result<void> write_memory(const Memory& memory) = 0;
    [[nodiscard]] virtual Result<std::vector<config::Group>> read_groups() const = 0;
    [[nodiscard]] virtual Result<void> write_groups(const std::vector<config::Group>& groups) = 0;
    [[nodiscard]] virtual bool read_standby() const = 0;
    [[nodiscard]] virtual Result<void> write_standby(bool is_on) = 0;
    // O5: the nodes that an admin has declared lost.
    [[nodiscard]] virtual NodeSet read_lost() const { return {}; }
    [[nodiscard]] virtual Result<void> write_lost(NodeSet /*nodes*/) { return {}; }
    // H8: the groups that have not run on this host since `hactl join`.
    [[nodiscard]] virtual std::set<GroupName> read_untried() const { return {}; }
    [[nodiscard]] virtual Result<void> note_tried(const GroupName& /*group*/) { return {}; }
    // Repeats the writes that have failed, and returns one that fails again.
    [[nodiscard]] virtual std::optional<HostTrouble> retry() { return std::nullopt; }
};

}  // namespace hb::resource
