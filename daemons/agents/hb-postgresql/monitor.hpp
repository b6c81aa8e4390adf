// The action `monitor`: one process that answers each message of hb-resource with the status. It
// keeps its session, and repeats its last answer while nothing has changed.
#pragma once

#include <functional>

#include "daemons/agents/hb-postgresql/status.hpp"

namespace hb::postgresql {

struct Entered {
    Instance instance;
    std::string problem;  // why it cannot be used
};

// `enter` finds the instance anew. It returns when hb-resource has gone, or has stopped asking.
void monitor(const std::function<Entered()>& enter);

}  // namespace hb::postgresql
