// What root does with configuration files that another node sends: rules F6 to F8 of
// docs/internals/protocol.md. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/change/cluster_change.hpp"
#include "common/config/file_set.hpp"
#include "common/config/settings.hpp"

namespace hb::master {

// The texts that each file of this node has had. It tells an older text from a newer one without
// clocks or counters, whether the text came by `hactl apply`, by an editor or with an installation.
class FileHistory {
  public:
    // The file has this text now. If it comes from another node, the texts that it had there are
    // older ones here, too.
    void note(const config::SharedFile& file);
    [[nodiscard]] config::TextHistory of(const std::string& name) const;

    [[nodiscard]] std::string text() const;
    [[nodiscard]] static Result<FileHistory> parse(std::string_view text);
    bool operator==(const FileHistory&) const = default;

  private:
    std::map<std::string, config::TextHistory> files_;
};

// What a decision rests on.
struct OwnFiles {
    const config::FileSet& on_disk;
    const config::FileSet& stored;  // of the last apply that this node took
    const FileHistory& history;
    const config::AuthKeys& keys;  // in effect
    bool accepts_files = true;
};

// The files of another node, as they would be kept here.
struct FilesPlan {
    config::FileSet to_store;  // those to write are marked as pending
    config::FileSet to_run;    // the texts that come into effect; all others stay as they are
};

// `is_trial`: an admin is waiting for the answer, so a file that was asked for and is newer here is
// a reason to refuse. Later it is simply left alone.
[[nodiscard]] Result<FilesPlan> plan_files(config::FileSet offered, const OwnFiles& own,
                                           bool is_trial);

// No admin has asked to send this text, so it replaces only a text that is known to be older.
void make_unasked(config::SharedFile& file);

// N7: what a node stores with the number of a change until it switches: the texts that it runs
// with.
[[nodiscard]] config::FileSet stored_before_switch(const FilesPlan& plan,
                                                   const config::FileSet& running);
// N7: false while nobody knows for which texts the number of this change will stand.
[[nodiscard]] bool may_give_files(const config::ClusterChange& change);

// The set as another node gets it, with what this node knows about older texts.
[[nodiscard]] config::FileSet with_history(config::FileSet set, const FileHistory& history);

// Whether a node that keeps these media, or these keys, may be unable to talk to nodes that have
// the offered files.
[[nodiscard]] bool removes_a_medium(const config::FileSet& offered,
                                    const std::vector<config::Medium>& before);
[[nodiscard]] bool shuts_out_others(const config::FileSet& offered, const config::AuthKeys& before);

// Seals the set, unless that would give a key away.
[[nodiscard]] Result<std::string> seal_files(config::FileSet set, const config::AuthKeys& keys,
                                             const ReaderKeys& readers);

}  // namespace hb::master
