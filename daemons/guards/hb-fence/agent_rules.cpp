#include "daemons/guards/hb-fence/agent_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/fence_types.hpp"
#include "common/config/values.hpp"

namespace hb::fence {

namespace {

constexpr int kExitOff = 2;
constexpr std::size_t kMostComplaint = 300;
constexpr std::size_t kFirstLines = 50;  // are all kept
constexpr std::size_t kMostLines = 100;

bool says_off(const std::string& line) {
    return line == "Status: OFF";
}

// "2026-11-27 06:40:56,992 ERROR: Connection timed out" is "Connection timed out".
std::string_view without_prefix(std::string_view line) {
    for (const std::string_view level : {" ERROR: ", " CRITICAL: ", " WARNING: "}) {
        const std::size_t at = line.find(level);
        if (at != std::string_view::npos &&
            line.substr(0, at).find_first_not_of("0123456789-:, ") == std::string_view::npos)
            return line.substr(at + level.size());
    }
    return line;
}

bool has_text(const std::string& line) {
    return !without_prefix(line).empty();
}

bool is_error(const std::string& line) {
    return (line.contains(" ERROR: ") || line.contains(" CRITICAL: ")) && has_text(line);
}

// A line of `list` is "NUMBER,NAME", and more may follow.
bool names_outlet(const std::string& line, std::string_view node) {
    const std::size_t comma = line.find(',');
    if (comma == std::string::npos || comma == 0) return false;
    const std::string name = line.substr(comma + 1, line.find(',', comma + 1) - comma - 1);
    return config::to_lower(name) == config::to_lower(node);
}

}  // namespace

std::string agent_input(const config::FenceDevice& device, AgentAction action,
                        const config::FenceTarget* target, const std::string& node_name) {
    std::string text;
    for (const auto& [name, value] : device.parameters)
        text += fmt::format("{}={}\n", name, value);
    text += fmt::format("action={}\n", to_string(action));
    if (target == nullptr) return text;
    text += fmt::format("nodename={}\n", node_name);
    if (!target->plug.empty()) text += fmt::format("plug={}\n", target->plug);
    return text;
}

Outcome judge(AgentAction action, const runtime::ExitStatus& status) {
    if (status.signalled || status.timed_out) return Outcome::kFailed;
    if (status.code == 0) return Outcome::kDone;
    return action == AgentAction::kStatus && status.code == kExitOff ? Outcome::kOff
                                                                     : Outcome::kFailed;
}

bool spells_out_off(const std::vector<std::string>& lines) {
    return std::ranges::any_of(lines, says_off);
}

void keep_line(std::vector<std::string>& lines, std::string line, std::string_view node) {
    if (lines.size() >= kFirstLines && !has_text(line)) return;
    if (lines.size() == kFirstLines) lines.emplace_back("(some of the further output is left out)");
    if (lines.size() > kFirstLines + 1) {
        const std::string& last = lines.back();
        const bool is_first_error =
            is_error(last) && std::none_of(lines.begin(), lines.end() - 1, is_error);
        const bool matters = is_first_error || says_off(last) || names_outlet(last, node);
        if (!matters || lines.size() == kMostLines) lines.pop_back();
    }
    lines.push_back(std::move(line));
}

Result<std::string> outlet_of(std::string_view node, const std::vector<std::string>& lines) {
    std::vector<std::string> numbers;
    for (const std::string& line : lines)
        if (names_outlet(line, node)) numbers.push_back(line.substr(0, line.find(',')));
    if (numbers.size() == 1) return numbers.front();
    return failure(numbers.empty()
                       ? fmt::format("the device has no outlet named {}", node)
                       : fmt::format("the device has {} outlets named {}. If only one of them were "
                                     "switched off, the node might still have power",
                                     numbers.size(), node));
}

std::string complaint(const runtime::ExitStatus& status, const std::vector<std::string>& lines) {
    if (status.timed_out) return "no answer within fence_timeout";
    // The first error is the cause. An agent of Debian ends with the advice to read its usage.
    for (const std::string& line : lines)
        if (is_error(line)) return shortened(without_prefix(line), kMostComplaint);
    const auto last = std::ranges::find_if(lines.rbegin(), lines.rend(), has_text);
    if (last == lines.rend()) return status.to_string();
    return shortened(without_prefix(*last), kMostComplaint);
}

std::string without_secrets(std::string_view line, const config::FenceDevice& device) {
    std::string text(line);
    for (const auto& [name, value] : device.parameters) {
        if (value.empty() || !config::is_secret_parameter(name)) continue;
        for (std::size_t at = text.find(value); at != std::string::npos;
             at = text.find(value, at + 3))
            text.replace(at, value.size(), "***");
    }
    return text;
}

}  // namespace hb::fence
