// What groups this host ran and runs: those that are in force, those that a reload or a start found
// taken out of haresources and that may still be here (retired), and what earlier ones of this life
// were made of. Has the host remember them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/regroup.hpp"
#include "common/config/settings.hpp"
#include "common/model/cluster_state.hpp"
#include "daemons/hb-resource/ownership/memory_file.hpp"
#include "daemons/hb-resource/state_files.hpp"

namespace hb::resource {

// Without a file there is nothing to remember.
[[nodiscard]] Result<Memory> read_memory(const StateFiles& host,
                                         const std::vector<std::string>& nodes);
[[nodiscard]] Result<std::vector<config::Group>> read_groups(const StateFiles& host,
                                                             const std::vector<std::string>& nodes);

// What an earlier start or life has left behind: the host remembers it, and it is in no group of
// `now`.
struct LeftBehind {
    std::vector<config::Group> to_stop;
    std::vector<config::Group> left_alone;  // in maintenance
};
[[nodiscard]] Result<LeftBehind> left_behind(const StateFiles& host, const config::Settings& now,
                                             const Memory& memory);

// Returns what the host remembers, under the names that the groups have now.
[[nodiscard]] Memory memory_for(const StateFiles& host, const config::Settings& now);

class KnownGroups {
  public:
    // What has been left behind is retired. `problem()`: why that cannot be told; empty: it can.
    // Writes nothing.
    KnownGroups(StateFiles& host, const config::Settings& now);
    [[nodiscard]] const std::string& problem() const { return problem_; }
    [[nodiscard]] std::vector<config::Group> retired() const;
    // Found at the start, in maintenance: no file names it any more.
    [[nodiscard]] const std::vector<config::Group>& left_alone() const { return left_alone_; }

    // Before anything is done with other groups: so that it can be.
    [[nodiscard]] Result<void> write() const;
    // A reload: these groups are in force.
    void change(const config::Settings& to, const config::Regrouping& how);
    void released(const GroupName& group);
    // Nothing of any group is here any more.
    [[nodiscard]] Result<void> forget() const;

    // Why a resource of `fresh` may be in another group on the node of this report; empty: none is.
    [[nodiscard]] std::string conflict(const Report& peer, const config::Settings& fresh) const;

  private:
    void enforce(const config::Settings& settings);

    StateFiles& host_;
    std::vector<std::string> nodes_;
    std::vector<config::Group> in_force_;
    std::map<GroupName, config::Group> retired_;
    std::vector<config::Group> left_alone_;
    std::map<std::uint64_t, config::Layout> had_;  // by the fingerprint of haresources
    std::string problem_;
};

}  // namespace hb::resource
