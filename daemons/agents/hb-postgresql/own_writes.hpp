// The writes that the local copy has and a primary lacks, and whether they may be given up without
// an admin (docs/internals/protocol.md, D22). These functions need no server.
#pragma once

#include <optional>

#include "common/model/data_history.hpp"
#include "daemons/agents/hb-postgresql/upstream.hpp"

namespace hb::postgresql {

// A server that is started without standby.signal begins no timeline. On a backup or a replica, its
// positions then look like those of the true primary, and mean other writes. If the data has run
// like that, this returns the position up to which the timeline is known to be the true one.
[[nodiscard]] std::optional<Lsn> outside_from(const Instance& instance, const Timeline& timeline);
// Notes, for outside_from(), where the driver's own primary has stopped.
void note_end_of_primary(const Instance& instance);

// The history of the WAL on the local disk, as the suite compares it.
[[nodiscard]] DataHistory history_of_copy(const Instance& instance);

// Returns where the copy's own writes begin, if it has any. Throws the exit code of `follow` if
// they may have been acknowledged.
std::optional<Lsn> require_expendable_writes(const Instance& instance, const Upstream& primary);

}  // namespace hb::postgresql
