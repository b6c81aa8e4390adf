#include "tools/hactl/frame/errand.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdio>
#include <exception>
#include <tuple>

#include "common/model/state_table.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::hactl {
namespace {

std::vector<config::ErrandNote> read_errands(const Options& options) {
    const std::string path = state_path(options.state_dir, StateFile::kUnfinished);
    return config::parse_errands(
        runtime::read_state_file(path).value_or(std::nullopt).value_or(""));
}

// Commands share the lock of lock_errands(), so they need another one from reading the notes to
// writing them.
runtime::UniqueFd take_turn_with_notes(const Options& options) {
    runtime::UniqueFd lock(::open((options.run_dir + "/unfinished-edit.lock").c_str(),
                                  O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    ::flock(lock.get(), LOCK_EX);
    return lock;
}

// A full disk must not keep the admin from a repair, so it gets only a warning.
void write_errands(const Options& options, const std::vector<config::ErrandNote>& notes) {
    const runtime::UniqueFd lock = lock_errands(options);
    const std::string path = state_path(options.state_dir, StateFile::kUnfinished);
    if (const auto written = runtime::replace_durably(path, config::errands_text(notes)); !written)
        std::fprintf(stderr, "hactl: warning: %s\n", written.error().text.c_str());
    if (notes.empty()) ::unlink(path.c_str());
}

}  // namespace

// By the lock file's length, hb-master knows that it has to read the notes again.
runtime::UniqueFd lock_errands(const Options& options) {
    runtime::UniqueFd lock(::open((options.run_dir + config::kErrandLock).c_str(),
                                  O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600));
    ::flock(lock.get(), LOCK_SH);
    std::ignore = ::write(lock.get(), "\n", 1);
    return lock;
}

Errand::Errand(const Options& options, const config::ErrandNote& note)
    : options_(options), task_(note.task), lock_(lock_errands(options)) {
    const runtime::UniqueFd turn = take_turn_with_notes(options);
    std::vector<config::ErrandNote> notes = read_errands(options);
    must_finish_ = std::erase_if(notes, [this](const auto& old) { return old.task == task_; }) > 0;
    notes.push_back(note);
    write_errands(options, notes);
}

Errand::~Errand() {
    if (std::uncaught_exceptions() == 0 || !must_finish_) forget_errand(options_, task_);
}

// The task has been done, in whatever way.
void forget_errand(const Options& options, const std::string& task) {
    const runtime::UniqueFd turn = take_turn_with_notes(options);
    std::vector<config::ErrandNote> notes = read_errands(options);
    if (std::erase_if(notes, [&](const auto& note) { return note.task == task; }) > 0)
        write_errands(options, notes);
}

std::optional<config::ErrandNote> unfinished(const Options& options, const std::string& command) {
    for (const config::ErrandNote& note : read_errands(options))
        if (note.command == command) return note;
    return std::nullopt;
}

void fail_half_done(const Stop& stop, const std::string& state) {
    fail(stop.code == ExitCode::kRefused ? ExitCode::kNotYet : stop.code,
         "half done: " + state + "\n  the next step: " + stop.what());
}

}  // namespace hb::hactl
