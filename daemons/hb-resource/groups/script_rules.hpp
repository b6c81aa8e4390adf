// The contract of Heartbeat's resource scripts, as plain functions.
#pragma once

#include <string_view>

namespace hb::resource {

// What `script ... status` says on its standard output: "OK" or "[Rr]unning", and not
// "[Nn][Oo][Tt] ... [Rr]unning". The exit code does not count: that is how Heartbeat read it.
//
// Many scripts hand the question on to `systemctl status`, which prints the unit's latest log lines
// as well: of such an answer only the state of the unit counts.
[[nodiscard]] bool says_running(std::string_view output);

// systemd is starting or stopping the unit behind the script, or waits to restart it.
[[nodiscard]] bool says_between(std::string_view output);

// ... and not because its process has ended: somebody restarts it.
[[nodiscard]] bool says_job_runs(std::string_view output);

// Does it say outright that nothing runs, in words or by LSB's exit code 3? Silence, a usage
// message or an error do not.
[[nodiscard]] bool says_stopped(std::string_view output, int exit_code);

// Is "stopped" to be believed of a script that has never said "running"? It has to say so in words,
// because many exit with 3 for a word that they do not know. And one that always prints "stopped",
// so that its start is always run, has neither LSB's exit code nor the other word in its text.
[[nodiscard]] bool surely_says_stopped(std::string_view output, int exit_code,
                                       bool has_word_for_running);
// Of the text of a script.
[[nodiscard]] bool has_word_for_running(std::string_view text);

}  // namespace hb::resource
