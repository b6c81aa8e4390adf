// ChosenCopies: the databases that an admin has forced on this node while another node with a copy
// was absent (D12). Such a choice begins its era only when the copy has been promoted, and it is
// void once that node is back. It is kept on disk, because `hactl lost` relies on it.
#pragma once

#include <map>
#include <set>
#include <string>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"

namespace hb::resource {

struct ChosenCopy {
    RecordId on;
    NodeSet absent;
    bool is_void = false;  // only in memory
};

// Reads the state file `chosen-copies`.
[[nodiscard]] Result<std::map<DataName, ChosenCopy>> parse_chosen_copies(std::string_view text);

class ChosenCopies {
  public:
    ChosenCopies(const Situation& known, Outbox& outbox);

    void choose(const DataFacts& facts);
    void kept(const ipc::Stored& m);
    // `may_be_primary`: a void choice is remembered until its promotion has been undone.
    void judge(const DataFacts& facts, bool may_be_primary);

    // Of `facts`, this needs the record and the peers.
    [[nodiscard]] Choice standing(const DataFacts& facts) const;

  private:
    [[nodiscard]] std::string text() const;
    void save();

    Outbox& outbox_;
    std::map<DataName, ChosenCopy> all_;
    std::set<DataName> unsaved_;
};

}  // namespace hb::resource
