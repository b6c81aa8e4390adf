// What two nodes of a cluster have in different words: their files should be the same, but for what
// is each node's own (its watchdog, its logs, the other end of a ucast line).
//
// Pure. No diagnostic quotes a key or a fence device's parameters.
#pragma once

#include <string>
#include <vector>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"
#include "common/model/cluster_state.hpp"

namespace hb::config {

struct NodeFiles {
    std::string node;  // whose
    const Settings& settings;
    const AuthKeys& keys;
};

// Errors: with that they cannot form a cluster, or a group is another one after a takeover.
// Warnings: they work, but not as one of the files says. Notes: what may well be meant.
[[nodiscard]] std::vector<Diagnostic> compare(const NodeFiles& here, const NodeFiles& there);

// Digests of what has to be the same on all nodes: by them nodes of a running cluster notice that
// their files differ. They are of the meaning, not of the text: spelling, comments and what is each
// node's own (Directive::per_node), the parameters of fence devices and keys are not in them. 64
// bits are enough: a node that could forge a digest could publish anything.
[[nodiscard]] ConfigDigests digests(const Settings& settings);

}  // namespace hb::config
