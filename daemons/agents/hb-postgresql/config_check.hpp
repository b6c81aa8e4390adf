// Judges the configuration files as they are on disk now. A running server ignores a file with a
// mistake, and with it every reload by which the driver steers it.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

struct ConfigVerdict {
    std::string mistake;  // why a server would not start, or not reload
    std::string pending;  // the names of the settings that wait for a restart
};
// It finds less without a running server. It changes nothing.
[[nodiscard]] ConfigVerdict check_configuration(const Instance& instance);

// Could the server load this library? `name` is as in a setting or in pg_proc.
class Libraries {
  public:
    explicit Libraries(Connection& session);
    [[nodiscard]] bool has(const std::string& name) const;

  private:
    std::string own_directory_;
    std::string search_path_;
};

// The actions `test` and `reload`, for a `files` line and for `systemctl reload postgresql`.
void test_configuration(const Instance& instance);
void reload_configuration(const Instance& instance);

}  // namespace hb::postgresql
