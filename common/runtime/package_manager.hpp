// Tells which kind of packages this host has, so that a message can name the right one.
#pragma once

#include <unistd.h>

namespace hb::runtime {

// Debian has a package of dnf too, for building images of other systems.
[[nodiscard]] inline bool uses_dnf() {
    return ::access("/usr/bin/dnf", X_OK) == 0 && ::access("/etc/debian_version", F_OK) != 0;
}

}  // namespace hb::runtime
