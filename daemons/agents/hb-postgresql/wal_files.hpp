// The WAL on the local disk, read without a server: where it ends, and the part that a rejoin is
// about to discard.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

struct LocalWal {
    // Only the timelines of which the copy has WAL. A standby may know of later ones.
    History history;
    // No record that was flushed lies behind this. It is too high if the last record is incomplete.
    Lsn end = 0;
};
// The server may be running. Throws if pg_control or the history file cannot be read.
[[nodiscard]] LocalWal read_local_wal(const Instance& instance);

// The last pages of that WAL, as far as they are in one segment.
struct WalTail {
    Lsn begin = 0;
    Lsn segment_bytes = 0;
    std::string bytes;  // empty if the file is missing
};
[[nodiscard]] WalTail read_wal_tail(const Instance& instance, const LocalWal& wal);

// Copies the segments from `fork` on into the driver's directory, and deletes those of earlier
// rewinds as far as the limit requires. Returns a sentence for the log.
[[nodiscard]] std::string keep_wal_after(const Instance& instance, Lsn fork);

}  // namespace hb::postgresql
