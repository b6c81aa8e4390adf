#include "daemons/hb-master/change/files_watch.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/inotify.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/config/check_system.hpp"
#include "daemons/hb-master/needed_capabilities.hpp"

namespace hb::master {

namespace {

constexpr int kChangesFd = 3;
constexpr Duration kFilesSettle = 1s;  // an editor or an apply writes in several steps
constexpr Duration kJudgeAtRest = 5min;
constexpr Duration kJudgeOften = 10s;  // while something is wrong, or without inotify
constexpr Duration kJudgeWithin = 20s;

void watch_config_files(const std::string& directory) {
    constexpr unsigned kNames = IN_CREATE | IN_DELETE | IN_MOVE | IN_DELETE_SELF | IN_MOVE_SELF;
    ::inotify_add_watch(kChangesFd, directory.c_str(), kNames);
    ::inotify_add_watch(kChangesFd, (directory + "/resource.d").c_str(), kNames | IN_ATTRIB);
    // A watch of the file itself follows a symbolic link.
    for (const std::string_view name : config::kSharedFiles)
        ::inotify_add_watch(kChangesFd, fmt::format("{}/{}", directory, name).c_str(),
                            IN_MODIFY | IN_ATTRIB | IN_DELETE_SELF | IN_MOVE_SELF);
}

}  // namespace

int judge_files(const Options& options) {
    ::prctl(PR_SET_NAME, "hb-files-check");  // scripts look for the one hb-master by its name
    ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);    // it reads the keys
    watch_config_files(options.config_dir);
    config::Loaded loaded = config::load_directory(options.config_dir, options.node);
    config::Diagnostics system;
    check_here(options, loaded, system);
    if (std::string missing = missing_capabilities(loaded.settings); !missing.empty())
        system.error({"ha.cf", 0, 0}, std::move(missing));
    wipe(loaded);
    for (const std::vector<config::Diagnostic>& all : {loaded.diagnostics, system.sorted()}) {
        const auto error = std::ranges::find(all, Severity::kError, &config::Diagnostic::severity);
        if (error == all.end()) continue;
        fmt::print("{}\n", to_string(error->at));  // its text may quote a secret
        return kExitNotConfigured;
    }
    return 0;
}

FilesWatch::FilesWatch(Suite& suite, const FileOrders& orders, OnChange on_change)
    : suite_(suite),
      orders_(orders),
      on_change_(std::move(on_change)),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-master")),
      changes_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)),
      changed_(suite.loop, [this](runtime::Readiness) noexcept { changed(); }),
      timer_(suite.loop, [this]() noexcept { judge(); }),
      too_slow_(suite.loop, [this]() noexcept {
          set(HostTrouble{.kind = HostTrouble::Kind::kFilesUnread,
                          .about = suite_.prepared.options.config_dir,
                          .detail = fmt::format("no answer for {} s", kJudgeWithin / 1s)});
      }) {
    if (changes_) changed_.watch(changes_.get(), runtime::Interest::kRead);
    judge_soon();
}

void FilesWatch::judge_soon() {
    judge_in(kFilesSettle);
}

void FilesWatch::judge_in(Duration time) {
    due_ = std::min(due_, runtime::now() + time);
    if (!child_) timer_.arm(due_);
}

void FilesWatch::check() noexcept {
    if (child_) child_->check();
}

void FilesWatch::changed() noexcept {
    std::array<char, 4096> events{};
    if (::read(changes_.get(), events.data(), events.size()) > 0) judge_soon();
}

void FilesWatch::judge() noexcept {
    due_ = kForever;
    if (suite_.core.is_stopping() || program_.empty()) return;
    if (orders_.is_writing()) return judge_soon();
    const Options& options = suite_.prepared.options;
    runtime::ChildSpec spec{.argv = {program_, "--config-dir", options.config_dir, "--libexec-dir",
                                     options.libexec_dir, "--judge-files"},
                            .program = program_file(program_),
                            .death_signal = SIGKILL,
                            .is_ordinary = true};
    if (!options.node.empty()) spec.argv.insert(spec.argv.end(), {"--node", options.node});
    for (char** each = ::environ; *each != nullptr; ++each)  // it has a say in where agents are
        spec.environment.emplace_back(*each);
    if (changes_) spec.fds.push_back({.fd = changes_.get(), .as = kChangesFd});
    auto started = runtime::ChildProcess::start(
        suite_.loop, spec,
        {.on_line = [this](std::string_view line) noexcept { place_ = line; },
         .on_exit = [this](const runtime::ExitStatus& status) noexcept { judged(status); }});
    if (!started) return judge_in(kJudgeOften);
    child_ = std::move(*started);
    too_slow_.arm(runtime::now() + kJudgeWithin);
}

void FilesWatch::judged(const runtime::ExitStatus& status) {
    const std::unique_ptr<runtime::ChildProcess> child = std::move(child_);
    too_slow_.disarm();
    const bool is_bad = !status.signalled && status.code == kExitNotConfigured;
    // One verdict may be of files that were half written.
    if (const bool was_bad = std::exchange(was_bad_, is_bad); is_bad && !was_bad)
        return judge_soon();
    if (is_bad) set(HostTrouble{.kind = HostTrouble::Kind::kBadFiles, .about = place_});
    if (status.ok()) set(std::nullopt);
    judge_in(status.ok() && changes_ ? kJudgeAtRest : kJudgeOften);
}

void FilesWatch::set(std::optional<HostTrouble> trouble) {
    trouble_ = std::move(trouble);
    on_change_();
}

}  // namespace hb::master
