#include "daemons/hb-master/state/stop_time_store.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <string_view>
#include <thread>

#include "common/base/text.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::master {

namespace {

std::string stop_times_path(const std::string& state_dir) {
    return state_dir + "/stop-times";
}

void warn_of_stop_times(log::Logger& log, const std::string& why) {
    log.log(Level::kWarn, "stop-times-not-kept",
            fmt::format("the stop times of the groups cannot be kept on disk ({})", why));
}

}  // namespace

StopTimeStore::StopTimeStore(runtime::EventLoop& loop, log::Logger& log, const std::string& program,
                             const std::string& state_dir)
    : writer_(loop, {.argv = {program, "--state-dir", state_dir, "--keep-stop-times"}},
              {.on_failed = [&log](const std::string& why) noexcept {
                  warn_of_stop_times(log, why);
              }}) {
    const auto file = runtime::read_state_file(stop_times_path(state_dir));
    if (!file) warn_of_stop_times(log, file.error().text);
    const std::string text = file.value_or(std::nullopt).value_or("");
    for (std::string_view line : split(text, '\n'))
        if (const auto ms = whole_number<std::uint32_t>(take_until(line, ' ')))
            times_[GroupName(line)] = std::chrono::milliseconds(*ms);
}

std::map<GroupName, Duration> StopTimeStore::of(const config::Settings& settings) const {
    std::map<GroupName, Duration> known;
    for (const config::Group& group : settings.groups)
        if (const auto found = times_.find(group.name);
            found != times_.end() && found->second > 0ns)
            known.insert(*found);
    return known;
}

void StopTimeStore::remember(const ipc::RememberStopTime& news, const config::Settings& settings) {
    times_[news.group] = news.took;
    times_ = of(settings);
    std::string text;
    for (const auto& [group, took] : times_)
        text += fmt::format("{} {}\n", to_ms(took), group);
    writer_.keep(text);
}

void StopTimeStore::finish() {
    for (const MonoTime end = runtime::now() + 1s; writer_.is_busy() && runtime::now() < end;
         check())
        std::this_thread::sleep_for(2ms);
}

Result<void> write_stop_times(const std::string& state_dir, const std::string& text) {
    return runtime::replace_durably(stop_times_path(state_dir), text);
}

}  // namespace hb::master
