#include "daemons/hb-master/errands.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/rehearsal_note.hpp"
#include "daemons/hb-master/change/host_disk.hpp"

namespace hb::master {
namespace {

constexpr Duration kErrandPause = 1s;  // after a failure of hb-finish

std::uint64_t last_rehearsal(const std::string& state_dir) {
    const std::string text =
        host_disk().read(config::rehearsed_path(state_dir)).value_or(std::nullopt).value_or("");
    return whole_number<std::uint64_t>(text.substr(0, text.find('\n'))).value_or(0);
}

}  // namespace

Errands::Errands(Suite& suite, Supervisor& supervisor, std::function<void()> publish)
    : suite_(suite),
      supervisor_(supervisor),
      publish_(std::move(publish)),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-finish")),
      again_(suite.loop, [this]() noexcept { look(); }) {
    again_.arm(runtime::now());
}

void Errands::check() noexcept {
    for (const Errand* errand : {&change_, &rehearsal_})
        if (errand->process) errand->process->check();
}

std::vector<HostTrouble> Errands::troubles() const {
    using enum HostTrouble::Kind;
    std::vector<HostTrouble> all;
    if (is_unreadable_)
        all.push_back({kChangeUnreadable, config::change_path(suite_.prepared.options.state_dir)});
    for (const Errand* errand : {&change_, &rehearsal_})
        if (const auto& failure = errand->failure)
            all.push_back({kErrandFails, errand->what, *failure});
    return all;
}

bool Errands::follow_change() {
    Result<config::ClusterChange> read =
        read_change(host_disk(), suite_.prepared.options.state_dir);
    is_unreadable_ = !read;
    if (!read) {
        again_.arm(runtime::now() + kErrandPause);
        return true;
    }
    wipe(read->before);
    wipe(read->after);
    config::ClusterChange& known = suite_.prepared.change;
    const bool needs_other_files =
        read->notice.id == known.notice.id &&
        config::runs_new_files(read->phase) != config::runs_new_files(known.phase);
    known = {.notice = read->notice, .phase = read->phase};
    if (config::is_outsider(known, suite_.prepared.loaded.own_node))
        supervisor_.handle(StopAsked{});
    else if (needs_other_files)
        supervisor_.restart();
    return !suite_.core.is_stopping();
}

void Errands::look() noexcept {
    if (suite_.core.is_stopping() || !follow_change()) return;
    const Options& options = suite_.prepared.options;
    const config::ClusterChange& change = suite_.prepared.change;
    const HostRecord record{
        .change = change.notice.id,
        .change_phase = change.phase,
        .rehearsed = last_rehearsal(options.state_dir),
        .is_rehearsing = ::access(config::rehearsal_path(options.run_dir).c_str(), F_OK) == 0,
        .is_removed = change.phase == ChangePhase::kPrepared &&
                      change.notice.leaving == suite_.prepared.loaded.own_node};
    if (std::exchange(suite_.record, record) != record) publish_();
    run(change_, is_open(change.phase));
    run(rehearsal_, record.is_rehearsing);
}

void Errands::run(Errand& errand, bool is_due) {
    if (!is_due) errand.failure.reset();
    if (!is_due || errand.process) return;
    const Options& options = suite_.prepared.options;
    const auto failed = [this, &errand](const std::string& why) {
        errand.failure = "hb-finish " + why;
        suite_.log.log(Level::kError, "errand-fails", fmt::format("hb-finish {}", why));
        again_.arm(runtime::now() + kErrandPause);
    };
    const auto ended = [this, &errand, failed](const runtime::ExitStatus& status) noexcept {
        const std::unique_ptr<runtime::ChildProcess> gone = std::move(errand.process);
        errand.failure.reset();
        status.ok() ? look() : failed(status.to_string());
    };
    const auto said = [this](std::string_view line) noexcept {
        suite_.log.log(Level::kNotice, "errand", std::string(line));
    };
    const Duration deadtime = suite_.prepared.loaded.settings.deadtime;
    auto started = runtime::ChildProcess::start(
        suite_.loop,
        {.argv = {program_, errand.option, "--state-dir", options.state_dir, "--run-dir",
                  options.run_dir, "--node", suite_.prepared.loaded.own_node, "--deadtime-ms",
                  std::to_string(deadtime / 1ms)},
         .program = program_file(program_),
         .death_signal = SIGKILL},
        {.on_line = said, .on_exit = ended});
    if (!started) return failed("cannot be started: " + started.error().text);
    errand.process = std::move(*started);
}

}  // namespace hb::master
