#include "daemons/hb-master/state/mark_store.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-master/state/marks_file.hpp"

namespace hb::master {
namespace {

constexpr Duration kMarksRetry = 3s;

std::string marks_path(const std::string& state_dir) {
    return state_dir + "/data-marks";
}

Result<std::vector<DataMark>> load_marks(const std::string& path) {
    const auto file = runtime::read_state_file(path);
    if (!file) return std::unexpected(file.error());
    const std::optional<std::string>& text = *file;
    return text ? parse_marks_text(*text) : std::vector<DataMark>();
}

}  // namespace

MarkStore::MarkStore(runtime::EventLoop& loop, log::Logger& log, const std::string& program,
                     const std::string& state_dir)
    : path_(marks_path(state_dir)),
      writer_(loop, {.argv = {program, "--state-dir", state_dir, "--keep-data-marks"}},
              {.on_kept = [this](const std::string&) noexcept { trouble_.reset(); },
               .on_failed = [this](const std::string& why) noexcept { is_not_kept(why); }}),
      retry_(loop, [this]() noexcept { writer_.keep(marks_text(marks_)); }) {
    if (auto loaded = load_marks(path_))
        marks_ = std::move(*loaded);
    else
        log.log(Level::kError, "data-marks-lost",
                fmt::format("{} cannot be used ({}). Until it hears its peers, this node cannot "
                            "tell whether its data was restored from a backup",
                            path_, loaded.error().text));
}

void MarkStore::remember(const DataMark& mark) {
    put_mark(marks_, mark);
    writer_.keep(marks_text(marks_));
}

void MarkStore::is_not_kept(const std::string& why) noexcept {
    trouble_ = {HostTrouble::Kind::kStateNotSaved, path_, why};
    retry_.arm(runtime::now() + kMarksRetry);
}

Result<void> write_marks_file(const std::string& state_dir, const std::string& text) {
    return runtime::replace_durably(marks_path(state_dir), text);
}

}  // namespace hb::master
