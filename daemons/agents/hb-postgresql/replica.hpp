// The action `follow` (docs/interfaces/drivers.md). It never discards data. Each function throws a
// Failure.
#pragma once

#include <optional>
#include <string>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

// An SQL condition that holds while the standby gets WAL. The receiver calls itself "streaming"
// even before the primary has refused it, so it must also have written something, unless the WAL
// ends with a segment and there is nothing to send.
inline constexpr const char* kIsReceiving =
    "EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' AND (written_lsn > '0/0' "
    "OR (pg_last_wal_replay_lsn() - '0/0') % pg_size_bytes(current_setting('wal_segment_size')) = "
    "0))";

void follow_nobody(const Instance& instance);
void follow(const Instance& instance, const std::string& host, const std::string& name);

// A standby may have fetched the history of a timeline that began before its own WAL ends. It
// cannot follow that timeline, which is therefore left out.
[[nodiscard]] History history_up_to(const Instance& instance, Lsn end);

// Waits until a standby without a primary has replayed all its WAL, and returns where that ends.
// Returns nothing if it has received WAL that it does not replay.
[[nodiscard]] std::optional<Lsn> replay_everything(const Instance& instance, Connection& session);

// Makes the copy a replica of no node, lets it replay all its WAL, and returns where that ends.
// Returns nothing if the server cannot open without more WAL.
[[nodiscard]] std::optional<Lsn> end_of_local_wal(const Instance& instance);

}  // namespace hb::postgresql
