// Reads and writes the configuration files of an instance. It never signals the server.
#pragma once

#include <string>

#include "daemons/hb-postgresql/config_text.hpp"
#include "daemons/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// The settings in postgresql.conf, its includes and postgresql.auto.conf, without the driver's.
[[nodiscard]] Settings admin_settings(const Instance& instance);
// The settings that a server would get from the files now.
[[nodiscard]] Settings effective_settings(const Instance& instance);

[[nodiscard]] std::string port_of(const Instance& instance);

// Writes standby.signal, and notes if the database has been used without the suite.
void make_standby(const Instance& instance);

// Writes all files for this part, and standby.signal. Returns true if the server has to reload.
bool configure(const Instance& instance, const Part& part);

void store_password(const Instance& instance, const std::string& password);

}  // namespace hb::postgresql
