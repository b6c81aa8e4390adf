// The commands that change the configuration of a cluster, or compare it.
#pragma once

#include <string>

#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

[[nodiscard]] ExitCode run_reload(const Session& session);
[[nodiscard]] ExitCode run_apply(const Session& session);
[[nodiscard]] ExitCode run_diff(const Session& session);
[[nodiscard]] ExitCode run_key_rotate(const Session& session);
[[nodiscard]] ExitCode run_keygen(const Session& session);
[[nodiscard]] ExitCode run_witness_add(const Session& session);
[[nodiscard]] ExitCode run_witness_remove(const Session& session);
[[nodiscard]] ExitCode run_edit(Session& session);
void print_apply_failure(const Session& session, const Stop& stop);

// Prints what the nodes have accepted, or would accept, and returns the exit code.
[[nodiscard]] ExitCode report_applied(const Session& session, const ClusterStatus& before,
                                      const ReloadOutcome& outcome);

[[nodiscard]] std::string new_key();  // random, in hexadecimal digits
// The text of an authkeys with one new key.
[[nodiscard]] std::string new_authkeys(const std::string& method, unsigned id);
// Refuses what a rotation would refuse once that node has gone. It changes nothing.
void try_key_rotation(const Session& session, const std::string& leaver);
// The errand of a node command that has yet to replace the key.
inline constexpr const char* kKeyErrand = "key rotate";

// The arguments of `hactl witness add` for the witness of ha.cf.
[[nodiscard]] std::string witness_words(const std::string& config_dir);
// Waits until the witness of ha.cf, if there is one, is in use. Otherwise it says what is missing,
// and returns false.
bool await_witness(const Session& session, Duration patience);

}  // namespace hb::hactl
