#include "daemons/hb-master/state/history_store.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/runtime/state_file.hpp"

namespace hb::master {

namespace {

std::string history_path(const std::string& state_dir) {
    return state_dir + "/file-history";
}

void warn_of_history(log::Logger& log, const std::string& why) {
    log.log(Level::kWarn, "history-not-kept",
            fmt::format("the configuration history is incomplete ({}). As a result, 'hactl apply' "
                        "may treat an outdated file as if it had been edited on this node",
                        why));
}

}  // namespace

HistoryStore::HistoryStore(runtime::EventLoop& loop, log::Logger& log, const std::string& program,
                           const std::string& state_dir, const config::FileSet& last_applied)
    : writer_(
          loop, {.argv = {program, "--state-dir", state_dir, "--keep-history"}},
          {.on_failed = [&log](const std::string& why) noexcept { warn_of_history(log, why); }}) {
    const std::string path = history_path(state_dir);
    const auto text = runtime::read_state_file(path);
    if (!text) warn_of_history(log, text.error().text);
    if (const std::optional<std::string> kept = text.value_or(std::nullopt)) {
        auto parsed = FileHistory::parse(*kept);
        if (parsed) {
            history_ = std::move(*parsed);
            return;
        }
        warn_of_history(log, fmt::format("{}: {}", path, parsed.error().text));
    }
    for (const config::SharedFile& file : last_applied.files)
        history_.note(file);
}

void HistoryStore::note(const config::FileSet& files) {
    const FileHistory before = history_;
    for (const config::SharedFile& file : files.files)
        history_.note(file);
    if (history_ != before) writer_.keep(history_.text());
}

Result<void> write_history(const std::string& state_dir, const std::string& text) {
    return runtime::replace_durably(history_path(state_dir), text);
}

}  // namespace hb::master
