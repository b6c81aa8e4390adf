// What a replica demands of a server before it answers with its password. SCRAM proves that the
// server knows the password too, but libpq insists on SCRAM only with require_auth (from version 16
// on) or with channel binding (over TLS).
#pragma once

#include <string>
#include <string_view>

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// The server and its tools may load another libpq than the driver does, and an unknown parameter is
// an error. `version` is their major version.
[[nodiscard]] Settings proof_for_driver(const Options& options);
[[nodiscard]] Settings proof_for_programs(const Options& options, int version);

// Does this primary_conninfo demand exactly what can be demanded now?
[[nodiscard]] bool demands_proof(const Instance& instance, std::string_view upstream);

[[nodiscard]] bool is_tls_configured(const Instance& instance);

// A line for `hactl check` if no proof can be demanded; otherwise empty.
[[nodiscard]] std::string proof_warning(const Instance& instance);

}  // namespace hb::postgresql
