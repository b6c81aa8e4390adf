// hb-web: shows how the cluster is, over HTTP. hb-master starts it where ha.cf has a `status_page`.
// It listens at the control socket as any client does; nothing that it is asked changes the
// cluster.
#include <fmt/format.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <exception>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "common/log/logger.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/skeleton/arguments.hpp"
#include "daemons/lib/skeleton/control_watch.hpp"
#include "daemons/lib/skeleton/supervisor_link.hpp"
#include "daemons/programs.hpp"
#include "daemons/reporters/hb-web/healthz.hpp"
#include "daemons/reporters/hb-web/incident_file.hpp"
#include "daemons/reporters/hb-web/incidents.hpp"
#include "daemons/reporters/hb-web/metrics.hpp"
#include "daemons/reporters/hb-web/page.hpp"
#include "daemons/reporters/hb-web/web_server.hpp"

namespace hb::web {
namespace {

constexpr std::string_view kHealthz = "/healthz";

struct Options {
    std::string run_dir = "/run/ha-suite";
    std::string state_dir;
    skeleton::Accounts accounts;  // all 0: it stays the user that started it
    std::string host;
    std::string log = "journal";
    std::vector<std::string> endpoints;
};

void must(const Result<void>& done) {
    if (!done)
        throw std::runtime_error(
            "refusing to run, because privileges were not dropped correctly: " + done.error().text);
}

// All of its row in the table of programs but the filter, which its writer of files must not
// inherit.
void leave_root(const skeleton::Accounts& accounts) {
    const pid_t parent = ::getppid();
    int death_signal = 0;
    ::prctl(PR_GET_PDEATHSIG, &death_signal);
    if (::geteuid() == 0 && accounts.reader != 0)
        must(runtime::drop_privileges(skeleton::privileges_of(skeleton::Role::kWebFile, accounts)));
    ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    ::prctl(PR_SET_PDEATHSIG, death_signal);  // a change of user clears it
    if (::getppid() != parent) throw std::runtime_error("hb-master has exited");
}

class Site {
  public:
    Site(const Options& options, log::Logger& log)
        : terminate_(loop_, SIGTERM,
                     [this]() noexcept { file_->finish([this]() noexcept { loop_.stop(); }); }),
          server_(loop_, [this](const std::string& path) { return answer(path); }),
          watch_(loop_, "hb-web", options.run_dir,
                 {.on_status =
                      [this](const ClusterStatus& status, bool is_fresh) noexcept {
                          if (is_fresh && said_ms_ != 0) incidents_.membership_is_back();
                          if (incidents_.look(status, now())) file_->changed();
                          status_ = status;
                          healthz_.see(status, loop_.now());
                          said_ms_ = now();
                          note_watching();
                          metrics_.clear();
                          supervisor_.set_listening(has_all_ports_);
                      },
                  .on_event =
                      [this](const Event& event) noexcept {
                          if (incidents_.see(event, now())) file_->changed();
                          metrics_.clear();
                      },
                  .on_trouble =
                      [this](const std::string&) noexcept { supervisor_.set_listening(false); },
                  .on_answer =
                      [this]() noexcept {
                          healthz_.heard(loop_.now());
                          note_watching();
                      }}),
          question_(loop_, [this]() noexcept { ask_membership(); }) {
        for (const std::string& failure : server_.listen(options.endpoints)) {
            log.log(Level::kError, "status-page", "cannot serve the status page at " + failure);
            has_all_ports_ = false;
            supervisor_.report(
                HostTrouble{.kind = HostTrouble::Kind::kNoStatusPage, .detail = failure});
        }
        ask_membership();
        leave_root(options.accounts);
        file_ = std::make_unique<IncidentFile>(loop_, log, options.state_dir, incidents_);
        incidents_.watch(now());
        must(runtime::load_syscall_filter(skeleton::row_of(skeleton::Role::kWeb).filter, false));
    }
    void run() { loop_.run(); }

  private:
    [[nodiscard]] static std::int64_t now() {
        const runtime::WallTime wall = runtime::wall_time();
        return wall.seconds * 1000 + wall.nanoseconds / 1'000'000;
    }
    void note_watching() {
        if (status_ && sees_cluster(*status_) && incidents_.watch(now())) file_->changed();
    }
    // A hb-membership that hangs says as little as one that has no news.
    void ask_membership() {
        watch_.ask_for_a_sign();
        question_.arm(loop_.now() + Healthz::kAskEvery);
    }
    Answer answer(const std::string& path) {
        if (!status_ || !healthz_.is_fresh(loop_.now()))
            return {.code = 503, .text = "hb-membership does not answer\n"};
        if (path == "/")
            return {.type = "text/html; charset=utf-8",
                    .text = page(*status_, said_ms_, incidents_, now())};
        if (path == "/metrics") {
            if (metrics_.empty()) metrics_ = metrics(*status_, incidents_);
            return {.type = "text/plain; version=0.0.4; charset=utf-8",
                    .text = metrics_ + outage_metrics(*status_, now())};
        }
        if (!path.starts_with(kHealthz)) return {.code = 404, .text = "there is no such page\n"};
        std::string_view group = std::string_view(path).substr(kHealthz.size());
        if (group.starts_with('/')) group.remove_prefix(1);
        HealthAnswer health = healthz_.answer(*status_, group, loop_.now());
        return {.code = health.code, .text = std::move(health.text)};
    }

    std::optional<ClusterStatus> status_;
    std::int64_t said_ms_ = 0;
    bool has_all_ports_ = true;
    Healthz healthz_;
    Incidents incidents_;
    std::string metrics_;  // empty: something happened since they were asked for
    runtime::EventLoop loop_;
    skeleton::SupervisorLink supervisor_{loop_};
    std::unique_ptr<IncidentFile> file_;  // made when the ports are open and root is left
    runtime::SignalEvent terminate_;
    WebServer server_;
    skeleton::ControlWatch watch_;
    runtime::Timer question_;
};

int serve(const Options& options) {
    ::signal(SIGPIPE, SIG_IGN);
    log::Logger log(
        {.daemon = "hb-web",
         .host = options.host,
         .target = options.log == "stderr" ? log::Target::kStderr : log::Target::kJournal});
    try {
        Site(options, log).run();
    } catch (const std::exception& problem) {
        fmt::print(stderr, "hb-web: {}\n", problem.what());
        return 1;
    }
    return 0;
}

}  // namespace
}  // namespace hb::web

int hb::web_main(int argc, char** argv) {
    web::Options options;
    runtime::CommandLine line = {
        .program = "hb-web",
        .about = "Serves the status page at the given addresses, such as 127.0.0.1:9694.",
        .options =
            {
                {"run-dir", "the directory that contains the control socket", &options.run_dir},
                {"state-dir", "the directory in which incidents are stored", &options.state_dir},
                {"host", "this node's name", &options.host},
                {"log", "journal or stderr", &options.log, false, {"journal", "stderr"}},
            },
        .rest = &options.endpoints};
    skeleton::add_options(options.accounts, false, line);
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    return web::serve(options);
}
