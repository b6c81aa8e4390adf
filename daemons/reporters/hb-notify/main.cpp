// hb-notify: tells others what happens. hb-master starts one for each `notify` line, as the line's
// user, and one as root for scripts in rc.d if there are any. It has no part in any decision: it
// listens at the control socket as any client does, and its death or delay harms no other process.
#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/config/redaction.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/private_words.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/incident.hpp"
#include "daemons/lib/skeleton/control_watch.hpp"
#include "daemons/lib/skeleton/line_command.hpp"
#include "daemons/lib/skeleton/supervisor_link.hpp"
#include "daemons/programs.hpp"
#include "daemons/reporters/hb-notify/group_roles.hpp"
#include "daemons/reporters/hb-notify/hook_runner.hpp"
#include "daemons/reporters/hb-notify/notify_line.hpp"
#include "daemons/reporters/hb-notify/program_feeder.hpp"
#include "daemons/reporters/hb-notify/rc_hooks.hpp"

namespace hb::notify {
namespace {

constexpr Duration kLastLines = 2s;  // for the program, at the end
constexpr Duration kLastStatus = 2s;  // for hb-membership to say whether the suite ends
constexpr Duration kLastStops = 60s;  // for hb-resource to let go after the death of hb-master
constexpr Duration kTestWithin = 30s;

struct Options {
    std::string run_dir = "/run/ha-suite";
    std::string rc_dir;  // either this
    std::string host;
    std::string log = "journal";
    config::CommandWords program;  // or that
    config::SecretTexts secrets;
    bool is_test = false;  // for `hactl notify test`
};

// hb-message hides its own words. The selectors and states of hb-role are no secrets.
config::Redaction redaction_of(const Options& options) {
    if (skeleton::is_program(options.program, "hb-message")) return {};
    std::vector<std::string> arguments(options.program.words.begin() + 1,
                                       options.program.words.end());
    if (skeleton::is_program(options.program, "hb-role"))
        std::erase_if(arguments, [](const std::string& word) {
            return word.starts_with('@') || word == "INSTANCE" || word == "GROUP";
        });
    return {arguments, options.secrets};
}

std::vector<std::string> own_environment() {
    std::vector<std::string> all;
    for (char** each = ::environ; *each != nullptr; ++each)
        all.emplace_back(*each);
    return all;
}

class Notifier {
  public:
    Notifier(const Options& options, log::Logger& log);
    // False: the test has failed.
    [[nodiscard]] bool run() {
        loop_.run();
        return !is_test_ || feeder_->has_ended_well();
    }

  private:
    [[nodiscard]] Stamp stamp() {
        const runtime::WallTime wall = runtime::wall_time();
        return {host_, ++lines_, wall.seconds * 1000 + wall.nanoseconds / 1000000};
    }
    void tell(const Event& event) {
        roles_.hear(event);
        if (feeder_)
            if (auto line = event_line(event, stamp())) feeder_->push(std::move(*line));
        if (!hooks_) return;
        if (auto call = rc_.call_for(event)) hooks_->run(std::move(*call));
    }
    void see(const ClusterStatus& status, bool fresh) {
        if (hooks_ && fresh)
            for (HookCall& call : rc_.catch_up(status))
                hooks_->run(std::move(call));
        if (feeder_ && (fresh || !status_)) {
            feeder_->push(snapshot_line(status, stamp()));
        } else if (feeder_) {
            if (status_->view != status.view) feeder_->push(view_line(status, stamp()));
            for (const Event& event : news_of(*status_, status))
                tell(event);
        }
        if (feeder_)
            for (const Event& event : roles_.take(status, fresh))
                tell(event);
        status_ = status;
        is_connected_ = true;
        supervisor_.set_listening(true);
        if (feeder_ && (problems_.see(status) || fresh)) feeder_->push(problems_.line(stamp()));
        if (is_test_) send_test();
    }
    // The status before it is the true one, so that a monitor is not told that all is well.
    void send_test() {
        if (has_finished_) return;
        if (!status_)
            feeder_->push(problems_line({{.id = "node-stopped",
                                          .about = host_,
                                          .text = "ha-suite does not answer on " + host_,
                                          .remedy = "systemctl status ha-suite"}},
                                        stamp()));
        tell({"notify-test", Level::kError, fmt::format("test message from {}", host_), {}});
        finish(kTestWithin);
    }
    // A reload ends this process, too. Only the newest status tells whether the roles end with it.
    void stop() {
        if (!feeder_) return loop_.stop();
        if (std::exchange(is_stopping_, true)) return;
        if (!is_connected_) return end();
        watch_.ask_for_status();
        patience_.arm(loop_.now() + (is_master_gone() ? kLastStops : kLastStatus));
    }
    void has_last_status() {
        if (is_stopping_ && !is_master_gone()) end();
    }
    void has_lost_membership(const std::string& why) {
        is_connected_ = false;
        supervisor_.set_listening(false);
        if (is_test_) return send_test();
        if (is_stopping_) return end();
        log_.log(Level::kInfo, "notify-waits", fmt::format("waiting for hb-membership ({})", why));
    }
    void end() {
        if (is_master_gone() || (status_ && status_->nodes.at(rank(status_->self)).leaving))
            for (const Event& event : roles_.end())
                tell(event);
        finish(kLastLines);
    }
    void finish(Duration grace) {
        if (!std::exchange(has_finished_, true))
            feeder_->finish(grace, [this]() noexcept { loop_.stop(); });
    }
    [[nodiscard]] bool is_master_gone() const { return ::getppid() != master_; }
    void answer_master() {
        if (!feeder_) return;
        feeder_->look();
        supervisor_.report(feeder_->trouble());
    }

