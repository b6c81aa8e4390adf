// Status and events as JSON, version 1: docs/interfaces/hactl-status-json.md is the contract. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/event.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/fence_record.hpp"
#include "common/model/reload_outcome.hpp"

namespace hb::hactl {

// `indent` < 0: one line.
[[nodiscard]] std::string status_json(const ClusterStatus& status, int indent);

// The members `version` and `data` of the status.
[[nodiscard]] std::string data_json(const ClusterStatus& status);

// One line. `when`: wall time, milliseconds since 1970.
[[nodiscard]] std::string event_json(const Event& event, std::int64_t when);

// Newest first: target, ok, by, text, ago_ms.
[[nodiscard]] std::string fence_history_json(const ClusterStatus& status,
                                             const std::vector<FenceRecord>& history);

// ok, dry_run, text, changes (at, what, before, after, refused, note), findings (at, severity,
// text), changed. `has_copied`: a node has taken settings or files of this one.
[[nodiscard]] std::string reload_json(const ReloadOutcome& outcome, bool dry_run,
                                      bool has_copied = false);

// For `hactl health`: each node with its checks.
[[nodiscard]] std::string health_json(const ClusterStatus& status, bool all_pass);

// For `hactl move` and the other requests. `after` tells where the groups are in the end.
[[nodiscard]] std::string request_json(bool ok, bool has_changed, const std::string& text,
                                       const std::optional<ClusterStatus>& after);

}  // namespace hb::hactl
