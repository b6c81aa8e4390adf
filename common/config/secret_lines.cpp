#include "common/config/secret_lines.hpp"

#include <algorithm>

#include "common/base/secret_values.hpp"
#include "common/config/fence_types.hpp"
#include "common/config/parser.hpp"
#include "common/config/redaction.hpp"

namespace hb::config {
namespace {

bool is_from_secret_file(std::string_view word) {
    return word.contains("${file:");
}

bool has_secret_argument(std::string_view command) {
    std::vector<std::string> words = split_command(command).words;
    // The first argument of hb-message is the name of a method, such as "webhook".
    const bool has_method = words.size() > 1 && words.front().ends_with("/hb-message");
    if (!words.empty()) words.erase(words.begin(), words.begin() + (has_method ? 2 : 1));
    std::erase_if(words, is_from_secret_file);
    return Redaction(words, {}).hides_anything();
}

bool has_secret(const HealthCheck& check) {
    if (!std::ranges::all_of(check.environment, is_from_secret_file)) return true;
    if (check.runs_program()) return has_secret_argument(check.target);
    const std::string target = unquoted(check.target);
    return !is_from_secret_file(target) && shown_url(target) != target;
}

bool has_secret(const FenceDevice& device) {
    return std::ranges::any_of(device.parameters, [](const auto& parameter) {
        return is_secret_parameter(parameter.first) && !parameter.first.ends_with("_script");
    });
}

std::optional<Position> secret_in_ha_cf(std::string_view text) {
    const Settings settings = parse_ha_cf(text).settings;
    for (const FenceDevice& device : settings.fencing.devices)
        if (has_secret(device)) return device.position;
    for (const NotifyLine& line : settings.notify)
        if (has_secret_argument(line.command)) return line.position;
    for (const HealthCheck& check : settings.health)
        if (has_secret(check)) return check.position;
    return std::nullopt;
}

}  // namespace

std::optional<Position> secret_in(std::string_view name, std::string_view text) {
    if (name != "ha.cf" && name != "haresources") return std::nullopt;
    if (auto place = name == "ha.cf" ? secret_in_ha_cf(text) : std::nullopt) return place;
    // Comments count too, because a line that is commented out still has its password.
    for (const std::string_view value : log::secret_values(text))
        if (!is_from_secret_file(value)) {
            const auto lines_before = std::ranges::count(
                text.substr(0, static_cast<std::size_t>(value.begin() - text.begin())), '\n');
            return Position{std::string(name), static_cast<unsigned>(lines_before + 1), 1};
        }
    return std::nullopt;
}

}  // namespace hb::config
