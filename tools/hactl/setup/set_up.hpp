// `hactl init` and `hactl join`: from two fresh hosts to a guarded address. The first one waits for
// the second, which proves by a secret that it was invited; then both write their files and start.
// What they say to each other is in join_talk.hpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "daemons/control/exit_code.hpp"
#include "tools/hactl/change/first_files.hpp"
#include "tools/hactl/setup/join_talk.hpp"
#include "tools/hactl/setup/link_verdict.hpp"

namespace hb::hactl {

using control::ExitCode;

inline constexpr std::uint16_t kSetUpPort = 694;
inline constexpr Duration kTalk = 30s;  // one message: the other host may check files meanwhile

struct InitOptions {
    std::string config_dir;
    std::string run_dir;
    Wanted wanted;
    unsigned port = kSetUpPort;
    bool no_start = false;
    std::string peer = {};  // its name; then init waits for no host, and only writes files
    bool dry_run = false;
};
[[nodiscard]] ExitCode run_init(InitOptions options);

struct JoinOptions {
    std::string config_dir;
    std::string run_dir;
    std::string host;  // or HOST:PORT
    std::string secret;
    bool no_start = false;
    bool keeps_data = false;  // a database of this host with data of users is no reason to refuse
    std::string state_dir = {};
    bool dry_run = false;
    // These answer the question about the files that an admin has made on this host.
    bool keeps_files = false;
    bool replaces_files = false;
};
[[nodiscard]] ExitCode run_join(const JoinOptions& options);

// ---- of both

[[nodiscard]] Result<HostFacts> facts_of_this_host(const std::string& config_dir);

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

[[nodiscard]] bool has_systemd();

// A host that joins a running cluster must not be found with a service of a group.
void stop_units(const config::Settings& settings);

// Units of groups are no longer started at boot; the suite is, and now. Then waits for the groups,
// and says how the cluster is.
[[nodiscard]] ExitCode start_suite(const config::Settings& settings, const std::string& run_dir);

}  // namespace hb::hactl
