// ChangeKeeper: this node's part in a change of all nodes (docs/internals/protocol.md, section 15).
// It alone writes the record while the suite runs, and it brings the files of each phase into
// effect before it publishes the phase. It makes no system call.
//
// hb-membership proposes the steps, and only a step that the rules have is taken. A cancellation,
// and the way back from daemons that do not start, need no hb-membership.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/model/host_trouble.hpp"
#include "daemons/hb-master/change/files_host.hpp"
#include "daemons/hb-master/core/supervisor.hpp"

namespace hb::master {

class ChangeKeeper {
  public:
    // `change` is the record on disk, and the suite has started with the files of its phase.
    // `publish` is called when fill() has news.
    ChangeKeeper(runtime::Clock& clock, MasterHost& host, FilesHost& files, Supervisor& supervisor,
                 config::ClusterChange& change, std::function<void()> publish);

    // N1: `fresh` has the texts that differ, and the notice.
    void begin(const config::FileSet& fresh, std::function<void()> saved);
    void take_step(const ipc::NextPhase& step);

    [[nodiscard]] const config::ClusterChange& change() const { return change_; }
    // Adds the phase that is in effect, and what goes wrong.
    void fill(ipc::HostTroubles& report) const;

  private:
    void enter(ChangePhase phase, const std::string& why);
    void save(config::ClusterChange next, std::function<void()> saved);
    void look() noexcept;
    // Returns true once the suite runs only what can run on through the restart.
    [[nodiscard]] bool make_way();
    // Without groups, it goes back to all those of the running files.
    void reload_with(const std::vector<config::Group>* groups);

    runtime::Clock& clock_;
    MasterHost& host_;
    FilesHost& files_;
    Supervisor& supervisor_;
    config::ClusterChange& change_;
    std::function<void()> publish_;
    config::ClusterChange in_effect_;  // without its files
    MonoTime since_;
    bool is_waiting_ = false;    // for the disk, a reload or the end of the suite
    bool has_made_way_ = false;  // N8: the suite runs with fewer resources than its files have
    std::optional<std::string> reload_failure_;
    runtime::Timer timer_;
};

}  // namespace hb::master
