#include "daemons/agents/hb-postgresql/server.hpp"

#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>
#include <ranges>

#include "common/base/text.hpp"
#include "common/runtime/process_stat.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/progress.hpp"
#include "daemons/agents/hb-postgresql/strays.hpp"

namespace hb::postgresql {
namespace {

// The admin's settings for the role or the database must not get in the driver's way, and no
// statement with a password's verifier may reach the log.
constexpr const char* kSessionOptions =
    "-c search_path=pg_catalog -c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0 "
    "-c default_transaction_read_only=off -c default_transaction_isolation=read\\ committed "
    "-c log_statement=none -c log_min_duration_statement=-1 -c log_min_duration_sample=-1 "
    "-c log_transaction_sample_rate=0 -c log_duration=off -c log_min_error_statement=panic "
    "-c log_disconnections=off -c client_min_messages=warning -c jit=off";

std::string boot_id() {
    return read_text("/proc/sys/kernel/random/boot_id").value_or("").substr(0, 36);
}

ServerNote note_in(const Settings& record) {
    return {value_of(record, "token"), value_of(record, "commits_wait") == "true",
            value_of(record, "limits"),
            whole_number<std::uint64_t>(value_of(record, "log_start")).value_or(0)};
}

bool is_server_process(int pid) {
    const Path process = fmt::format("/proc/{}", pid);
    struct stat found{};
    if (::stat(process.c_str(), &found) != 0 || found.st_uid != ::geteuid()) return false;
    const auto name = read_text(process / "comm");
    return name == "postgres\n" || name == "postmaster\n";
}

// A server that is killed before it has written the lock of a socket leaves an empty file, beside
// which no server starts. Its postmaster.pid does not name the directory yet.
void remove_empty_socket_locks(const Settings& settings) {
    const auto name = fmt::format(".s.PGSQL.{}.lock", value_of(settings, "port", "5432"));
    const std::string directories(
        value_of(settings, "unix_socket_directories", "/var/run/postgresql"));
    for (const auto listed : split(directories, ',')) {
        const auto from = listed.find('/');
        if (from == std::string_view::npos) continue;
        const auto lock =
            Path(listed.substr(from, listed.find_last_not_of(" \t\"") + 1 - from)) / name;
        if (is_present(lock) && !is_open_for_writing(lock) && size_of(lock) == 0)
            ::unlink(lock.c_str());
    }
}

}  // namespace

std::string process_identity(int pid) {
    const auto process = runtime::read_process_stat(pid);
    if (!process || !process->is_alive()) return "";
    return fmt::format("{}/{}/{}", pid, process->started, boot_id());
}

// Every process of a server works in the data directory. The kernel hides the directory of one that
// was started with another group.
bool Server::runs_here(int pid, bool if_hidden) const {
    const Path process = fmt::format("/proc/{}", pid);
    struct stat found{};
    if (!is_server_process(pid)) return false;
    if (::stat((process / "cwd").c_str(), &found) != 0) return errno == EACCES && if_hidden;
    std::error_code error;
    if (found.st_nlink == 0)
        return std::filesystem::read_symlink(process / "cwd", error) ==
               std::filesystem::weakly_canonical(instance_.data, error).string() + " (deleted)";
    return std::filesystem::equivalent(process / "cwd", instance_.data, error);
}

std::vector<int> server_processes() {
    std::vector<int> found;
    for (const auto& name : names_in("/proc"))
        if (const auto pid = whole_number<int>(name); pid && is_server_process(*pid))
            found.push_back(*pid);
    return found;
}

std::vector<int> Server::processes() const {
    auto found = server_processes();
    std::erase_if(found, [this](int pid) { return !runs_here(pid, false); });
    return found;
}

Child kind_of_process(int pid) {
    const auto title = read_text(fmt::format("/proc/{}/cmdline", pid)).value_or("");
    if (!title.starts_with("postgres: ")) return Child::kOther;
    // A session has its client in the title, as in "10.0.0.7(40312)".
    if (const auto port = title.find('(');
        title.contains("[local]") || (port != title.npos && std::isdigit(title[port + 1]) != 0))
        return Child::kSession;
    if (title.contains(": archiver")) return Child::kArchiver;
    if (title.contains(": startup")) return Child::kStartup;
    return title.contains(": checkpointer") ? Child::kCheckpointer : Child::kOther;
}

std::vector<int> Server::children(Child kind) const {
    auto found = processes();
    std::erase_if(found, [kind](int pid) { return kind_of_process(pid) != kind; });
    return found;
}

std::string Server::identity() const {
    const auto running = find();
    return running ? process_identity(running->pid) : "";
}

bool Server::has_old_programs() const {
    const auto running = find();
    std::error_code hidden;
    return running &&
           std::filesystem::read_symlink(fmt::format("/proc/{}/exe", running->pid), hidden)
               .native()
               .ends_with(" (deleted)");
}

// With logging_collector the server's own output has only its first lines.
Path Server::current_log() const {
    const auto text = read_text(instance_.data / "current_logfiles").value_or("");
    const auto line = split(text, '\n')[0];  // such as "stderr log/postgresql.log"
    return line.empty() ? instance_.log : instance_.data / line.substr(line.find(' ') + 1);
}

std::optional<PidFile> Server::find() const {
    auto file = parse_pid_file(read_text(instance_.data / "postmaster.pid").value_or(""));
    return file && runs_here(file->pid, true) ? file : std::nullopt;
}

bool Server::is_primary() const {
    const auto running = find();
    if (!running) return false;
    // Until recovery has begun, pg_control still describes the previous server.
    if (running->phase == Phase::kLaunching || running->phase == Phase::kStarting)
        return !is_present(instance_.data / "standby.signal");
    const auto control = instance_.control();
    return !control || (control->state != ClusterState::kInArchiveRecovery &&
                        control->state != ClusterState::kInCrashRecovery &&
                        control->state != ClusterState::kShutDownInRecovery);
}

bool Server::is_own_replica() const {
    const auto running = find();
    return running && running->phase != Phase::kStopping && note() && !is_primary() &&
           !is_present(instance_.promotion_marker());
}

bool Server::ran_outside() const {
    if (is_present(instance_.outside_marker())) return true;
    // The driver's own steps take standby.signal away for a moment, and a base backup has not run.
    if (is_present(instance_.data / "standby.signal") ||
        is_present(instance_.data / "backup_label") ||
        !instance_.current(instance_.promotion_marker()).empty() ||
        !instance_.current(instance_.rejoin_marker()).empty())
        return false;
    const auto control = instance_.control();
    return control && control->state != ClusterState::kShutDownInRecovery &&
           control->state != ClusterState::kInArchiveRecovery && !is_own_primary();
}

bool Server::is_own_primary() const {
    const auto known = note();
    return known && !known->token.empty();
}

// An old line in /etc/fstab is no reason to stop a database that is in the suite's care.
std::string Server::why_held() const {
    if (note()) return "";
    if (auto why = instance_.pending_recovery(); !why.empty()) return why;
    const bool is_in_care =
        is_present(instance_.data / "standby.signal") || is_present(instance_.promotion_marker());
    return is_in_care && !names_in(instance_.data / "pg_wal").empty() ? ""
                                                                      : instance_.missing_volume();
}

std::optional<ServerNote> Server::note() const {
    const auto running = find();
    const auto record = read_record(instance_.own / "server");
    if (!running || value_of(record, "process", "none") != process_identity(running->pid))
        return std::nullopt;
    return note_in(record);
}

// Only the log tells a crash from an admin's `pg_ctl stop -m immediate`. The server's last words
// but one name the setting, in every language.
std::optional<ServerNote> Server::note_of_crash() const {
    constexpr std::size_t kLastLines = 3;  // the last one is empty
    const auto record = read_record(instance_.own / "server");
    if (find() || !value_of(record, "process").ends_with("/" + boot_id()) ||
        !is_on(value_of(admin_settings(instance_), "restart_after_crash", "on")))
        return std::nullopt;
    const auto log = end_of_log();
    const auto lines = split(log, '\n');
    if (std::ranges::none_of(lines | std::views::reverse | std::views::take(kLastLines),
                             [](auto line) { return line.contains("restart_after_crash"); }))
        return std::nullopt;
    return note_in(record);
}

void Server::forget_crash() const {
    if (!note_of_crash()) return;
    auto record = read_record(instance_.own / "server");
    record["process"] = "";
    write_with_reserve(instance_.own / "server", settings_text(record), Lasting::kUntilReboot);
}

void Server::keep(const ServerNote& note) const {
    write_with_reserve(instance_.own / "server",
                       settings_text({{"process", process_identity(require_running().pid)},
                                      {"token", note.token},
                                      {"commits_wait", fmt::to_string(note.commits_wait)},
                                      {"limits", note.limits},
                                      {"log_start", std::to_string(note.log_start)}}),
                       Lasting::kUntilReboot);
}

Words Server::command() const {
    return {instance_.program("postgres"), "-D", instance_.data, "-c",
            "config_file=" + (instance_.config / "postgresql.conf").string()};
}

Words Server::environment() const {
    Settings variables{{"PATH", "/usr/local/bin:/usr/bin:/bin"},
                       {"LANG", "C.UTF-8"},
                       {"PGDATA", instance_.data},  // as by pg_ctl, for the admin's commands
                       {"PG_OOM_ADJUST_FILE", "/proc/self/oom_score_adj"}};
    if (!instance_.cluster.empty()) {
        const auto text = read_text(instance_.config / "environment").value_or("");
        for (const auto line : split(text, '\n'))
            for (const auto& [name, value] : parse_settings(line))  // `name` is in lower case
                variables[std::string(line.substr(line.find_first_not_of(" \t\r"), name.size()))] =
                    value;
    }
    Words words;
    for (const auto& [name, value] : variables)
        words.push_back(fmt::format("{}={}", name, value));
    return words;
}

Words Server::raised_limits() const {
    const auto control = instance_.control();
    const auto settings = effective_settings(instance_);
    Words options;
    for (std::size_t i = 0; control && i < kSharedLimits.size(); ++i) {
        const auto& [name, by_default] = kSharedLimits[i];
        if (whole_number<int>(value_of(settings, name)).value_or(by_default) < control->limits[i])
            options.push_back(fmt::format("--{}={}", name, control->limits[i]));
    }
    return options;
}

bool Server::needs_higher_limits() const {
    const auto known = note();
    return known && std::ranges::any_of(raised_limits(), [&](const std::string& option) {
               return !known->limits.contains(option + " ");
           });
}

// PostgreSQL would take any process of its user that has the old number for a running server.
void Server::remove_stale_locks() const {
    const auto file = instance_.data / "postmaster.pid";
    if (const auto stale = parse_pid_file(read_text(file).value_or(""))) {
        const auto lock = Path(stale->socket_directory) / (".s.PGSQL." + stale->port + ".lock");
        const auto holder = parse_pid_file(read_text(lock).value_or(""));
        if (holder && holder->data_directory == stale->data_directory &&
            holder->started == stale->started)
            ::unlink(lock.c_str());
    }
    ::unlink(file.c_str());
}

void Server::restart(Purpose purpose, const Part& part) const {
    if (const auto why = instance_.pending_recovery(); !why.empty()) fail("{}", why);
    stop(Stop::kClean);
    set_unarchived_aside(instance_);
    configure(instance_, part);
    // When the server of Debian's unit has ended, systemd still runs the unit's stop command, which
    // would hit the new server. This link exists until the unit is inactive.
    const auto unit = "/run/systemd/units/invocation:postgresql@" + instance_.cluster + ".service";
    wait_until(10s, [&] { return !is_present(unit); });

    remove_empty_socket_locks(effective_settings(instance_));
    ServerNote started{.commits_wait = true};
    Words words;
    const auto limits = raised_limits();
    if (purpose == Purpose::kPromotion && !limits.empty()) {
        // Otherwise an admin could never lower a limit: only a hot standby insists on the old one.
        words.emplace_back("--hot_standby=off");
    } else {
        for (const auto& option : limits) {
            words.push_back(option);
            started.limits += option + " ";
        }
    }
    if (purpose == Purpose::kTrial)
        words.insert(words.end(), {"--logging_collector=off", "--log_destination=stderr",
                                   "--log_min_messages=warning"});
    started.log_start = start_configured(words);
    keep(started);
}

std::uint64_t Server::start(const Words& options) const {
    auto words = command();
    words.append_range(options);
    const auto log_start = size_of(instance_.log);
    const pid_t child = launch(words, environment(), instance_.data, instance_.log);
    Progress(instance_).await([&] {
        if (::waitpid(child, nullptr, WNOHANG) != 0)
            fail("PostgreSQL failed to start ({}). See {}",
                 last_complaint(read_text(instance_.log, log_start).value_or("")),
                 instance_.log.string());
        const auto running = find();
        return running && running->phase != Phase::kLaunching;
    });
    return log_start;
}

// Another program may replace postgresql.conf just before the server reads it. No reload would
// repair that, because listen_addresses and wal_log_hints are taken only at the start.
std::uint64_t Server::start_configured(const Words& options) const {
    constexpr int kMostStarts = 3;
    for (int starts = 0; starts < kMostStarts; ++starts) {
        const auto log_start = start(options);
        if (!lacks_include(instance_)) return log_start;
        stop(Stop::kClean);
        refresh_configuration(instance_);
    }
    fail("another program keeps removing the line of ha-suite from {}",
         (instance_.config / "postgresql.conf").string());
}

std::string Server::end_of_log() const {
    constexpr std::uint64_t kTail = 16384;
    const auto log = current_log();
    auto start = std::max(size_of(log), kTail) - kTail;
    const auto noted = value_of(read_record(instance_.own / "server"), "log_start");
    // The log may have been rotated since.
    if (const auto begin = whole_number<std::uint64_t>(noted).value_or(0);
        log == instance_.log && begin <= size_of(log))
        start = std::max(start, begin);
    return ::access(log.c_str(), R_OK) == 0 ? read_text(log, start).value_or("") : "";
}

std::string Server::complaint() const {
    return fmt::format("{} (see {})", last_complaint(end_of_log()), current_log().string());
}

PidFile Server::require_running() const {
    auto running = find();
    if (!running) fail("PostgreSQL has stopped; its last error was: {}", complaint());
    return std::move(*running);
}

bool Server::await_open() const {
    Progress progress(instance_);
    const auto is_open = [&] {
        progress.look();
        return require_running().phase == Phase::kOpen;
    };
    // The server writes this line, in every language, at least every 5 s while it has no WAL to
    // replay. A single one only says that it has begun to stream.
    for (int idle_periods = 0; idle_periods < 2;) {
        const auto log = current_log();
        const auto start = size_of(log);
        if (wait_until(6s, is_open)) return true;
        const bool was_idle =
            read_text(log, start).value_or("").contains("waiting for WAL to become available");
        idle_periods = was_idle ? idle_periods + 1 : 0;
    }
    return false;
}

void Server::signal(int number) const {
    if (const auto running = find()) ::kill(running->pid, number);
}

void Server::shut_down(const std::function<bool()>& has_ended) const {
    // With this signal the archiver ends after its present file. `tend` archives the others.
    std::vector<int> archivers;
    try {
        if (is_own_primary() && !archive_command_of(admin_settings(instance_)).empty())
            archivers = children(Child::kArchiver);
    } catch (const Failure&) {
        archivers.clear();  // a server on a failing disk must still be stopped
    }
    for (const int pid : archivers)
        ::kill(pid, SIGTERM);
    const Deadline last_file(1s);
    signal(SIGINT);
    signal(SIGCONT);
    // The last checkpoint may take long. After it the server only waits for its replicas and its
    // archive, which may be cut off.
    Progress(instance_).await([&] {
        const auto control = instance_.control();
        return has_ended() || !control || control->state == ClusterState::kShutDown ||
               control->state == ClusterState::kShutDownInRecovery;
    });
    wait_until(5s, [&] {
        // Its command lives on, and so leaves no half file in the archive.
        if (!archivers.empty() && last_file.has_passed() && children(Child::kSession).empty()) {
            for (const int pid : children(Child::kArchiver))
                ::kill(pid, SIGKILL);
            archivers.clear();
        }
        return has_ended();
    });
}

void Server::stop(Stop how) const {
    stop_strays(instance_);
    // A process loses its directory before it has let go of its shared memory and its sockets.
    std::map<int, std::string> ending;
    if (const auto running = find()) ending[running->pid] = process_identity(running->pid);
    const auto has_ended = [&] {
        return std::ranges::all_of(ending, [](const auto& process) {
            return process.second.empty() || process_identity(process.first) != process.second;
        });
    };
    if (how == Stop::kClean && find()) shut_down(has_ended);
    signal(SIGQUIT);
    signal(SIGCONT);
    if (!wait_until(500ms, has_ended)) signal(SIGKILL);
    // Backends outlive a postmaster that was killed, and can still commit.
    wait_until(kUnlimited, [&] {
        const auto left = processes();
        for (const int pid : left) {
            ending[pid] = process_identity(pid);
            ::kill(pid, SIGKILL);
        }
        return left.empty() && has_ended();
    });
    remove_stale_locks();
}

void Server::recover_alone() const {
    auto words = command();
    words.insert(words.begin() + 1, "--single");
    // The last checkpoint must not remove the WAL that pg_rewind reads.
    words.insert(words.end(), {"--wal_keep_size=1TB", "template1"});
    remove_file(instance_.data / "standby.signal");  // single-user mode refuses it
    try {
        Progress progress(instance_);
        run_server_alone(words, environment(), instance_.log, [&] { progress.look(); });
    } catch (const Failure&) {
        write_text(instance_.data / "standby.signal", "");
        throw;
    }
    write_text(instance_.data / "standby.signal", "");
}

Connection Server::connect(Milliseconds limit, const std::string& name, const std::string& database,
                           const Settings& more) const {
    const auto running = require_running();
    if (running.socket_directory.empty()) fail("the local server has no Unix socket");
    const bool is_abstract = running.socket_directory.starts_with('@');
    const auto connect_to = [&](const std::string& wanted) {
        Settings all{{"host", is_abstract ? running.socket_directory
                                          : (instance_.data / running.socket_directory).string()},
                     {"port", running.port},
                     {"user", instance_.user},
                     {"dbname", wanted},
                     {"application_name", name},
                     {"options", kSessionOptions + no_transaction_timeout(instance_.version)}};
        all.insert(more.begin(), more.end());
        return Connection(all, "the local server", limit);
    };
    try {
        return connect_to(database);
    } catch (const Failure& refusal) {
        // libpq gives no error code for a connection, and the server may speak any language.
        if (database != "postgres" || !std::string_view(refusal.what()).contains(database)) throw;
        try {
            auto other = connect_to("template1");
            if (other.ask("SELECT FROM pg_database WHERE datname = 'postgres'").empty())
                return other;
        } catch (const Failure&) {
            throw refusal;
        }
        throw;
    }
}

}  // namespace hb::postgresql
