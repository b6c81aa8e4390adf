// ClusterChange: one node's record of a change that needs a restart of all nodes
// (docs/internals/protocol.md, N1 to N6). It is the file `change` in the state directory. While the
// suite runs, only hb-master writes it. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/config/file_set.hpp"
#include "common/model/host_record.hpp"

namespace hb::config {

struct ClusterChange {
    ChangeNotice notice;
    ChangePhase phase{};
    // Both sets are complete, so that a restart does not depend on files that an admin may be
    // editing. They are empty once the change has ended.
    FileSet before = {};
    FileSet after = {};
    bool operator==(const ClusterChange&) const = default;
};

// `running` has the texts that the node runs with.
[[nodiscard]] ClusterChange prepare_change(const ChangeNotice& notice, const FileSet& running,
                                           const FileSet& fresh);

[[nodiscard]] bool runs_new_files(ChangePhase phase);
// The texts that the node runs with in its present phase.
[[nodiscard]] const FileSet& texts_of_phase(const ClusterChange& change);
// N2: every group begins in maintenance on this node, also after a boot.
[[nodiscard]] bool holds_groups_still(const ClusterChange& change, const std::string& self);
// This node has left the cluster, or has failed to join it.
[[nodiscard]] bool is_outsider(const ClusterChange& change, const std::string& self);
// The time that a node waits for the other ones in one phase.
[[nodiscard]] Duration change_patience(Duration deadtime);

[[nodiscard]] std::string change_path(const std::string& state_dir);
// `hactl apply --cancel` makes this file.
[[nodiscard]] std::string cancel_path(const std::string& run_dir, const ChangeNotice& notice);

[[nodiscard]] std::string to_text(const ClusterChange& change);
[[nodiscard]] Result<ClusterChange> parse_cluster_change(std::string_view text);

}  // namespace hb::config
