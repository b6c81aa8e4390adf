// Services that fail while their hosts are well (T4, T10).
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

// The unit after a database starts on no node, and is repaired later.
[[nodiscard]] Profile worker_is_broken();
// The database crashes more often than both nodes together would restart it.
[[nodiscard]] Profile database_keeps_crashing();
// Its crashes have moved the database, and then its new node loses power.
// The check of a group of addresses passes on one node at a time, as with a database's primary.
[[nodiscard]] Profile address_follows_a_role();
// Clients fill the owner's server, and then choke it. At last the server dies.
[[nodiscard]] Profile load_follows_the_address();

}  // namespace hb::sim::profiles
