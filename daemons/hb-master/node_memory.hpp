// NodeMemory: what hb-master remembers for its daemons. They report it by the messages Remember...,
// and get it back in their Setup. StateStore keeps it on disk.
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

    // `settings` are those of the sender. Other messages are ignored.
    void hear(const ipc::DaemonToMaster& message, const config::Settings& settings);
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
    void remember_orders(const Orders& orders);
    void remember_data(ipc::DataFile file);
    void remember_stop_time(const ipc::RememberStopTime& news, const config::Settings& settings);
    [[nodiscard]] std::map<GroupName, Duration> stop_times_of(
        const config::Settings& settings) const;

    StateStore& store_;
    GenerationStore& generations_;
    const std::vector<std::string> nodes_;
    Send send_;
    WitnessWord word_on_disk_;  // Q2
    ipc::DataMemory data_;
    std::vector<DataMark> marks_;
    std::map<GroupName, Duration> stop_times_;
    // "HOST ADDRESS\n". The name server may be a group that waits for the witness.
    std::string witness_address_;
    std::vector<std::uint64_t> passed_checks_;  // the oldest first
    FileHistory history_;
    Orders orders_;
    bool has_unsaved_orders_ = false;
    std::optional<OutageRecord> outages_;
    std::vector<ipc::CheckMemory> checks_;  // only for the next hb-health of this run
};

}  // namespace hb::master
