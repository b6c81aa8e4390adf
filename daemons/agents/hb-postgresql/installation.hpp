// Which versions of PostgreSQL the driver supports, and where the distributions install them.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/files.hpp"

namespace hb::postgresql {

inline constexpr int kOldestVersion = 15;  // the first with the role pg_checkpoint
inline constexpr int kNewestVersion = 18;  // the last whose files server_files.cpp can read

// Returns the directory in which the packages of Debian or the rpms of PGDG have the programs.
[[nodiscard]] Path programs_of(int version);
[[nodiscard]] bool is_any_version_installed();
// Debian's programs of all versions share the driver's libpq. Others bring their own.
[[nodiscard]] bool shares_libpq(int version);

// Returns a sentence without its full stop. A version of 0 stands for any.
[[nodiscard]] std::string how_to_install(int version);
// Returns the empty text for a supported version. `who` is an instance or a host.
[[nodiscard]] std::string why_unsupported(const std::string& who, int version);

// Tells whether dpkg or rpm is at work. Only root can open their locks, so this is made first.
class PackageLocks {
  public:
    PackageLocks();
    [[nodiscard]] bool is_any_held() const;

  private:
    std::vector<runtime::UniqueFd> files_;
};
// Has dpkg been interrupted before it has configured the package of this program?
[[nodiscard]] bool is_half_installed(const Path& program);

}  // namespace hb::postgresql
