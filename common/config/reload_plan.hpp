// What a reload of the configuration would change in the running suite, and what of it needs a
// restart: of a directive its row says so. Pure. No change quotes a key or a fence device's
// parameters.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/config/directives.hpp"
#include "common/config/loaded.hpp"
#include "common/model/program.hpp"
#include "common/model/reload_outcome.hpp"

namespace hb::config {

// "takes effect", "needs a restart. Reason: ..."; empty for what has no effect anyway.
[[nodiscard]] std::string on_reload(const Directive& directive);

// In the order of the files. Empty: they say what the suite runs with.
[[nodiscard]] std::vector<ReloadChange> plan_reload(const Loaded& running, const Loaded& fresh);

[[nodiscard]] std::set<ipc::Program> replaced_by(const std::vector<ReloadChange>& changes);

[[nodiscard]] inline bool is_refused(const std::vector<ReloadChange>& changes) {
    for (const ReloadChange& change : changes)
        if (!change.refused.empty()) return true;
    return false;
}

}  // namespace hb::config
