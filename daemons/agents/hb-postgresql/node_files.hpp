// The files in a data directory that belong to the node and not to the database: its settings, keys
// and logs. A rewind, a copy and a restore all bring those of another time or node along.
#pragma once

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// A node that had another database takes the primary's settings, but still keeps the rest.
void save_node_files(const Instance& instance, bool with_settings);
// pg_rewind would overwrite them in place, and with them the saved files that are only links.
void unlink_node_files(const Instance& instance);
void restore_node_files(const Instance& instance);
void forget_node_files(const Instance& instance);

}  // namespace hb::postgresql
