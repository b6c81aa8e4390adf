// What this host has installed for a built-in driver. The rest of a driver's row is pure, and lies
// in common/config/drivers/.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/data_spec.hpp"

namespace hb::config {

// Each function may be null.
struct InstalledData {
    std::vector<std::string> (*warnings)(const DataSpec& spec) = nullptr;
    Result<std::string> (*only_instance)() = nullptr;  // for `hactl init`
};

[[nodiscard]] InstalledData installed_data(std::string_view driver);

}  // namespace hb::config
