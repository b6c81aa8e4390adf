#include "daemons/hb-master/rehearsal_end.hpp"

#include <unistd.h>

#include <csignal>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/rehearsal_note.hpp"

namespace hb::master {

RehearsalEnd::RehearsalEnd(Suite& suite, std::function<void()> publish)
    : suite_(suite),
      publish_(std::move(publish)),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-finish")),
      process_(suite.loop, {.on_end = [this](const runtime::ChildEnd& end) { ended(end); },
                            .on_line =
                                [this](std::string_view line) {
                                    suite_.log.log(Level::kNotice, "errand", std::string(line));
                                }}),
      again_(suite.loop, [this]() noexcept { look(); }) {
    again_.arm(runtime::now());
}

void RehearsalEnd::fill(ipc::HostTroubles& report) const {
    report.record.rehearsed = passed_;
    report.record.is_rehearsing = is_rehearsing_;
    if (failure_)
        report.troubles.push_back({HostTrouble::Kind::kErrandFails, "the rehearsal", *failure_});
}

void RehearsalEnd::look() noexcept {
    if (suite_.core.is_stopping()) return;
    const std::string text = suite_.state.read(StateFile::kRehearsed).value_or("");
    passed_ = whole_number<std::uint64_t>(text.substr(0, text.find('\n'))).value_or(0);
    is_rehearsing_ =
        ::access(config::rehearsal_path(suite_.prepared.options.run_dir).c_str(), F_OK) == 0;
    if (!is_rehearsing_) failure_.reset();
    publish_();
    if (!is_rehearsing_ || process_.runs()) return;
    const Options& options = suite_.prepared.options;
    process_.start({.argv = {program_, "--rehearsal", "--state-dir", options.state_dir, "--run-dir",
                             options.run_dir, "--node", suite_.prepared.loaded.own_node},
                    .program = program_file(program_),
                    .death_signal = SIGKILL});
}

void RehearsalEnd::ended(const runtime::ChildEnd& end) {
    failure_.reset();
    if (end.ok()) return look();
    failure_ = (end.status ? "hb-finish " : "hb-finish cannot be started: ") + end.how;
    suite_.log.log(Level::kError, "errand-fails", *failure_);
    again_.arm(runtime::now() + 1s);
}

}  // namespace hb::master
