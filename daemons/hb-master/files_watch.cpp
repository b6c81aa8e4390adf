#include "daemons/hb-master/files_watch.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/inotify.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <iostream>
#include <iterator>
#include <utility>

#include "common/config/checks/check_messages.hpp"
#include "common/config/host/fstab.hpp"
#include "common/config/secrets.hpp"
#include "daemons/hb-master/host_disk.hpp"
#include "daemons/hb-master/needed_capabilities.hpp"
#include "daemons/hb-master/public_files.hpp"

namespace hb::master {

namespace {

constexpr int kChangesFd = 3;
constexpr Duration kFilesSettle = 1s;  // an editor or an apply writes in several steps
constexpr Duration kJudgeAtRest = 5min;
constexpr Duration kJudgeOften = 10s;  // while something is wrong, or without inotify
constexpr Duration kJudgeWithin = 20s;
constexpr Duration kAppliedWithin = 5min;

// The child's exit codes beside 0 and kExitNotConfigured.
constexpr int kExitChangeRefused = 10;
constexpr int kExitEdited = 11;
constexpr int kExitChangeUnreadable = 12;
constexpr int kExitCannotAlert = 13;

// The text of the error may quote a secret.
bool prints_error(const config::Loaded& loaded) {
    const auto error =
        std::ranges::find(loaded.diagnostics, Severity::kError, &config::Diagnostic::severity);
    if (error != loaded.diagnostics.end()) fmt::print("{}\n", to_string(error->at));
    return !loaded.ok();
}

// A standby sends no alert until it takes over, so no failed delivery would show this in time.
bool prints_missing_program(const config::Settings& settings) {
    for (const config::NotifyLine& line : settings.notify)
        if (const std::string program = config::missing_message_program(line); !program.empty()) {
            fmt::print("{}\n", program);
            return true;
        }
    return false;
}

void watch_config_files(const std::string& directory) {
    constexpr unsigned kNames = IN_CREATE | IN_DELETE | IN_MOVE | IN_DELETE_SELF | IN_MOVE_SELF;
    ::inotify_add_watch(kChangesFd, directory.c_str(), kNames);
    ::inotify_add_watch(kChangesFd, (directory + "/resource.d").c_str(), kNames | IN_ATTRIB);
    // A watch of the file itself follows a symbolic link.
    constexpr unsigned kEdits = IN_MODIFY | IN_ATTRIB | IN_DELETE_SELF | IN_MOVE_SELF;
    for (const std::string_view name : config::kSharedFiles)
        ::inotify_add_watch(kChangesFd, fmt::format("{}/{}", directory, name).c_str(), kEdits);
    ::inotify_add_watch(kChangesFd, config::kFstab, kEdits);
}

}  // namespace

int judge_files(const Options& options) {
    ::prctl(PR_SET_NAME, "hb-files-check");  // scripts look for the one hb-master by its name
    ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);    // it reads the keys
    watch_config_files(options.config_dir);
    std::ignore = publish_groups(options);  // the next look tries again
    const config::Loaded at_start = assess_here(options, {}, nullptr).loaded;
    if (prints_error(at_start)) return kExitNotConfigured;
    if (!missing_capabilities(at_start.settings).empty()) {
        fmt::print("ha.cf\n");
        return kExitNotConfigured;
    }
    // There are no texts during a change.
    const auto texts =
        config::parse_file_set(std::string(std::istreambuf_iterator<char>(std::cin), {}));
    if (!texts) return 0;
    if (!read_change(host_disk(), options.state_dir)) return kExitChangeUnreadable;
    const config::Loaded running = assess_here(options, {&*texts}, nullptr).loaded;
    if (!running.self) return 0;
    const config::Assessment as_change = assess_here(options, {}, &running);
    if (prints_error(as_change.loaded)) return kExitChangeRefused;
    if (as_change.changes.empty())
        return prints_missing_program(running.settings) ? kExitCannotAlert : 0;
    fmt::print("{}\n", as_change.changes.front().at);
    return kExitEdited;
}

runtime::ChildSpec helper_of_master(const Options& options, const std::string& program,
                                    const char* job) {
    runtime::ChildSpec spec{
        .argv = {program, "--config-dir", options.config_dir, "--libexec-dir", options.libexec_dir,
                 "--state-dir", options.state_dir, "--run-dir", options.run_dir, job},
        .program = program_file(program),
        .death_signal = SIGKILL,
        .is_ordinary = true};
    if (!options.node.empty()) spec.argv.insert(spec.argv.end(), {"--node", options.node});
    for (char** each = ::environ; *each != nullptr; ++each)  // it has a say in where agents are
        spec.environment.emplace_back(*each);
    return spec;
}

