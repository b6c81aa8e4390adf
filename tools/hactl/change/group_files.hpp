// hactl's part in the files of groups: `hactl apply` sends them, and `hactl diff` shows where they
// differ (docs/guide/files.md).
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

// Refuses if a node would refuse the files of a group. It tries nothing if the `files` lines in
// effect may not be those that count after the `planned` apply of the suite's own files.
void try_group_files(const Session& session, const ReloadOutcome& planned);

// Sends the files of `session.group`, or of each group in turn, and adds what happened to
// `outcome`.
[[nodiscard]] ReloadOutcome apply_group_files(const Session& session, ReloadOutcome outcome);

// Whether that apply has changed the files of a group, or would.
[[nodiscard]] bool group_files_have_changed(const Session& session, const ClusterStatus& before);

// Prints a warning for each path of a `files` line that exists nowhere.
void name_missing_paths(const ClusterStatus& status);

// Waits until the nodes have tested the edits that they have noticed.
void await_tests_of_files(const Session& session);

struct PathDifference {
    std::string node;
    std::string path;
    std::string summary;  // empty if only the texts differ
    // The two contents, if they differ and both may be shown.
    std::optional<std::pair<std::string, std::string>> texts = {};
};
struct GroupDifferences {
    std::vector<PathDifference> paths;
    std::vector<std::pair<std::string, std::string>> failures;  // a node, and why
};
// It waits a moment for comparisons that hb-master has not finished yet.
[[nodiscard]] GroupDifferences compare_group_files(const Session& session);

}  // namespace hb::hactl
