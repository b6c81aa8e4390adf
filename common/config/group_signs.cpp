#include "common/config/group_signs.hpp"

#include <nlohmann/json.hpp>

#include "common/base/secret_values.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/parser.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {

static constexpr int kSignsVersion = 1;

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(GroupSigns, label, name, first_address, addresses, on_loopback,
                                   mount_points)

std::vector<GroupSigns> signs_of_groups(std::string_view haresources) {
    Settings settings;
    Diagnostics left_to_check;
    parse_haresources(haresources, settings, left_to_check);
    std::vector<GroupSigns> all;
    for (const Group& group : settings.groups) {
        GroupSigns& signs = all.emplace_back();
        signs.label = group.label;
        signs.name = log::without_secret_values(group.name);
        for (const Resource& resource : group.resources)
            if (const auto spec = address_of(resource)) {
                const std::string address = spec->address.to_string();
                if (&resource == &group.resources.front()) signs.first_address = address;
                // A real server of LVS has the address on lo all the time.
                const bool belongs_on_lo =
                    role_of(resource) == ResourceRole::kRoutedAddress || spec->interface == "lo";
                (belongs_on_lo ? signs.on_loopback : signs.addresses).push_back(address);
            } else if (const auto mount = mount_of(resource); mount && !mount->directory.empty()) {
                signs.mount_points.push_back(mount->directory);
            }
    }
    return all;
}

std::string signs_text(const std::vector<GroupSigns>& groups) {
    return nlohmann::json{{"version", kSignsVersion}, {"groups", groups}}.dump(
               -1, ' ', false, nlohmann::json::error_handler_t::replace) +
           '\n';
}

Result<std::vector<GroupSigns>> parse_signs(std::string_view text) try {
    const nlohmann::json whole = nlohmann::json::parse(text);
    if (whole.at("version") != kSignsVersion) return failure("it is from a later version");
    return whole.at("groups").get<std::vector<GroupSigns>>();
} catch (const nlohmann::json::exception&) {
    return failure("it is damaged");
}

}  // namespace hb::config
