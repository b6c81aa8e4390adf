// DataLedger: this node's records of the in-sync sets. It merges those of its peers, takes the
// steps that hb-resource asks for, and has every change on disk before it is published or used
// (D1). One write is under way at a time, and it is repeated until it succeeds.
#pragma once

#include <optional>
#include <vector>

#include "common/base/event.hpp"
#include "common/ipc/data.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"
#include "daemons/hb-membership/views/record_steps.hpp"

namespace hb::membership {

class DataLedger {
  public:
    DataLedger(const MembershipSettings& settings, const Peers& peers);

    void take_wishes(const ipc::DataWishes& wishes) { wishes_ = wishes; }
    void kept(const ipc::DataFile& file, std::vector<Event>& events);

    struct Words {
        WitnessWord present;
        std::optional<WitnessWord> next;  // it goes to the disk with the entries
        bool is_set_aside = false;        // there is no witness, or the word is `without`
    };
    // Returns the file that is to be written now.
    [[nodiscard]] std::optional<ipc::DataFile> step(const Words& words, MonoTime now);

    // From then on the word about the witness is written together with the entries.
    [[nodiscard]] bool is_used() const { return !kept_.empty() || wanted_; }
    [[nodiscard]] bool is_writing() const { return wanted_.has_value(); }
    // D5: do both nodes have the same records and yields?
    [[nodiscard]] bool is_level() const;
    [[nodiscard]] const DataEntries& entries() const;
    [[nodiscard]] ipc::DataStanding standing() const;
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    [[nodiscard]] bool has_answered(const Peer& peer) const;
    [[nodiscard]] const DataEntry* entry_of(NodeId peer, const DataName& name) const;
    [[nodiscard]] std::optional<std::vector<const DataEntry*>> entries_of_all(
        const DataName& name) const;
    [[nodiscard]] StepContext context() const;
    void learn(DataEntries& entries) const;
    void grant(const ipc::DataWish& wish, bool is_set_aside, DataEntries& entries) const;

    const MembershipSettings& settings_;
    const Peers& peers_;
    DataEntries kept_;
    std::optional<ipc::DataFile> wanted_;
    MonoTime asked_at_ = kNever;
    ipc::DataWishes wishes_;
    bool has_met_ = false;  // the other of two nodes, in this life of hb-membership
};

}  // namespace hb::membership