    log::Logger& log_;
    std::string host_;
    const bool is_test_;
    const pid_t master_ = ::getppid();
    bool is_connected_ = false;
    bool is_stopping_ = false;
    bool has_finished_ = false;
    std::uint64_t lines_ = 0;
    RcHooks rc_;
    std::optional<ClusterStatus> status_;
    ToldProblems problems_;
    GroupRoles roles_;
    runtime::EventLoop loop_;
    runtime::SignalEvent terminate_;
    runtime::Timer patience_;
    skeleton::SupervisorLink supervisor_;
    std::unique_ptr<ProgramFeeder> feeder_;
    std::unique_ptr<HookRunner> hooks_;
    skeleton::ControlWatch watch_;
};

Notifier::Notifier(const Options& options, log::Logger& log)
    : log_(log),
      host_(options.host),
      is_test_(options.is_test),
      rc_(options.host),
      terminate_(loop_, SIGTERM, [this]() noexcept { stop(); }),
      patience_(loop_, [this]() noexcept { is_test_ ? send_test() : end(); }),
      supervisor_(loop_, [this]() noexcept { answer_master(); }),
      watch_(loop_, "hb-notify", options.run_dir,
             {.on_status = [this](const ClusterStatus& status,
                                  bool fresh) noexcept { see(status, fresh); },
              .on_event = [this](const Event& event) noexcept { tell(event); },
              .on_trouble = [this](const std::string& why) noexcept { has_lost_membership(why); },
              .on_answer = [this]() noexcept { has_last_status(); }}) {
    const auto say = [this](const Event& event) noexcept {
        if (is_test_)
            fmt::print(stderr, "{}\n", event.text);
        else
            log_.log(event);
    };
    if (is_test_) patience_.arm(loop_.now() + kLastStatus);
    if (!options.program.words.empty())
        feeder_ = std::make_unique<ProgramFeeder>(
            loop_, options.program, redaction_of(options), own_environment(),
            [this](std::uint64_t lost) { return lost_line(lost, stamp()); }, say);
    if (!options.rc_dir.empty())
        hooks_ = std::make_unique<HookRunner>(loop_, options.rc_dir, own_environment(), say);
}

int run(const Options& options) {
    ::signal(SIGPIPE, SIG_IGN);
    log::Logger log(
        {.daemon = "hb-notify",
         .host = options.host,
         .target = options.log == "stderr" ? log::Target::kStderr : log::Target::kJournal});
    try {
        return Notifier(options, log).run() ? 0 : 1;
    } catch (const std::exception& problem) {
        fmt::print(stderr, "hb-notify: {}\n", problem.what());
        return 1;
    }
}

}  // namespace
}  // namespace hb::notify

int hb::notify_main(int argc, char** argv) {
    notify::Options options;
    bool has_private_words = false;
    const runtime::CommandLine line = {
        .program = "hb-notify",
        .about =
            "Passes cluster events to a program or to Heartbeat's hooks. Give the program and its "
            "arguments on the command line. The program receives the events on standard input.",
        .options =
            {
                {"run-dir", "the runtime directory of ha-suite", &options.run_dir},
                {"rc-dir", "run the hooks in this directory", &options.rc_dir},
                {runtime::kWordsOption, "", &has_private_words},
                {"test", "send the program a test event, and exit with its result",
                 &options.is_test},
                {"host", "this node's name", &options.host, true},
                {"log", "journal or stderr", &options.log, false, {"journal", "stderr"}},
            },
        .rest = &options.program.words};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    if (has_private_words) {
        const auto given = skeleton::read_lines();
        if (!given || given->lines.size() != 1) return runtime::kWrongUsage;
        options.secrets = given->secrets;
        options.program = config::split_command(given->lines.front(), options.secrets);
    }
    if (options.program.words.empty() == options.rc_dir.empty() ||
        (options.is_test && options.program.words.empty())) {
        fmt::print(stderr, "hb-notify: give either --rc-dir or a program\n");
        return runtime::kWrongUsage;
    }
    return notify::run(options);
}
