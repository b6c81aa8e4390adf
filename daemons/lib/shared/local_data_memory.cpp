#include "daemons/lib/shared/local_data_memory.hpp"

#include <fmt/format.h>

#include "common/base/text.hpp"

namespace hb {
namespace {

constexpr std::string_view kLocalDataHeading = "ha-suite local-data 1";

bool take_remembered_line(LocalDataMemory& to, std::string_view line) {
    constexpr std::size_t kWordsOfPlace = 7;
    const std::vector<std::string_view> words = split(line, '\t');
    const auto key = words.size() < 3 ? std::nullopt : whole_number<std::uint64_t>(words[1]);
    if (!key) return false;
    if (words[0] == "running" || words[0] == "cleaned") {
        const auto time = whole_number<std::int64_t>(words[2]);
        auto& times = words[0] == "running" ? to.running : to.cleaned;
        if (time) times[*key] = FileTime(std::chrono::nanoseconds(*time));
        return time.has_value();
    }
    const auto group = whole_number<std::uint64_t>(words[2]);
    if ((words[0] != "place" && words[0] != "bound") || words.size() != kWordsOfPlace || !group ||
        !words[6].starts_with('/'))
        return false;
    to.places.push_back({*key,
                         *group,
                         std::string(words[3]),
                         std::string(words[4]),
                         {std::string(words[6]), std::string(words[5]), words[0] == "bound"}});
    return true;
}

}  // namespace

void LocalDataMemory::clean_up(std::uint64_t group, FileTime now) {
    std::erase_if(places, [&](const RememberedPlace& one) { return one.group == group; });
    cleaned[group] = now;
}

std::string LocalDataMemory::text() const {
    std::string text = fmt::format("{}\n", kLocalDataHeading);
    for (const RememberedPlace& one : places)
        text += fmt::format("{}\t{}\t{}\t{}\t{}\t{}\t{}\n", one.place.is_bound ? "bound" : "place",
                            one.service, one.group, one.service_name, one.group_name,
                            one.place.volume, one.place.path);
    for (const auto& [word, times] : {std::pair("running", &running), {"cleaned", &cleaned}})
        for (const auto& [key, time] : *times)
            text += fmt::format("{}\t{}\t{}\n", word, key, time.time_since_epoch().count());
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
