// What would spoil a takeover although the copy is in sync. These looks cost too much for each
// status, so the action `tend` takes them now and then, and leaves its findings in a file.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/config_check.hpp"

namespace hb::postgresql {

struct Examination {
    bool is_due = false;
    ConfigVerdict config;  // never out of date
    std::string unready;
    std::string problem;
    std::string weakness;
    bool roles_need_repair = false;
    std::string replayed;           // where the replay has stood still with WAL to do ...
    std::int64_t stands_since = 0;  // ... since this second of the boot
};

// The server must be open, and started by the driver.
[[nodiscard]] Examination last_examination(const Instance& instance);
void examine(const Instance& instance, const ServerNote& note, const std::string& password);

// Lines `trait=` of the status.
[[nodiscard]] std::string trait_lines(const Instance& instance);

}  // namespace hb::postgresql
