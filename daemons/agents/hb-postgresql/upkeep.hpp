// The care of a running server: the action `tend`, and the lines of the status about its readiness
// and its restart (docs/interfaces/drivers.md).
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

// What a replica says about its replay.
struct Replay {
    std::string position;
    std::uint64_t unapplied = 0;
    bool is_paused = false;
};

struct Upkeep {
    std::string lines;
    Words problems;
    bool has_chores = false;
    bool roles_need_repair = false;
    bool is_ready = false;
};
// `answers`: the server is open and takes connections.
[[nodiscard]] Upkeep upkeep_of(const Instance& instance, bool answers,
                               const std::optional<Replay>& replay);
// Empty if a restart is safe now.
[[nodiscard]] std::string why_no_restart(const Instance& instance, const std::string& mistake);

void tend(const Instance& instance, const std::string& password);

}  // namespace hb::postgresql
