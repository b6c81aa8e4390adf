#include <fmt/format.h>

#include "common/config/data_spec.hpp"
#include "common/config/lexer.hpp"

namespace hb::config {
namespace {

Result<void> check_drbd_instance(const std::string& instance) {
    if (!instance.starts_with('-') && !instance.contains('/')) return {};
    return failure(fmt::format("'{}' is not a valid DRBD resource name", printable(instance)));
}

Result<void> check_drbd_option(const std::string& key, const std::string& /*value*/) {
    if (key == "failover" || key == "patience") return {};
    return failure("DRBD takes only the options 'failover' and 'patience'");
}

}  // namespace

constexpr DriverRow kDrbdRow{.name = kDrbdDriver,
                             .is_mirror = true,
                             .product = "DRBD",
                             .check_instance = check_drbd_instance,
                             .check_option = check_drbd_option};

}  // namespace hb::config
