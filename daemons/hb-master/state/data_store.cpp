#include "daemons/hb-master/state/data_store.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <stdexcept>
#include <utility>

#include "common/runtime/state_file.hpp"
#include "daemons/hb-master/state/data_file.hpp"

namespace hb::master {
namespace {

std::string data_path(const std::string& state_dir) {
    return state_dir + "/data";
}

}  // namespace

DataStore::DataStore(runtime::EventLoop& loop, log::Logger& log, Spec spec)
    : log_(log),
      spec_(std::move(spec)),
      writer_(loop, {.argv = {spec_.program, "--state-dir", spec_.state_dir, "--keep-data"}},
              {.on_kept = [this](const std::string& text) noexcept { is_kept(text); },
               .on_failed = [this](const std::string& why) noexcept { is_not_kept(why); }}) {
    const Result<void> loaded = load();
    if (loaded) return;
    const std::string path = data_path(spec_.state_dir);
    if (std::rename(path.c_str(), (path + ".unusable").c_str()) != 0)
        throw std::runtime_error(errno_failure(path).error().text);
    log_.log(
        Level::kError, "data-records-lost",
        fmt::format("{0} cannot be used ({1}). The file was renamed to {0}.unusable. This node "
                    "will learn from the other nodes which copies of the data are in sync",
                    path, loaded.error().text));
}

Result<void> DataStore::load() {
    const auto text = runtime::read_state_file(data_path(spec_.state_dir));
    if (!text) return std::unexpected(text.error());
    if (!*text) return {};
    Result<ipc::DataFile> file = parse_data_text(**text, spec_.nodes);
    if (!file) return std::unexpected(file.error());
    // This release writes a word here first. An earlier one takes steps without the records (D5).
    if (spec_.word > file->word)
        return failure(
            "an older release of ha-suite has run on this node without updating the file");
    spec_.word = file->word;
    memory_.kept = std::move(file->entries);
    return {};
}

void DataStore::remember(const ipc::DataFile& file) {
    Result<std::string> text = data_text(file, spec_.nodes);
    if (!text) return is_not_kept(text.error().text);
    if (writer_.is_busy() && *text == unfinished_text_) return;
    memory_.unfinished = file;
    unfinished_text_ = *text;
    writer_.keep(std::move(*text));
}

void DataStore::is_kept(const std::string& text) noexcept {
    if (!memory_.unfinished || text != unfinished_text_) return;
    const ipc::DataFile file = *std::exchange(memory_.unfinished, std::nullopt);
    memory_.kept = file.entries;
    has_complained_ = false;
    on_kept_(file);
}

void DataStore::is_not_kept(const std::string& why) noexcept {
    if (std::exchange(has_complained_, true)) return;
    log_.log(Level::kError, "data-not-kept",
             fmt::format("cannot save the list of in-sync data copies to disk: {}", why));
}

Result<void> write_data_file(const std::string& state_dir, const std::string& text) {
    return runtime::replace_durably(data_path(state_dir), text);
}

}  // namespace hb::master
