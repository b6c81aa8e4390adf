// OwnerTable: which node owns each group. The coordinator of a view writes a row for each (T2 to
// T6), every member goes by them (T7). The decision itself is choose(), in placement.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "daemons/hb-resource/ownership/connectivity.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/placement.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

// The deadline of an agent's status: after that a group whose state is unknown holds up no other
// group (T2).
inline constexpr Duration kUnknownLimit = 20s;

class OwnerTable {
  public:
    using Loads = std::map<NodeId, unsigned>;  // groups, by owner

    OwnerTable(const Situation& known, Outbox& outbox, const Contact& contact,
               const NodeConditions& conditions, Connectivity& connectivity)
        : known_(known),
          outbox_(outbox),
          contact_(contact),
          conditions_(conditions),
          connectivity_(connectivity) {}

    void allow_failback(bool now) { failback_allowed_ = now; }
    // T6: an earlier life of this process wrote it.
    void continue_with(const Table& table) { own_ = table; }

    // ---- the promise of each group
    void enter_view(const Group& g) { rows_[g].promise.enter_view(); }
    // Takes over what an earlier life of this process published.
    void adopt(const Group& g, const GroupReport& r);
    void recall_pin(const Group& g, const Remembered& old) {
        rows_[g].promise.adopt_pin(old.pinned, old.pinned_generation);
    }
    void assume_lost_bar(const Group& g) { rows_[g].promise.assume_lost_bar(); }
    void release(const Group& g) { rows_[g].promise.release(); }
    // T11, T12: this node stops the group of its own accord, and the next row of the view follows.
    void anticipate_row(const Group& g);

    // T7
    void accept_rows();
    // T2 to T6; does nothing on a node that does not coordinate.
    void write(MonoTime now);
    [[nodiscard]] std::uint64_t times_written() const { return times_written_; }
    [[nodiscard]] bool is_published() const { return !has_news_; }
    void published() { has_news_ = false; }
    [[nodiscard]] const std::optional<Table>& own() const { return own_; }
    // Of the present view, whichever node wrote it; null: there is none yet.
    [[nodiscard]] const Table* ruling() const;

    [[nodiscard]] Loads loads() const { return loads(ruling()); }
    // Which node would get the group if this one could not have it? (T11)
    [[nodiscard]] std::optional<NodeId> successor(const Group& g, const Loads& counts,
                                                  MonoTime now) const;
    // Which node would get each group if only these members were left?
    [[nodiscard]] std::map<GroupName, NodeId> forecast(const View& rest, MonoTime now) const;
    [[nodiscard]] MonoTime next_deadline() const;

    const GroupRows& add_group(GroupSlot slot) { return rows_.add(slot); }

  private:
    [[nodiscard]] PlacementInput placement_input(const Group& g, const View& members,
                                                 MonoTime now) const;
    [[nodiscard]] std::optional<NodeId> counted_at(const Group& g, const Table* t) const;
    [[nodiscard]] Loads loads(const Table* t) const;
    [[nodiscard]] bool may_write(MonoTime now);
    bool write_row(const Group& g, Loads& counts, MonoTime now);
    [[nodiscard]] TransitionId transition_of(const Group& g, const Row& row, const Row* old) const;
    [[nodiscard]] bool stays_at(const Group& g, NodeId owner) const;

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const NodeConditions& conditions_;
    Connectivity& connectivity_;
    PerGroup<GroupRows> rows_;
    std::optional<Table> own_;  // as coordinator, the newest
    bool has_news_ = false;     // since it was published
    std::uint64_t times_written_ = 0;
    bool failback_allowed_ = true;  // by `failback_window`
};

}  // namespace hb::resource
