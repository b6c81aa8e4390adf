// The actions that make, steer and end a primary (docs/interfaces/drivers.md). Each throws a
// Failure.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

void promote(const Instance& instance, const std::string& token, const std::string& name,
             const std::string& password);
void wait_for_replica(const Instance& instance, const std::string& name,
                      const std::string& password);
void probe(const Instance& instance);
// The promotion goes on, with its timeline and its unlogged tables.
void restart_primary(const Instance& instance);
void demote(const Instance& instance, Stop how);
void stop_instance(const Instance& instance, Stop how);

// Makes a test write, and returns when it has been acknowledged.
void commit_probe(Connection& session);
// Stops the server of a `promote` that was killed, and marks the timeline that it may have begun.
void settle_killed_promotion(const Instance& instance);

}  // namespace hb::postgresql
