// How a checker (daemons/guards/hb-health/checker.hpp) is started, by hb-master and by `hactl
// health test`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/runtime/child_process.hpp"
#include "daemons/lib/skeleton/program_table.hpp"

namespace hb::skeleton {

inline constexpr char kCheckerOption[] = "--checker";
inline constexpr int kCheckerFd = 3;  // its channel to the process that asks

// How the checker of that user (empty: the default one) is started by root, with those of `checks`
// that are its own. None: there is no such user.
[[nodiscard]] std::optional<runtime::ChildSpec> checker_of(
    const std::string& user, const std::vector<config::HealthCheck>& checks,
    const std::string& program, const Accounts& accounts);

}  // namespace hb::skeleton
