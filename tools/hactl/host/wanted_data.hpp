// Replicated data in `hactl init` and `hactl join`: which database is meant, and whether the one on
// this host can take part.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "daemons/lib/shared/data/driver.hpp"

namespace hb::hactl {

// A built-in driver needs no `config_dir`.
[[nodiscard]] Result<resource::DriverStatus> status_of_copy(const config::DataSpec& spec,
                                                            const std::string& config_dir);

// Completes a bare `postgresql` with the only database that the distribution's packages have made.
[[nodiscard]] Result<std::string> with_instance(const std::string& replicated);

// Returns the unit by which the distribution runs this database, or the empty text.
[[nodiscard]] std::string unit_of_database(const config::DataSpec& spec);

// Asks each driver for its status. The first host needs a database; a later one must not have
// another one with data of users.
[[nodiscard]] std::vector<std::string> data_problems_here(const config::Settings& settings,
                                                          const std::string& config_dir,
                                                          bool is_first_host);

// Says which of the databases that are new since `before` their drivers would open to strangers.
[[nodiscard]] std::vector<std::string> databases_opened(const config::Settings& settings,
                                                        const config::Settings& before,
                                                        const std::string& config_dir);

// Lets the built-in driver of each database turn TLS on where it is off, and prints what it says.
void turn_on_tls(const config::Settings& settings);

}  // namespace hb::hactl
