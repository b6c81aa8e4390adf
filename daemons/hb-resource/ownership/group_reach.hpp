// GroupReach: what the coordinator remembers of one group for connectivity's sake (T4): when it was
// moved for that, since when its owner or its preferred node was worse off, and how its owner was
// connected when an admin moved the group there. Pure.
//
// After a move the next one waits for a hold time. It doubles with each move, until the group was
// left alone for ten minutes and the hold. `shortest` is the first one.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/time.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"

namespace hb::resource {

class GroupReach {
  public:
    using RowId = std::pair<ViewId, std::uint64_t>;  // a row is known by its view and version

    // ---- moves
    void moved(MonoTime now);
    [[nodiscard]] Duration hold(Duration shortest) const;
    // How long the next move has to wait; zero: no longer.
    [[nodiscard]] Duration next_move_waits(MonoTime now, Duration shortest) const;
    // The same for a hold of 8 s, however many moves there were.
    [[nodiscard]] Duration short_hold_left(MonoTime now) const;
    void forget_old_moves(MonoTime now, Duration shortest);
    // Once after each move: that another node is better off, and the group waits.
    [[nodiscard]] bool waiting_is_told() const { return waiting_told_; }
    void tell_waiting() { waiting_told_ = true; }
    // Once: that no ping node says anything of its interfaces.
    [[nodiscard]] bool no_pings_is_told() const { return no_pings_told_; }
    void tell_no_pings() { no_pings_told_ = true; }

    // ---- the preferred node, beside the owner
    // True: it was worse off until now, and is not any more.
    bool preferred_is(bool worse, MonoTime now);
    void preferred_was_unknown(MonoTime until) { preferred_worse_until_ = until; }
    [[nodiscard]] bool preferred_was_worse(MonoTime now, Duration shortest) const;

    // ---- the owner
    void owner_is_cut(bool cut, MonoTime now);
    void another_owner() { owner_cut_since_.reset(); }
    [[nodiscard]] bool owner_is_cut_for(Duration at_least, MonoTime now) const;

    // ---- where an admin wanted it
    [[nodiscard]] const std::optional<AsWanted>& as_wanted() const { return as_wanted_; }
    [[nodiscard]] std::optional<NodeId> wanted_at() const { return wanted_at_; }
    void wanted(NodeId owner, std::optional<AsWanted> then) {
        wanted_at_ = owner;
        as_wanted_ = then;
    }

    // ---- in rows, for the next life and for other coordinators
    void put_into(Row& row) const;
    void written(const RowId& row) { newest_ = row; }
    void enter_view() { told_ = std::max(told_, newest_); }
    // `own`: by an earlier life of this process. By the clock of another host nothing is timed:
    // then the newest move is one of now. `knows_wish`: the author can know where the group was
    // wanted. False: that row, or a later one, was read before.
    bool recall(const Row& row, const RowId& id, bool own, bool knows_wish, MonoTime now,
                Duration shortest);
    // Notes a row that another node has written. If it moved the group while the nodes were apart,
    // the hold begins again: neither view numbers nor counts of the two sides can be compared.
    void note_move_of_peer(const Row& row, const RowId& id, bool was_apart, MonoTime now);

    // The next instant at which one of these times is over.
    [[nodiscard]] MonoTime next_deadline(MonoTime after, Duration shortest,
                                         Duration owner_settles) const;

  private:
    std::optional<MonoTime> moved_;
    std::uint32_t moves_ = 0;            // in a row
    std::optional<RowId> move_of_peer_;  // the last one that was noted
    bool waiting_told_ = false;
    bool no_pings_told_ = false;
    bool preferred_worse_ = false;
    std::optional<MonoTime> preferred_worse_until_;
    std::optional<MonoTime> owner_cut_since_;
    std::optional<AsWanted> as_wanted_;
    std::optional<NodeId> wanted_at_;
    RowId newest_;  // that as_wanted_ is from, or was changed for
    RowId told_;    // whose moves are counted in; tables of an older view may come later
};

}  // namespace hb::resource
