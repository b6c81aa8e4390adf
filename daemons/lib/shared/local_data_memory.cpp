#include "daemons/lib/shared/local_data_memory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"

namespace hb {
namespace {

constexpr std::string_view kLocalDataHeading = "ha-suite local-data 1";

template <typename Number>
std::set<Number> numbers_in(std::string_view list) {
    std::set<Number> all;
    for (const std::string_view word : split(list, ','))
        if (const auto number = whole_number<Number>(word)) all.insert(*number);
    return all;
}

// A line has a kind, the digest of a service or a group, and that kind's words, with tabs between.
bool take_remembered_line(LocalDataMemory& to, std::string_view line) {
    const std::string_view kind = take_until(line, '\t');
    const auto key = whole_number<std::uint64_t>(take_until(line, '\t'));
    const auto words = split(line, '\t') | std::ranges::to<std::vector<std::string>>();
    const auto number = whole_number<std::uint64_t>(words[0]);
    const FileTime time(std::chrono::nanoseconds(number.value_or(0)));
    const auto has_path = [&](std::size_t count) {
        return words.size() == count && words.back().starts_with('/');
    };
    if (!key) return false;
    if ((kind == "place" || kind == "bound") && number && has_path(6))
        to.places.push_back(
            {*key, *number, words[1], words[2], {words[5], words[4], kind == "bound", words[3]}});
    else if (kind == "cleaned" && number)
        to.cleaned[*key] = time;
    else if (kind == "running" && number)
        to.running[*key].started = time;
    else if (kind == "works" && number && *number <= std::to_underlying(WorkPlace::Kind::kBound) &&
             has_path(6))
        to.running[*key].places.push_back(
            {words[5], static_cast<WorkPlace::Kind>(*number), words[1] == "true", words[4],
             numbers_in<uid_t>(words[2]), numbers_in<gid_t>(words[3])});
    else if (kind == "passing")
        to.running[*key].passing.insert(words[0]);
    else if (kind == "remade")
        to.running[*key].remade.insert(words[0]);
    else
        return false;
    return true;
}

}  // namespace

void LocalDataMemory::clean_up(std::uint64_t group, FileTime now) {
    std::erase_if(places, [&](const RememberedPlace& one) { return one.group == group; });
    cleaned[group] = now;
}

std::string LocalDataMemory::text() const {
    std::string text = fmt::format("{}\n", kLocalDataHeading);
    const auto add = [&](const char* kind, const auto&... words) {
        text += fmt::format("{}\t{}\n", kind, fmt::join(std::tie(words...), "\t"));
    };
    for (const auto& [service, group, service_name, group_name, place] : places)
        add(place.is_bound ? "bound" : "place", service, group, service_name, group_name,
            place.example, place.volume, place.path);
    for (const auto& [group, time] : cleaned)
        add("cleaned", group, time.time_since_epoch().count());
    for (const auto& [service, work] : running) {
        add("running", service, work.started.value_or(FileTime()).time_since_epoch().count());
        for (const WorkPlace& one : work.places)
            add("works", service, static_cast<unsigned>(one.kind), one.is_state,
                fmt::to_string(fmt::join(one.users, ",")),
                fmt::to_string(fmt::join(one.groups, ",")), one.volume, one.path);
        for (const std::string& path : work.passing)
            add("passing", service, path);
        for (const std::string& pattern : work.remade)
            add("remade", service, pattern);
    }
    return text;
}

Result<LocalDataMemory> LocalDataMemory::parse(std::string_view text) {
    if (take_until(text, '\n') != kLocalDataHeading) return failure("unknown format");
    LocalDataMemory memory;
    for (unsigned number = 2; !text.empty(); ++number)
        if (!take_remembered_line(memory, take_until(text, '\n')))
            return failure(fmt::format("line {} is damaged", number));
    return memory;
}

}  // namespace hb
