// hactl's part in a change that needs a restart of all nodes (docs/internals/protocol.md, N1 to
// N6). It only proposes the change and waits. The nodes carry it through or take it back, also if
// hactl dies.
#pragma once

#include <string>
#include <vector>

#include "common/config/file_set.hpp"
#include "daemons/control/client.hpp"

namespace hb::hactl {

// No file has this name. A change of only this "file" restarts each node with the texts that it has
// in effect, also with the daemons of release 0.2.0.
inline constexpr const char* kNoFile = "none";

class ChangeRun {
  public:
    // `proposal` has the texts that replace those on disk, and a notice without number and author.
    ChangeRun(std::string run_dir, config::FileSet proposal, std::vector<std::string> names = {});

    [[nodiscard]] std::uint64_t id() const { return notice_.id; }
    // Both fail if the cluster is not ready. A node's refusal of the files is in the outcome.
    [[nodiscard]] control::Outcome<ReloadOutcome> try_out() { return propose(/*dry_run=*/true); }
    [[nodiscard]] control::Outcome<ReloadOutcome> begin() { return propose(/*dry_run=*/false); }
    // Returns the status in which the new configuration is in effect.
    [[nodiscard]] control::Outcome<ClusterStatus> wait() const;

  private:
    [[nodiscard]] control::Outcome<ReloadOutcome> propose(bool dry_run);

    std::string run_dir_;
    config::FileSet proposal_;
    config::ChangeNotice notice_;
    std::vector<std::string> names_;
};

// Returns a sentence if the cluster cannot begin such a change now.
[[nodiscard]] std::string why_no_change(const ClusterStatus& status,
                                        const config::ChangeNotice& notice, bool has_files = true);

// Returns the first status in which this node's part has ended and the cluster has come to rest.
[[nodiscard]] control::Outcome<ClusterStatus> end_of_change(const std::string& run_dir,
                                                            std::uint64_t id);

// `hactl apply --cancel`: this node goes back to its old files.
[[nodiscard]] control::Outcome<std::string> cancel_change(const std::string& run_dir, bool is_sure,
                                                          bool dry_run = false);

// The same without a question.
[[nodiscard]] control::Outcome<void> ask_to_cancel(const std::string& run_dir,
                                                   std::uint64_t change);

}  // namespace hb::hactl
