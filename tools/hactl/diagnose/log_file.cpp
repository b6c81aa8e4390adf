#include "tools/hactl/diagnose/log_file.hpp"

#include <algorithm>
#include <ctime>
#include <deque>
#include <string>

#include "common/base/text.hpp"
#include "common/log/format.hpp"
#include "tools/hactl/diagnose/journal_entry.hpp"

namespace hb::hactl {
namespace {

constexpr std::int64_t kDayMs = std::int64_t{24} * 3600 * 1000;

// Takes a time of that form from the beginning of `line`.
bool take_time(std::string_view& line, const char* form, std::tm& time) {
    const std::string head(line.substr(0, 20));
    const char* const end = ::strptime(head.c_str(), form, &time);
    if (end == nullptr || *end != ' ') return false;
    line.remove_prefix(static_cast<std::size_t>(end - head.c_str()) + 1);
    return true;
}

std::int64_t ms_of(std::tm time) {
    time.tm_isdst = -1;
    return std::int64_t{std::mktime(&time)} * 1000;
}

// A line below the level notice gets an empty event, but still has its time.
std::optional<Incident> entry_of_line(std::string_view line, std::int64_t now_ms) {
    const std::time_t now = now_ms / 1000;
    std::tm time{};
    ::localtime_r(&now, &time);
    Incident incident;
    std::string_view daemon;
    if (take_time(line, "%b %d %H:%M:%S", time)) {
        if (ms_of(time) > now_ms + kDayMs) --time.tm_year;
        incident.seen_by = take_until(line, ' ');
        daemon = take_until(line, ':');
        static_cast<void>(take_until(line, ':'));
        line.remove_prefix(line.empty() ? 0 : 1);
    } else {
        daemon = take_until(line, '[');
        static_cast<void>(take_until(line, ' '));
        if (!take_time(line, "%Y/%m/%d_%H:%M:%S", time)) return std::nullopt;
    }
    if (!std::ranges::contains(kJournalWriters, daemon, &JournalWriter::identifier))
        return std::nullopt;
    const std::string_view word = take_until(line, ':');
    for (const Level level : {Level::kNotice, Level::kWarn, Level::kError, Level::kCrit}) {
        if (word != log::level_word(level) || line.empty()) continue;
        incident.event = {"log-line", level, std::string(line.substr(1)), {}};
    }
    incident.at_ms = ms_of(time);
    return incident;
}

}  // namespace

std::optional<Incident> incident_of_line(std::string_view line, std::int64_t now_ms) {
    std::optional<Incident> entry = entry_of_line(line, now_ms);
    return entry && !entry->event.id.empty() ? entry : std::nullopt;
}

JournalPart incidents_in_log(std::istream& file, std::int64_t since_ms, std::int64_t now_ms,
                             std::size_t most) {
    std::int64_t begins_ms = now_ms;
    std::deque<Incident> newest;
    bool is_cut = false;
    for (std::string line; std::getline(file, line);) {
        std::optional<Incident> entry = entry_of_line(line, now_ms);
        if (!entry) continue;
        begins_ms = std::min(begins_ms, entry->at_ms);
        if (entry->event.id.empty() || entry->at_ms < since_ms) continue;
        newest.push_back(std::move(*entry));
        if (newest.size() <= most) continue;
        newest.pop_front();
        is_cut = true;
    }
    if (is_cut) begins_ms = newest.front().at_ms;
    return {{newest.begin(), newest.end()},
            begins_ms > since_ms ? std::optional(begins_ms) : std::nullopt};
}

}  // namespace hb::hactl
