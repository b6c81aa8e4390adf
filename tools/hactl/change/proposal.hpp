// Proposal: the one way in which a command brings configuration files to all nodes. It makes the
// probes, lets the nodes try the files, and chooses a reload or a restart. hactl writes no live
// file for it. The nodes carry it through or take it back, also if hactl dies
// (docs/internals/protocol.md, F1 to F9 and N1 to N9).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/config/file_set.hpp"
#include "common/config/settings.hpp"
#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

// No file has this name. A change of only this "file" restarts each node with the texts that it has
// in effect.
inline constexpr const char* kNoFile = "none";

struct Proposed {
    // They replace those on disk. With a notice of a change, all nodes restart in any case.
    config::FileSet texts = {};
    std::vector<std::string> names = {};     // of the files that travel; none: all
    bool may_restart = false;                // all nodes, if a setting needs that
    bool may_repair = false;                 // F9
    ExitCode if_wrong = ExitCode::kRefused;  // for an error in the files
    bool shows_warnings = true;  // false: the command itself removes their causes afterwards
};

class Proposal {
  public:
    Proposal(const Session& session, Proposed proposed);

    // Changes nothing, and refuses what begin() would refuse.
    Plan try_out();
    void begin();
    // Waits until the files are in effect.
    void finish();
    void carry_out() {
        begin();
        finish();
    }

    [[nodiscard]] const ReloadOutcome& outcome() const { return outcome_; }  // of the last step
    [[nodiscard]] std::uint64_t change() const { return offer_.change ? offer_.change->id : 0; }

  private:
    [[nodiscard]] bool sends(const char* name) const;
    [[nodiscard]] bool has_files() const;
    [[nodiscard]] ReloadOutcome send(bool is_trial);
    void probe(const config::Settings& fresh);
    void guard_data();
    [[nodiscard]] std::string advise_on_data(const config::Settings& fresh);
    [[nodiscard]] bool choose_restart();
    [[nodiscard]] std::string consequences(const config::Settings& fresh) const;

    const Session& session_;
    Proposed proposed_;
    config::FileSet offer_;
    ClusterStatus before_;
    ReloadOutcome outcome_;
    bool has_warned_ = false;
    bool has_advised_ = false;
};

// ---- single steps, for keys and for the files of groups

// No file, key or node is changed while a node is too old.
[[nodiscard]] std::string why_a_node_is_too_old(const ClusterStatus& status);
void expect_no_old_node(const ClusterStatus& status);
// hb-master reads the offer from a file, which only root can write (common/config/file_set.hpp).
[[nodiscard]] control::Outcome<ReloadOutcome> offer_files(const Session& session,
                                                          const config::FileSet& offer,
                                                          std::vector<std::string> names,
                                                          bool is_trial, bool is_local = false);
[[nodiscard]] std::string with_errors_and_changes(const ReloadOutcome& outcome);
void expect_accepted(const ReloadOutcome& outcome, ExitCode if_wrong = ExitCode::kRefused);
[[nodiscard]] bool has_finding(const ReloadOutcome& outcome, Severity severity);
[[nodiscard]] bool is_refused_by_peers(const ReloadOutcome& outcome, const ClusterStatus& status);

// Returns the status in which this node's part has ended, once the cluster has come to rest.
ClusterStatus end_of_change(const Session& session, std::uint64_t id);
void await_rest(const Session& session);
// This node goes back to its old files.
void cancel_change(const Session& session, std::uint64_t id);

}  // namespace hb::hactl
