// The commands that look at the cluster, at this host or at files.
#pragma once

#include <map>
#include <string>

#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

[[nodiscard]] ExitCode run_status(const Session& session);
[[nodiscard]] ExitCode run_why(const Session& session);
[[nodiscard]] ExitCode run_health(const Session& session);
[[nodiscard]] ExitCode run_events(const Session& session);
[[nodiscard]] ExitCode run_log_level(const Session& session);
[[nodiscard]] ExitCode run_timeline(const Options& options);
[[nodiscard]] ExitCode run_explain(const Options& options);
[[nodiscard]] ExitCode run_health_test(const Options& options);
[[nodiscard]] ExitCode run_notify_test(const Options& options);
[[nodiscard]] ExitCode run_net(const Options& options);
[[nodiscard]] ExitCode run_bgp(const Options& options);
[[nodiscard]] ExitCode run_check(Options options);

// Listens for a few heartbeats, and returns the node that sends from each address.
[[nodiscard]] std::map<std::string, std::string> heartbeat_senders(const Options& options);

}  // namespace hb::hactl
