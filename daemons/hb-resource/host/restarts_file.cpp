#include "daemons/hb-resource/host/restarts_file.hpp"

#include <fmt/format.h>

#include <tuple>

#include "common/base/text.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/host/run_files.hpp"

namespace hb::resource {

std::multimap<std::uint64_t, MonoTime> read_restarts(const std::string& run_dir) {
    std::multimap<std::uint64_t, MonoTime> all;
    const auto text = runtime::read_state_file(state_path(run_dir, StateFile::kRestarts));
    if (!text || !*text) return all;
    for (std::string_view left = **text; !left.empty();) {
        std::string_view line = take_until(left, '\n');
        const auto key = whole_number<std::uint64_t>(take_until(line, ' '));
        const auto time = whole_number<std::int64_t>(line);
        if (!key || !time || *time < 0) continue;
        if (const MonoTime at{Duration(*time)}; at <= runtime::now()) all.emplace(*key, at);
    }
    return all;
}

void write_restarts(const std::string& run_dir, const std::multimap<std::uint64_t, MonoTime>& all) {
    std::string text;
    for (const auto& [key, at] : all)
        text += fmt::format("{} {}\n", key, (at - MonoTime{}).count());
    std::ignore = write_run_file(run_dir, StateFile::kRestarts, text);
}

}  // namespace hb::resource
