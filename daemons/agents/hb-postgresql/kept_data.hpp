// Replaces the contents of a data directory, and keeps the old ones beside it.
//
// The entries are moved one by one, so the data directory may be a mount point or a link. The
// rejoin marker records each stage before it begins; a later call goes on from there.
#pragma once

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// The directory for a new copy and for kept data. It is on the mount of the data directory.
[[nodiscard]] Path spare_directory(const Instance& instance);

// Returns where a new copy has to keep its WAL, if pg_wal is a link. That is a new directory within
// the one that the admin has chosen, because the old WAL stays until the old data is discarded.
[[nodiscard]] std::optional<Path> new_wal_directory(const Instance& instance);
// Deletes a new or kept copy, with the WAL that its link names.
void remove_copy(const Instance& instance, const Path& copy);

// From now on the data is broken. The marker remembers the lineage, which a rewind may destroy.
void mark_broken(const Instance& instance);
// Finishes moving old data aside, and deletes the parts of a new copy that never worked.
void clear_killed_swap(const Instance& instance);
enum class Keeping { kUntilInSync, kUntilDeleted };
void swap_in(const Instance& instance, const Path& copy, std::uint64_t lineage, Keeping keeping);
// The server must be stopped. The data is broken from now on.
void delete_data(const Instance& instance);

// The action `discard`.
void discard_kept_data(const Instance& instance);

}  // namespace hb::postgresql
