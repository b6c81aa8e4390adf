// Keeps the WAL archive whole across promotions.
//
// A standby deletes WAL that it never archived as a primary, and a rejoin overwrites it. So that
// WAL gets a second name before either happens, and is archived later by the action `tend`.
#pragma once

#include <optional>
#include <string>

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// The admin's command that archives one file, or empty if the driver cannot do that.
[[nodiscard]] std::string archive_command_of(const Settings& admin);

// The server must be stopped. This copies nothing, so it delays no takeover.
void set_unarchived_aside(const Instance& instance);
[[nodiscard]] bool has_unarchived(const Instance& instance);
// While this holds, the server must not recycle its WAL, because it would write into those files.
[[nodiscard]] bool shares_unarchived(const Instance& instance);
// Takes the files out of the data directory. `rewinds_to` is the fork if pg_rewind comes next.
void rescue_unarchived(const Instance& instance, std::optional<Lsn> rewinds_to = {});
// Gives the files back to the archiver of a server that is about to start as a primary.
void return_unarchived(const Instance& instance);

// Works for a few seconds, and leaves the rest to the next call.
void archive_unarchived(const Instance& instance);
[[nodiscard]] bool is_archiving_due(const Instance& instance);
// Why the last try has failed; empty if nothing waits.
[[nodiscard]] std::string archiving_trouble(const Instance& instance);
// Asks the archive for the WAL from before this node's promotions. Empty if it has all of it.
[[nodiscard]] std::string gap_in_archive(const Instance& instance);
// The archiver has work to do, or the archive has yet to be asked for a gap.
[[nodiscard]] bool awaits_archive(const Instance& instance);

// The driver adds its mark to the history file of a new timeline, so no archiver may see the file
// before that. With archive_mode = on, the server runs this command just before its archiver
// starts.
[[nodiscard]] std::string command_to_hide_history(const Instance& instance);
void hide_history(const Instance& instance, std::uint32_t timeline);
void show_history(const Instance& instance, std::uint32_t timeline);

}  // namespace hb::postgresql
