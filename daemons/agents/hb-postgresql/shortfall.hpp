// A recovery ends at the first damaged record, although the pages of the WAL may go on. This
// compares what the recovery reaches with the acknowledged position, and remembers if it falls
// short (D21).
#pragma once

#include "common/model/data_history.hpp"
#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

// For a standby that is about to be promoted. Throws if it falls short. One that takes no
// connections passes, so the new timeline has to be looked at too.
void require_replay_reaches(const Instance& instance);
void require_timeline_reaches(const Instance& instance);

// The files may then have changes whose WAL is lost, so they must not be rewound.
[[nodiscard]] bool has_fallen_short(const Instance& instance);
// Cuts a history that was read from the pages down to what a recovery has reached.
[[nodiscard]] DataHistory as_far_as_recovered(const Instance& instance, DataHistory history);
void forget_shortfall(const Instance& instance);

}  // namespace hb::postgresql
