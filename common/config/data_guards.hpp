// The changes of the configuration that would stop a replicated database, or expose it. Pure.
#pragma once

#include <functional>
#include <string>

#include "common/config/data_spec.hpp"
#include "common/config/loaded.hpp"

namespace hb::config {

// The signing key does not look like one of `hactl keygen`.
[[nodiscard]] bool is_weak_for_data(const AuthKeys& keys);

// A weak key is an error, but only a warning for a database that `has_used_it` already.
void check_data_key(const Loaded& loaded, const std::function<bool(const DataSpec&)>& has_used_it,
                    Diagnostics& diagnostics);

// Refuses to exchange a group's data for other data.
void check_instances(const Settings& running, const Settings& fresh, Diagnostics& diagnostics);
// Refuses that, and also to give a database a weak key.
void check_data_changes(const Loaded& running, const Loaded& fresh, Diagnostics& diagnostics);

// Why the copies cannot be reduced to those that `fresh` has; empty if they can.
[[nodiscard]] std::string why_copies_must_stay(const ClusterStatus& status, const Settings& fresh);

}  // namespace hb::config
