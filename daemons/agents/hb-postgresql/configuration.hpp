// Reads and writes the configuration files of an instance. It never signals the server.
#pragma once

#include <string>
#include <vector>

#include "daemons/agents/hb-postgresql/config_text.hpp"
#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// A file that root has made for itself is a mistake in the configuration. It counts as empty, so
// that the server can still be watched and stopped.
[[nodiscard]] std::string text_for_server(const Path& file);
// Names such a file; empty if there is none.
[[nodiscard]] std::string unreadable_file(const Instance& instance);
[[nodiscard]] Path data_directory_of(const Instance& instance, const std::string& usual);

// The settings in postgresql.conf, its includes and postgresql.auto.conf, without the driver's.
[[nodiscard]] Settings admin_settings(const Instance& instance);
// The settings that a server would get from the files now.
[[nodiscard]] Settings effective_settings(const Instance& instance);

// The admin's settings without those of ALTER SYSTEM and of kHostFile.
[[nodiscard]] Settings shared_settings(const Instance& instance);

// All files that the server reads for its settings.
[[nodiscard]] std::vector<Path> configuration_files(const Instance& instance);
// pg_hba.conf, and then pg_ident.conf.
[[nodiscard]] std::vector<Path> access_files(const Instance& instance, const Settings& settings);
[[nodiscard]] std::vector<Path> tls_files(const Instance& instance, const Settings& settings);

// The admin's command, which the driver keeps from the server; empty if there is none.
[[nodiscard]] std::string restore_command_of(const Instance& instance);
[[nodiscard]] std::string port_of(const Instance& instance);

// Writes standby.signal, and notes if the database has been used without the suite.
void make_standby(const Instance& instance);

// Writes all files for this part, and standby.signal. Returns true if the server has to reload.
bool configure(const Instance& instance, const Part& part);

// Another program has changed a setting on which the wait for the replica rests.
[[nodiscard]] bool is_wait_overridden(const Instance& instance);

// As configure(), for the part that the server has now, and beside any other action.
bool refresh_configuration(const Instance& instance);
// Another program has written pg_hba.conf without the driver's lines at the top.
[[nodiscard]] bool lacks_access_lines(const Instance& instance);
// Another program has written postgresql.conf without the line that includes the driver's settings.
[[nodiscard]] bool lacks_include(const Instance& instance);
// Another program is writing one of these two files, and would lose the rest if it were replaced.
[[nodiscard]] bool is_being_written(const Instance& instance);

void store_password(const Instance& instance, const std::string& password);

}  // namespace hb::postgresql
