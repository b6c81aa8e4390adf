#include "daemons/hb-resource/ownership/group_reach.hpp"

#include <algorithm>

#include "common/base/doubling.hpp"
#include "common/model/cause_table.hpp"

namespace hb::resource {

namespace {

constexpr Duration kLongestHold = 5min;
constexpr Duration kShortHold = 8s;
constexpr Duration kLeftAlone = 10min;

}  // namespace

void GroupReach::moved(MonoTime now) {
    moves_++;
    moved_ = now;
    waiting_told_ = false;
}

Duration GroupReach::hold(Duration shortest) const {
    const Doubling holds{shortest, std::max<Duration>(kLongestHold, shortest)};
    return holds.doubled(moves_ > 0 ? moves_ - 1 : 0);
}

Duration GroupReach::next_move_waits(MonoTime now, Duration shortest) const {
    return moved_ ? std::max<Duration>(*moved_ + hold(shortest) - now, 0ns) : Duration{};
}

Duration GroupReach::short_hold_left(MonoTime now) const {
    return moved_ ? std::max<Duration>(*moved_ + kShortHold - now, 0ns) : Duration{};
}

void GroupReach::forget_old_moves(MonoTime now, Duration shortest) {
    if (!moved_ || now - *moved_ < hold(shortest) + kLeftAlone) return;
    moved_.reset();
    moves_ = 0;
}

bool GroupReach::preferred_is(bool worse, MonoTime now) {
    const bool before = std::exchange(preferred_worse_, worse);
    if (worse || before) preferred_worse_until_ = now;
    return before && !worse;
}

bool GroupReach::preferred_was_worse(MonoTime now, Duration shortest) const {
    return preferred_worse_until_ && now - *preferred_worse_until_ < hold(shortest);
}

void GroupReach::owner_is_cut(bool cut, MonoTime now) {
    if (!cut)
        owner_cut_since_.reset();
    else if (!owner_cut_since_)
        owner_cut_since_ = now;
}

bool GroupReach::owner_is_cut_for(Duration at_least, MonoTime now) const {
    return owner_cut_since_ && now - *owner_cut_since_ >= at_least;
}

void GroupReach::put_into(Row& row) const {
    row.as_wanted = as_wanted_;
    row.reach_moves = moves_;
    row.reach_moved = moved_;
}

bool GroupReach::recall(const Row& row, const RowId& id, bool own, bool knows_wish, MonoTime now,
                        Duration shortest) {
    if (told_ >= id) return false;
    told_ = id;
    if (newest_ < id && knows_wish) {
        newest_ = id;
        wanted(row.owner, row.as_wanted);
    }
    forget_old_moves(now, shortest);
    if (row.reach_moves > moves_) {
        moves_ = row.reach_moves;
        moved_ = own && row.reach_moved ? std::min(*row.reach_moved, now) : now;
    }
    return true;
}

void GroupReach::note_move_of_peer(const Row& row, const RowId& id, bool was_apart, MonoTime now) {
    const bool is_move = cause_row(row.cause.kind).ground == Ground::kReach;
    // recall() reads only one of two views that existed side by side.
    const bool was_hidden = row.reach_moves > moves_ && id.first.number == told_.first.number;
    if (!(is_move || was_hidden) || std::exchange(move_of_peer_, id) == id || !was_apart) return;
    moves_ = std::max(moves_, row.reach_moves);
    moved_ = now;
}

MonoTime GroupReach::next_deadline(MonoTime after, Duration shortest,
                                   Duration owner_settles) const {
    MonoTime next = kForever;
    const auto at = [&](const std::optional<MonoTime>& since, Duration later) {
        if (since && *since + later > after) next = std::min(next, *since + later);
    };
    at(preferred_worse_until_, hold(shortest));
    at(moved_, hold(shortest));
    if (kShortHold < hold(shortest)) at(moved_, kShortHold);
    at(owner_cut_since_, owner_settles);
    return next;
}

}  // namespace hb::resource
