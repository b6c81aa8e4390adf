// NodeMemory: what hb-master remembers for its daemons. They get it back in their Setup, and
// StateStore keeps it on disk. Most files are texts of one daemon (ipc::Store). hb-master composes
// only those to which several programs contribute, or whose writes must keep an order.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/ipc/master.hpp"
#include "daemons/hb-master/change/file_rules.hpp"
#include "daemons/hb-master/start.hpp"
#include "daemons/hb-master/state/state_store.hpp"

namespace hb::master {

class NodeMemory {
  public:
    using Send = std::function<void(ipc::Program, const ipc::MasterToDaemon&)>;
    NodeMemory(StateStore& store, Prepared& prepared, Send send);

    // Other messages are ignored.
    void hear(ipc::Program from, const ipc::DaemonToMaster& message);
    void fill(ipc::Setup& setup, ipc::Program program) const;
    void forget_checks() { checks_.clear(); }

    // This node has these texts now (F7).
    void note_texts(const config::FileSet& files);
    [[nodiscard]] const FileHistory& history() const { return history_; }

  private:
    void load_data();
    void load_passed_checks(const config::Settings& settings);
    void remember_pass(const ipc::CheckPassed& news);
    void save_passed_checks();
    void save_generations(bool have_changed);
    void remember_word(WitnessWord word);
    void keep(ipc::Program writer, const ipc::Store& news);
    void remember_data(ipc::DataFile file);

    StateStore& store_;
    GenerationStore& generations_;
    const std::vector<std::string> nodes_;
    Send send_;
    WitnessWord word_on_disk_;  // Q2
    ipc::DataMemory data_;
    std::map<StateFile, ipc::Store> texts_;
    std::vector<std::uint64_t> passed_checks_;  // the oldest first
    FileHistory history_;
    std::vector<ipc::CheckMemory> checks_;  // only for the next hb-health of this run
};

}  // namespace hb::master
