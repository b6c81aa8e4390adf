#include "common/config/role_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace hb::config {

namespace {

// "@web:MASTER@node1". Group names may have a colon.
std::optional<RoleScript> role_script_for(const std::string& word) {
    const std::size_t colon = word.rfind(':');
    if (!word.starts_with('@') || colon == std::string::npos || colon < 2) return std::nullopt;
    const std::size_t at = std::min(word.find('@', colon), word.size());
    RoleScript script{.group = word.substr(1, colon - 1),
                      .state = word.substr(colon + 1, at - colon - 1),
                      .node = at < word.size() ? word.substr(at + 1) : "",
                      .argv = {}};
    const auto is_meant = [&](const auto& state) { return state.second == script.state; };
    if (script.state != kAnyRoleState && std::ranges::none_of(kRoleStates, is_meant))
        return std::nullopt;
    return script;
}

}  // namespace

Result<std::vector<RoleScript>> read_role_words(std::span<const std::string> words) {
    std::vector<RoleScript> scripts;
    for (const std::string& word : words) {
        if (std::optional<RoleScript> script = role_script_for(word))
            scripts.push_back(std::move(*script));
        else if (scripts.empty())
            return failure(
                fmt::format("'{}' must have the form @GROUP:STATE, where STATE is MASTER, BACKUP, "
                            "FAULT, STOP or 'any'",
                            word));
        else
            scripts.back().argv.push_back(word);
    }
    if (scripts.empty()) return failure("the line does not specify a program to run");
    for (const RoleScript& script : scripts)
        if (script.argv.empty() || !script.argv.front().starts_with('/'))
            return failure(fmt::format("@{}:{} must be followed by the absolute path of a program",
                                       script.group, script.state));
    return scripts;
}

}  // namespace hb::config
