// What the package manager of this host knows.
#pragma once

#include <unistd.h>

#include <set>
#include <string>

namespace hb::runtime {

// Debian has a package of dnf too, for building images of other systems.
[[nodiscard]] inline bool uses_dnf() {
    return ::access("/usr/bin/dnf", X_OK) == 0 && ::access("/etc/debian_version", F_OK) != 0;
}

// Those of the paths that the package manager has installed and finds unchanged, or that are copies
// of a package's template. It waits for programs.
[[nodiscard]] std::set<std::string> untouched_among(const std::set<std::string>& paths);

}  // namespace hb::runtime
