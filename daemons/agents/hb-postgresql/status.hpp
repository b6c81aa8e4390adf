// The action `status` (docs/interfaces/drivers.md). It changes nothing, and waits a second or two
// at most.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/instance.hpp"
#include "daemons/agents/hb-postgresql/status_session.hpp"

namespace hb::postgresql {

struct Status {
    std::string text;
    bool is_calm = false;  // the server answers, and nothing is wrong, due or under way
    bool has_chores = false;
};

// `problem` is one that the caller has found, or empty.
[[nodiscard]] Status status_of(const Instance& instance, const std::string& problem,
                               StatusSession& session);

}  // namespace hb::postgresql
