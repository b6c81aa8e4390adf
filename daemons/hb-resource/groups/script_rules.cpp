#include "daemons/hb-resource/groups/script_rules.hpp"

#include <algorithm>
#include <initializer_list>

#include "common/base/text.hpp"

namespace hb::resource {

namespace {

// LSB: "program is not running".
constexpr int kLsbNotRunning = 3;

bool contains(std::string_view text, std::string_view part) {
    return text.find(part) != std::string_view::npos;
}

bool contains_running(std::string_view text) {
    return contains(text, "running") || contains(text, "Running");
}

// The shell pattern *[Nn][Oo][Tt]\ *[Rr]unning*
bool contains_not_running(std::string_view output) {
    constexpr std::string_view kNot = "not ";
    const auto same = [](char a, char b) {
        return a == b || (a >= 'A' && a <= 'Z' && a + 32 == b);
    };
    const auto found = std::ranges::search(output, kNot, same);
    return !found.empty() && contains_running({found.end(), output.end()});
}

bool has_words_for_stopped(std::string_view output) {
    return contains_not_running(output) || contains(output, "stopped") ||
           contains(output, "Stopped");
}

// The state in what `systemctl status` prints, "active (running) since ..."; empty: that is not
// what it is. The unit's log lines come after it.
std::string_view unit_state(std::string_view output) {
    constexpr std::string_view kLoaded = "Loaded: ";
    constexpr std::string_view kActive = "Active: ";
    bool is_unit = false;
    while (!output.empty()) {
        std::string_view line = take_until(output, '\n');
        line.remove_prefix(std::min(line.size(), line.find_first_not_of(' ')));
        if (line.starts_with(kLoaded)) is_unit = true;
        if (is_unit && line.starts_with(kActive)) return line.substr(kActive.size());
    }
    return {};
}

bool begins_with_any(std::string_view text, std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [&](std::string_view w) { return text.starts_with(w); });
}

}  // namespace

bool says_running(std::string_view output) {
    if (const std::string_view state = unit_state(output); !state.empty())
        return begins_with_any(state, {"active", "reloading", "refreshing"});
    if (contains_not_running(output)) return false;
    return contains(output, "OK") || contains_running(output);
}

bool says_between(std::string_view output) {
    return begins_with_any(unit_state(output), {"activating", "deactivating"});
}

bool says_job_runs(std::string_view output) {
    return says_between(output) && !unit_state(output).starts_with("activating (auto-restart");
}

bool says_stopped(std::string_view output, int exit_code) {
    if (says_running(output) || says_between(output)) return false;
    if (!unit_state(output).empty()) return true;
    return has_words_for_stopped(output) || exit_code == kLsbNotRunning;
}

bool surely_says_stopped(std::string_view output, int exit_code, bool has_word_for_running) {
    // A unit that has done its work and ended is inactive, too.
    if (const std::string_view state = unit_state(output); !state.empty())
        return state.starts_with("failed");
    if (says_running(output)) return false;
    // LSB's 1 and 2: "program is dead", and has left a file behind.
    if (exit_code >= 1 && exit_code <= kLsbNotRunning)
        return has_words_for_stopped(output) || contains(output, "dead");
    return exit_code == 0 && has_word_for_running && has_words_for_stopped(output);
}

bool has_word_for_running(std::string_view text) {
    constexpr std::string_view kStem = "unning";
    constexpr std::size_t kDenial = std::string_view("not r").size();
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        line = line.substr(0, line.find('#'));
        for (auto at = line.find(kStem); at != std::string_view::npos;
             at = line.find(kStem, at + 1)) {
            const std::size_t from = at - std::min(at, kDenial);
            if (says_running(line.substr(from, at - from + kStem.size()))) return true;
        }
    }
    return false;
}

}  // namespace hb::resource
