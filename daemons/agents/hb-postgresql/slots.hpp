// Replication slots: the one that keeps WAL for a replica that is away, and those with which
// PostgreSQL 17 and later let logical slots fail over.
//
// No replica streams through the first one. The driver advances it instead, so that no stale
// connection can keep a replica out.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

// The value for max_slot_wal_keep_size.
[[nodiscard]] std::string slot_limit(const Instance& instance);
// The settings with which logical slots fail over, once tend_slots() has prepared that.
[[nodiscard]] Settings failover_settings(const Instance& instance, const Part& part);

struct SlotFindings {
    std::string unready;
    std::string weakness;
    std::string problem;
};
[[nodiscard]] SlotFindings tend_slots(const Instance& instance, Connection& session,
                                      const ServerNote& note);

// A replica that is about to follow anew cannot count on its slot on the primary.
void forget_failover_slot(const Instance& instance);
// The server must be stopped. Nothing would advance the slots if an admin started it by hand.
void remove_own_slots(const Instance& instance);

}  // namespace hb::postgresql
