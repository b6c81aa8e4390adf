// The guard runs before Docker, and keeps it from starting a container of the cluster by itself.
#pragma once

namespace hb {

inline constexpr const char* kDockerGuard = "hb-agent --before-docker";
// The container agents write there why the guard cannot be relied on, and hb-resource reports that.
inline constexpr const char* kUnguardedFile = "/run/resource-agents/docker-unguarded";

}  // namespace hb
