// Where the distributions keep the clusters of PostgreSQL.
#pragma once

namespace hb::config {

inline constexpr const char* kDebianClusters = "/etc/postgresql";
// The rpms of PGDG keep their data in VERSION/data, and those of RHEL itself in data.
inline constexpr const char* kRpmClusters = "/var/lib/pgsql";

}  // namespace hb::config