FilesWatch::FilesWatch(Suite& suite, const FileOrders& orders, OnChange on_change, OnChange on_edit)
    : suite_(suite),
      orders_(orders),
      on_change_(std::move(on_change)),
      on_edit_(std::move(on_edit)),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-master")),
      changes_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)),
      changed_(suite.loop, [this](runtime::Readiness) noexcept { changed(); }),
      timer_(suite.loop, [this]() noexcept { judge(); }),
      too_slow_(
          suite.loop,
          [this]() noexcept {
              set(HostTrouble{.kind = HostTrouble::Kind::kFilesUnread,
                              .about = suite_.prepared.options.config_dir,
                              .detail = fmt::format("no answer for {} s", kJudgeWithin / 1s)});
          }),
      child_(suite.loop, {.on_end = [this](const runtime::ChildEnd& end) { judged(end); }}) {
    if (changes_) changed_.watch(changes_.get(), runtime::Interest::kRead);
    judge_soon();
}

void FilesWatch::judge_soon() {
    judge_in(kFilesSettle);
}

void FilesWatch::reloaded() {
    if (last_verdict_ != 0 || trouble_ || child_.runs()) judge_in({});
}

void FilesWatch::judge_in(Duration time) {
    due_ = std::min(due_, runtime::now() + time);
    if (!child_.runs()) timer_.arm(due_);
}

void FilesWatch::changed() noexcept {
    std::array<char, 4096> events{};
    if (::read(changes_.get(), events.data(), events.size()) <= 0) return;
    judge_soon();
    on_edit_();
}

void FilesWatch::judge() noexcept {
    due_ = kForever;
    if (suite_.core.is_stopping() || program_.empty()) return;
    if (orders_.is_writing()) return judge_soon();
    runtime::ChildSpec spec = helper_of_master(suite_.prepared.options, program_, "--judge-files");
    if (is_open(suite_.prepared.change.phase))
        due_ = runtime::now() + kJudgeOften;  // an edit can be told only after the change
    else
        spec.input = to_text(suite_.prepared.loaded.texts);
    if (changes_) spec.fds.push_back({.fd = changes_.get(), .as = kChangesFd});
    child_.start(spec);
    config::wipe(spec.input);
    too_slow_.arm(runtime::now() + kJudgeWithin);
}

void FilesWatch::judged(const runtime::ChildEnd& end) {
    // A file that was replaced has had no watch until this look, so an edit may have gone unseen.
    on_edit_();
    too_slow_.disarm();
    if (!end.status) return judge_in(kJudgeOften);
    const int verdict = end.status->signalled ? kExitFailed : end.status->code;
    // One verdict may be of files that were half written, or that are being applied.
    if (std::exchange(last_verdict_, verdict) != verdict && verdict != 0) return judge_soon();
    using enum HostTrouble::Kind;
    const MonoTime now = runtime::now();
    edited_since_ =
        verdict == kExitEdited ? std::optional(edited_since_.value_or(now)) : std::nullopt;
    if (verdict == kExitNotConfigured || verdict == kExitChangeRefused)
        set(HostTrouble{.kind = verdict == kExitNotConfigured ? kBadFiles : kFilesRefused,
                        .about = end.last_line});
    else if (verdict == kExitChangeUnreadable)
        set(HostTrouble{.kind = kChangeUnreadable,
                        .about = config::change_path(suite_.prepared.options.state_dir)});
    else if (verdict == kExitCannotAlert)
        set(HostTrouble{kNotDelivered, "hb-message", end.last_line + " is missing"});
    else if (edited_since_ && now >= *edited_since_ + kAppliedWithin)
        set(HostTrouble{.kind = kEditNotApplied, .about = end.last_line});
    else if (verdict == 0 || verdict == kExitEdited)
        set(std::nullopt);
    judge_in(end.ok() && changes_ ? kJudgeAtRest : kJudgeOften);
}

void FilesWatch::set(std::optional<HostTrouble> trouble) {
    trouble_ = std::move(trouble);
    on_change_();
}

}  // namespace hb::master
