// What replication does to the security of a database. Replicas have to connect, so the driver lets
// a server listen on all addresses that the admin has kept on loopback, and data crosses the
// network.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/config_text.hpp"
#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// Says which `trust` or `ident` line that would open to other hosts, and what to do; empty if there
// is none.
[[nodiscard]] std::string open_trust(const Instance& instance, const Settings& admin);
// The driver has opened the server before. It goes on doing so, because clients may rely on that.
[[nodiscard]] bool was_opened(const Instance& instance);

// The action `use-tls`. Where ssl is off, it turns it on with a new certificate. All of this lies
// in the data directory, so each replica gets it with its copy.
void use_tls(const Instance& instance);

}  // namespace hb::postgresql
