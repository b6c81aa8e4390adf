// `hactl init` and `hactl join`: from two fresh hosts to a guarded address. The first one waits for
// the second, which proves by a secret that it was invited; then both write their files and start.
// What they say to each other is in join_talk.hpp.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "tools/hactl/change/first_files.hpp"
#include "tools/hactl/frame/session.hpp"
#include "tools/hactl/setup/join_talk.hpp"
#include "tools/hactl/setup/link_verdict.hpp"

namespace hb::hactl {

inline constexpr Duration kTalk = 30s;  // one message: the other host may check files meanwhile

struct Checked {
    config::Settings settings;
    std::vector<std::string> problems;  // errors only; empty: the suite would start with them
};
// Assesses them for this host. Without `run_dir`, no address counts as new.
[[nodiscard]] Checked check_files(const Files& files, const std::string& config_dir,
                                  const std::string& run_dir = {});
// Those of kGivenFiles that are there.
[[nodiscard]] Files read_files(const std::string& config_dir);
// What keeps write_files() from working, or its files from being used: a directory that cannot be
// written, a suite that runs with other files.
[[nodiscard]] std::vector<std::string> write_problems(const Files& files,
                                                      const std::string& config_dir,
                                                      const std::string& run_dir);
// Others of these names are kept beside them, as NAME.before-join. A file that is not open is for
// root alone, and none becomes more readable than the one that it replaces.
[[nodiscard]] Result<void> write_files(const Files& files, const std::string& config_dir);

// Of a trial that lets the set-up go on. `command`: "init" or "join".
// Prints the verdict, and takes the silent links out of the files if the trial says so.
void accept_verdict(const LinkVerdict& verdict, const Trial& trial, const char* command,
                    Files& files);
// Prints nothing unless firewalld or ufw is active on this host.
void print_firewall_advice(const config::Settings& settings, unsigned set_up_port);

// Those that haresources names with the ending .service. A plain name may be a script's.
[[nodiscard]] std::vector<std::string> moving_units(const config::Settings& settings);
// A host that joins a running cluster must not be found with a service of a group.
void stop_units(const config::Settings& settings);

// Units of groups are no longer started at boot; the suite is, and now. Then waits for the groups,
// and says how the cluster is. `late_units` are started when the cluster's files have arrived.
[[nodiscard]] ExitCode start_suite(const Session& session, const config::Settings& settings,
                                   std::vector<std::string> late_units = {});

}  // namespace hb::hactl
