// The rules by which one node takes its next step in a change of all nodes
// (docs/internals/protocol.md, N1 to N9). Pure.
#pragma once

#include <optional>
#include <string>

#include "common/config/file_set.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/host_record.hpp"

namespace hb::config {

// Each drops one rule, for the tests only.
struct ChangeRulesDropped {
    bool n3_all = false;      // a node finishes as soon as it has arrived itself
    bool n4_arrived = false;  // a node that has arrived goes back when its time is up
    bool n5_look = false;     // a node that has arrived never looks for the others
};

struct ChangeFacts {
    const ChangeNotice& notice;
    ChangePhase phase{};
    const std::string& self;
    const ClusterStatus* status = nullptr;  // null while the suite does not answer
    Duration waited{};                      // in this phase, since the suite was started
    Duration patience{};
    bool is_cancelled = false;  // by an admin
    // This node has asked for maintenance long enough ago that its peers have seen it ready.
    bool has_signalled = true;
    ChangeRulesDropped dropped = {};
    Duration view_age{};
};

struct ChangeStep {
    std::optional<ChangePhase> next = {};
    std::string why = {};                  // a sentence for the log, if there is a next phase
    std::optional<bool> maintenance = {};  // to be asked for, for all groups
};

[[nodiscard]] ChangeStep next_change_step(const ChangeFacts& facts);

// N8: a node is stopping what cannot run on. That time is not counted, as a stop has its own limit.
[[nodiscard]] bool is_making_way(const ClusterStatus& status);

// Whether any rule leads from the one phase to the other. `is_leaving`: the change removes this
// node.
[[nodiscard]] bool may_follow(ChangePhase before, ChangePhase after, bool is_leaving);

}  // namespace hb::config
