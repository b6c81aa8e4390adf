#include "common/config/shown_names.hpp"

#include <vector>

#include "common/base/limits.hpp"
#include "common/base/secret_values.hpp"

namespace hb::config {

ShownNames::ShownNames(const Settings& settings) {
    std::map<GroupName, std::vector<GroupName>> alike;
    for (const Group& group : settings.groups)
        if (!log::secret_values(group.name).empty())
            alike[log::without_secret_values(group.name)].push_back(group.name);
    for (const auto& [hidden, names] : alike)
        for (std::size_t i = 0; i < names.size(); ++i) {
            const std::string number = names.size() == 1 ? "" : "::" + std::to_string(i + 1);
            shown_[names[i]] = hidden.substr(0, limits::kGroupNameBytes - number.size()) + number;
        }
}

std::string ShownNames::shown(const std::string& text) const {
    const auto group = shown_.find(text);
    return group != shown_.end() ? group->second : log::without_secret_values(text);
}

GroupName ShownNames::real(const GroupName& name) const {
    for (const auto& [written, hidden] : shown_)
        if (hidden == name) return written;
    return name;
}

}  // namespace hb::config
