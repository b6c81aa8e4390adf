#include "daemons/hb-master/state/state_store.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <stdexcept>
#include <thread>
#include <utility>

#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/shared/program_files.hpp"

namespace hb::master {
namespace {

constexpr Duration kSaveAgain = 1s;

}  // namespace

StateStore::StateStore(runtime::EventLoop& loop, log::Logger& log, std::string program,
                       std::string directory)
    : loop_(loop),
      log_(log),
      program_(std::move(program)),
      directory_(std::move(directory)),
      retry_(loop, [this]() noexcept { try_again(); }) {}

std::optional<std::string> StateStore::read(StateFile file) {
    auto text = runtime::read_state_file(state_path(directory_, file));
    if (const std::size_t most = state_row(file).most_bytes;
        most > 0 && text && *text && (*text)->size() > most)
        text = failure("the file is too large");
    if (!text) give_up(file, text.error().text);
    return text.value_or(std::nullopt);
}

void StateStore::give_up(StateFile file, const std::string& why) {
    const std::string path = state_path(directory_, file);
    if (state_row(file).if_damaged == IfDamaged::kSetAside &&
        std::rename(path.c_str(), (path + ".unusable").c_str()) != 0)
        throw std::runtime_error(errno_failure(path).error().text);
    log_.log(state_lost(directory_, file, why));
}

StateStore::Writing& StateStore::writing_of(StateFile file) {
    Writing& writing = files_[file];
    if (writing.writer) return writing;
    const auto saved = [&writing](const std::string& text) noexcept {
        writing.failure.reset();
        // The callback may save this file again, which replaces both the callback and the text.
        if (const OnSaved on_saved = writing.on_saved) on_saved(std::string(text));
    };
    const auto is_slow = [this, file]() noexcept {
        log_.log(Level::kWarn, "disk-slow",
                 fmt::format("the disk is slow: a small write to {} takes longer than {} s",
                             state_path(directory_, file), runtime::BackgroundWriter::kSlow / 1s));
    };
    writing.writer.emplace(
        loop_,
        runtime::ChildSpec{
            .argv = {program_, "--state-dir", directory_, "--keep", state_row(file).name},
            .program = program_file(program_)},
        runtime::BackgroundWriter::Callbacks{
            .on_kept = saved,
            .on_failed = [this, file](const std::string& why) noexcept { note_failure(file, why); },
            .on_slow = is_slow});
    return writing;
}

void StateStore::save(StateFile file, std::string text, OnSaved on_saved) {
    Writing& writing = writing_of(file);
    writing.on_saved = std::move(on_saved);
    if (writing.writer->is_busy() && text == writing.newest) return;
    writing.newest = text;
    writing.writer->keep(std::move(text));
}

void StateStore::note_failure(StateFile file, const std::string& why) {
    if (troubles().empty()) retry_.arm(runtime::now() + kSaveAgain);
    if (std::exchange(files_.at(file).failure, why)) return;
    const StateRow& row = state_row(file);
    log_.log(row.level, row.unsaved,
             fmt::format("cannot save {} to disk ({})", state_path(directory_, file), why));
}

void StateStore::try_again() noexcept {
    for (auto& [file, writing] : files_) {
        if (!writing.failure) continue;
        retry_.arm(runtime::now() + kSaveAgain);
        if (!writing.writer->is_busy()) writing.writer->keep(writing.newest);
    }
}

std::vector<HostTrouble> StateStore::troubles() const {
    std::vector<HostTrouble> all;
    for (const auto& [file, writing] : files_)
        if (writing.failure)
            all.push_back({HostTrouble::Kind::kStateNotSaved, state_path(directory_, file),
                           *writing.failure});
    return all;
}

void StateStore::finish() {
    const MonoTime end = runtime::now() + 1s;
    for (auto& [file, writing] : files_) {
        writing.on_saved = {};
        for (; writing.writer->is_busy() && runtime::now() < end; writing.writer->check())
            std::this_thread::sleep_for(2ms);
    }
}

}  // namespace hb::master
