// The steps of a rehearsal, made from the status and the settings of the cluster. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/cluster_status.hpp"

namespace hb::rehearsal {

enum class StepKind : std::uint8_t {
    kWitness,
    kFence,
    kMessage,
    kLink,
    kDaemon,
    kMove,
    kCable,
    kPower
};

struct Step {
    StepKind kind{};
    std::string title;
    std::string promise;
    NodeId node{};             // the target of a move, of a fence device or of the admin's hands
    std::string subject = {};  // the group of a move, or the name of a daemon
    std::uint32_t link = 0;
};

struct Plan {
    std::vector<Step> steps;
    std::vector<std::string> remarks;  // the outage to expect, and the tests that are left out
};

// `daemons` are those that run on this node. The steps that cause no outage come first.
[[nodiscard]] Plan make_plan(const ClusterStatus& status, const config::Settings& settings,
                             const std::vector<std::string>& daemons, bool has_hands);

}  // namespace hb::rehearsal
