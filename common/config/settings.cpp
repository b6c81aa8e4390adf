#include "common/config/settings.hpp"

#include <algorithm>
#include <cctype>

#include "common/base/fingerprint.hpp"
#include "common/config/check_target.hpp"

namespace hb::config {

std::uint64_t Fencing::mark_of(std::size_t device, NodeId node,
                               const std::string& node_name) const {
    const auto words = [&](std::size_t d) {
        const FenceTarget* const target = devices.at(d).find(node);
        return target == nullptr
                   ? std::string()
                   : devices[d].type + " " + std::to_string(devices[d].level) + " " + target->plug;
    };
    // Two power supplies may have the same outlet on two switches.
    std::size_t alike = 0;
    for (std::size_t earlier = 0; earlier < device; ++earlier)
        if (words(earlier) == words(device)) ++alike;
    return fingerprint64(node_name + " " + words(device) + " " + std::to_string(alike));
}

std::vector<GroupName> Settings::groups_of(const HealthCheck& check) const {
    std::vector<GroupName> names;
    for (const Group& group : groups)
        if (is_check_of(check, group)) names.push_back(group.name);
    return names;
}

std::optional<NodeId> Settings::find_node(std::string_view name) const {
    const auto same_letter = [](char a, char b) {
        return std::tolower(static_cast<unsigned char>(a)) ==
               std::tolower(static_cast<unsigned char>(b));
    };
    for (std::size_t i = 0; i < nodes.size(); i++)
        if (std::ranges::equal(nodes[i], name, same_letter)) return node_id(i);
    return std::nullopt;
}

}  // namespace hb::config
