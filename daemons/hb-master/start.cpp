#include "daemons/hb-master/start.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <grp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <map>
#include <stdexcept>
#include <utility>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/model/program.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/cgroup.hpp"
#include "common/runtime/cgroup_tree.hpp"
#include "common/runtime/privileges.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-master/core/topology.hpp"
#include "daemons/hb-master/host_disk.hpp"
#include "daemons/hb-master/needed_capabilities.hpp"
#include "daemons/hb-master/public_files.hpp"
#include "daemons/hb-master/state/call_record.hpp"
#include "daemons/hb-master/watchdog/watchdog_shell.hpp"

namespace hb::master {

namespace {

constexpr int kLockPollMs = 20;
constexpr Duration kLockWarning = 10s;

void fail(log::Logger& log, const char* id, const std::string& text) {
    log.log(Level::kError, id, text);
}

void warn_of_missing_reader(const skeleton::Accounts& accounts, log::Logger& log) {
    if (accounts.reader != skeleton::kNobody && accounts.readers != skeleton::kNobody) return;
    log.log(Level::kWarn, "no-reader",
            fmt::format("user and group {0} do not exist, so user 'nobody' and group 'nogroup' are "
                        "used instead. To create the account, run systemd-sysusers or: useradd -r "
                        "-U -d /nonexistent -s /usr/sbin/nologin {0}",
                        skeleton::kReaderAccount));
}

// Those of `apiauth` that are here and may not look anyway.
ipc::Lookers lookers_of(const std::vector<config::ApiClient>& lines,
                        const skeleton::Accounts& accounts) {
    std::set<std::uint32_t> uids, gids;
    for (const config::ApiClient& line : lines) {
        for (const std::string& name : line.users)
            if (const passwd* user = ::getpwnam(name.c_str()); user != nullptr)
                uids.insert(user->pw_uid);
        for (const std::string& name : line.groups)
            if (const group* members = ::getgrnam(name.c_str()); members != nullptr)
                gids.insert(members->gr_gid);
    }
    uids.erase(0);
    uids.erase(accounts.hacluster);
    gids.erase(accounts.haclient);
    ipc::Lookers lookers{.readers = accounts.readers};
    for (const std::uint32_t uid : uids)
        if (lookers.uids.size() < limits::kLookers) lookers.uids.push_back(uid);
    for (const std::uint32_t gid : gids)
        if (lookers.gids.size() < limits::kLookers) lookers.gids.push_back(gid);
    return lookers;
}

bool make_directory(const std::string& path, mode_t mode, log::Logger& log) {
    if (::mkdir(path.c_str(), mode) == 0 || errno == EEXIST) {
        struct stat there{};
        if (::stat(path.c_str(), &there) == 0 && S_ISDIR(there.st_mode)) return true;
        errno = ENOTDIR;
    }
    fail(log, "no-directory",
         fmt::format("cannot set up the directory {}: {}", path, std::strerror(errno)));
    return false;
}

// Up to 0.2.0, every user could read these files, which have the arguments of resources.
void close_older_files(const std::string& run_dir) {
    for (const StateRow& row : kStateTable)
        if (row.survives != Survives::kPowerLoss)
            ::chmod(state_path(run_dir, row.file).c_str(), 0600);
}

// Not there: its user does without.
runtime::UniqueFd make_client_memory(const std::string& path, const skeleton::Accounts& accounts,
                                     log::Logger& log) {
    if (!make_directory(path, 0700, log)) return {};
    runtime::UniqueFd fd(::open(path.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    const auto give = [&](const char* name, int flags) {
        return ::fchownat(fd.get(), name, accounts.reader, accounts.readers, flags) == 0;
    };
    struct stat there{};
    if (fd && ::fstat(fd.get(), &there) == 0) {
        // In 0.1.0 the status page ran as hacluster.
        if (there.st_uid != accounts.reader) give("incidents.json", AT_SYMLINK_NOFOLLOW);
        if (give("", AT_EMPTY_PATH)) return fd;
    }
    fail(log, "no-directory",
         fmt::format("cannot set up the directory {}: {}", path, std::strerror(errno)));
    return {};
}

bool find_programs(const Options& options, bool ipfail, bool fence, bool health, log::Logger& log) {
    bool all = true;
    for (const ipc::Program program : kStartOrder) {
        const std::string path = find_program(options.libexec_dir, to_string(program));
        // Held from now on, also what only a reload will start.
        if (!path.empty()) static_cast<void>(program_file(path));
        if (program == ipc::Program::kIpfail && !ipfail) continue;
        if (program == ipc::Program::kFence && !fence) continue;
        if (program == ipc::Program::kHealth && !health) continue;
        if (!path.empty()) continue;
        fail(log, "no-program",
             fmt::format("the program {}/{} is missing or not executable", options.libexec_dir,
                         to_string(program)));
        all = false;
    }
    return all;
}

// Daemons of a master that died may still be stopping what they ran.
void wait_for_last_run(RunLock& lock, log::Logger& log) {
    MonoTime warn_at = runtime::now();
    while (!lock.try_suite()) {
        if (runtime::now() >= warn_at) {
            log.log(
                Level::kWarn, "waiting-for-last-run",
                fmt::format("waiting for processes from the previous run of ha-suite to exit: {}",
                            fmt::join(lock.holders(), ", ")));
            warn_at = runtime::now() + kLockWarning;
        }
        ::poll(nullptr, 0, kLockPollMs);
    }
}

// Kills what is there of it; false: nothing is any more.
bool is_left(const RecordedCall& call) {
    // After a restart by exec, the call is still a child of this process. Its process group exists
    // until the zombie is reaped.
    while (call.group != 0 && ::waitpid(-call.group, nullptr, WNOHANG) > 0) {
    }
    const bool group = call.group != 0 && runtime::group_exists(call.group);
    if (group) runtime::signal_group(call.group, SIGKILL);
    const auto cgroup = runtime::Cgroup::open(call.cgroup);
    if (!cgroup || (*cgroup)->is_empty()) return group;
    (*cgroup)->kill();
    return true;
}

// What is recorded; and what is not, since everything was killed before the master had read of it.
std::vector<RecordedCall> left_over_calls(const CallRecord& calls, const std::string& tree) {
    std::vector<RecordedCall> left = calls.left_over();
    if (tree.empty()) return left;
    for (const std::string& path : runtime::call_cgroups(tree)) {
        if (std::ranges::find(left, path, &RecordedCall::cgroup) != left.end()) continue;
        const auto cgroup = runtime::Cgroup::open(path);
        if (cgroup && !(*cgroup)->is_empty()) left.push_back({.cgroup = path});
    }
    return left;
}

// What a dead hb-resource was running must not go on beside a new one.
void end_left_over_calls(const std::string& run_dir, const std::string& tree, log::Logger& log) {
    CallRecord calls(run_dir);
    for (const RecordedCall& call : left_over_calls(calls, tree)) {
        const std::string name = call.group != 0 ? fmt::format("process group {}", call.group)
                                                 : fmt::format("control group {}", call.cgroup);
        log.log(Level::kWarn, "left-over-call",
                fmt::format("killing a resource operation that is left over from the previous run "
                            "of ha-suite ({})",
                            name));
        MonoTime warn_at = runtime::now() + kLockWarning;
        while (is_left(call)) {
            ::poll(nullptr, 0, kLockPollMs);
            if (runtime::now() < warn_at) continue;
            log.log(
                Level::kError, "calls-do-not-die",
                fmt::format(
                    "{} cannot be killed yet; ha-suite will not start anything until it has exited",
                    name));
            warn_at = runtime::now() + kLockWarning;
        }
    }
    calls.clear();
}

// From here on the log is what ha.cf says of it.
LogFiles open_log(const config::Loaded& loaded, gid_t group, log::Logger& log) {
    const config::Settings& settings = loaded.settings;
    log.set_host(loaded.own_node);
    configure_log(settings, log);
    LogFiles files(settings.logfile, settings.debugfile, group);
    files.open_for(log);
    return files;
}

// Where resource operations get control groups of their own; empty: nowhere.
std::string cgroup_tree(const std::string& run_dir, log::Logger& log) {
    if (const Result<std::string> tree = runtime::make_cgroup_tree(run_dir)) {
        log.log(Level::kInfo, "cgroup-tree",
                fmt::format("resource operations run in control groups below {}", *tree));
        return *tree;
    } else {
        log.log(Level::kInfo, "no-cgroup",
                fmt::format("cannot create a cgroup ({}); ha-suite will track resource scripts by "
                            "process group instead",
                            tree.error().text));
        return {};
    }
}

bool is_ipfail_wanted(const config::Settings& settings) {
    for (const config::RespawnLine& line : settings.respawn)
        if (line.is_ipfail) return true;
    return false;
}

}  // namespace

config::Assessment assess_here(const Options& options, const config::GivenTexts& texts,
                               const config::Loaded* running) {
    // A start has an exit code of its own for missing capabilities.
    const auto probe = [&](const config::Loaded& loaded, config::Diagnostics& to) {
        if (std::string missing = missing_capabilities(loaded.settings);
            running != nullptr && !missing.empty())
            to.error({"ha.cf", 0, 0}, std::move(missing));
        if (running == nullptr || !loaded.settings.watchdog_evidence ||
            loaded.settings.watchdog != running->settings.watchdog ||
            loaded.settings.deadtime != running->settings.deadtime)
            return;
        if (std::string why = why_no_evidence(options.run_dir); !why.empty())
            to.error(loaded.places.directives.at("watchdog_evidence"), std::move(why));
    };
    return config::assess(
        {.purpose = running == nullptr ? config::Purpose::kStart : config::Purpose::kChange,
         .config_dir = options.config_dir,
         .node = running != nullptr && texts.files != nullptr ? running->own_node : options.node,
         .run_dir = options.run_dir,
         .texts = texts,
         .running = running,
         .probe = probe});
}

void configure_log(const config::Settings& settings, log::Logger& log) {
    log.set_least(settings.debug > 0 ? Level::kDebug : Level::kInfo);
    log.set_facility(log::syslog_facility(settings.logfacility));
    log.set_classic_files(settings.classic_log_lines);
}

// Before anything reads the configuration: what this node had begun to take, it has.
static config::FileSet finish_files(const Options& options, log::Logger& log) {
    const auto cannot = [&log](const std::string& why) {
        fail(log, "files-not-kept",
             fmt::format("cannot use the files that 'hactl apply' saved on this node ({}). "
                         "ha-suite is reading the installed configuration instead",
                         why));
    };
    Result<config::FileSet> set = read_stored_files(host_disk(), options.state_dir);
    if (!set) {
        cannot(set.error().text);
        return {};
    }
    take_converted_texts(host_disk(), options.config_dir, *set);
    if (is_in_place(*set)) return std::move(*set);
    if (const auto done = store_files(host_disk(), options.state_dir, options.config_dir, *set);
        !done)
        cannot(done.error().text);
    else
        mark_in_place(*set);
    return std::move(*set);
}

Result<config::ClusterChange> settle_change(const Options& options, log::Logger& log) {
    Result<config::ClusterChange> change = read_change(host_disk(), options.state_dir);
    if (!change || change->phase == ChangePhase::kUnknown) return change;
    const std::string self = config::own_node_name(options.config_dir, options.node);
    const Result<std::string> done =
        follow_change_on_disk(host_disk(), options.state_dir, options.config_dir, *change, self);
    // A node that ran with the files of another phase could arrive where it is not (N3).
    if (!done)
        throw std::runtime_error(
            fmt::format("cannot install the files of a cluster-wide configuration change ({})",
                        done.error().text));
    if (!done->empty())
        fail(log, "files-not-kept",
             fmt::format("cannot install the files of a cluster-wide configuration change ({}), so "
                         "this node runs with the old configuration",
                         *done));
    return change;
}

void log_diagnostics(const std::vector<config::Diagnostic>& diagnostics, log::Logger& log) {
    for (const config::Diagnostic& d : diagnostics) {
        const Level level = d.severity == config::Severity::kError     ? Level::kError
                            : d.severity == config::Severity::kWarning ? Level::kWarn
                                                                       : Level::kInfo;
        log.log(level, "configuration", fmt::format("{}: {}", to_string(d.at), d.text));
    }
}

std::optional<Prepared> prepare(const Options& options, log::Logger& log, int& exit_code) {
    exit_code = kExitPermission;
    if (::geteuid() != 0) {
        fail(log, "not-root", "hb-master has to be started by root");
        return std::nullopt;
    }
    exit_code = kExitNotConfigured;
    Result<config::ClusterChange> change = settle_change(options, log);
    config::FileSet files_of_all = finish_files(options, log);
    // N2: the other nodes may run with other files, and this node would take their groups over.
    if (!change) {
        fail(log, "change-unreadable",
             fmt::format("a state file cannot be read ({}). ha-suite will not start, because a "
                         "cluster-wide configuration change may be unfinished. Copy the files in "
                         "{} from a working node to this node, and then remove the unreadable file",
                         change.error().text, options.config_dir));
        return std::nullopt;
    }
    config::Loaded loaded =
        assess_here(options, {&config::texts_of_phase(*change)}, nullptr).loaded;
    const bool ipfail = is_ipfail_wanted(loaded.settings);
    const bool fence = loaded.self && loaded.settings.fencing.is_used_by(*loaded.self);
    const Result<skeleton::Accounts> accounts = skeleton::find_accounts();
    if (!accounts) fail(log, "no-user", accounts.error().text);
    const std::string missing = missing_capabilities(loaded.settings);
    if (!missing.empty()) fail(log, "no-capability", missing);
    const bool has_programs =
        find_programs(options, ipfail, fence, !loaded.settings.health.empty(), log);
    const bool is_good = loaded.ok() && loaded.self && accounts;
    // A start that fails leaves nothing behind, not even a log file.
    std::optional<LogFiles> files;
    if (is_good && has_programs && !missing.empty()) {
        exit_code = kExitPermission;
        return std::nullopt;
    }
    if (is_good && has_programs) files = open_log(loaded, accounts->haclient, log);
    log_diagnostics(loaded.diagnostics, log);
    if (!files) {
        fail(log, "not-started", "Configuration error, heartbeat not started.");
        return std::nullopt;
    }
    log.log(Level::kInfo, "starting",
            fmt::format("Configuration validated. Starting heartbeat {}", kVersion));
    warn_of_missing_reader(*accounts, log);

    std::vector<RespawnClient> clients = clients_of(options, loaded, *accounts, log);

    exit_code = kExitFailed;
    if (!make_directory(options.run_dir, 0755, log) ||
        !make_directory(options.state_dir, 0700, log))
        return std::nullopt;
    Result<RunLock> lock = RunLock::take(options.run_dir);
    if (!lock) {
        fail(log, "already-running", lock.error().text);
        return std::nullopt;
    }
    wait_for_last_run(*lock, log);
    close_older_files(options.run_dir);
    if (const auto closed = publish_groups(options); !closed)
        log.log(Level::kWarn, "state-not-kept", closed.error().text);
    else
        for (const std::string& text : *closed)
            log.log(Level::kNotice, "file-closed", text);
    runtime::UniqueFd memory = make_client_memory(options.state_dir + "/web", *accounts, log);
    std::string cgroups = cgroup_tree(options.run_dir, log);
    end_left_over_calls(options.run_dir, cgroups, log);
    GenerationStore store(options.state_dir);
    // On disk before anything is started: a frame of this generation may leave soon after.
    if (const Result<void> begun = store.begin(runtime::wall_time().seconds); !begun) {
        fail(log, "generation-not-kept",
             fmt::format("ha-suite will not start, because it cannot save this node's generation "
                         "number to disk ({}). This number protects against replayed heartbeats",
                         begun.error().text));
        return std::nullopt;
    }
    if (!store.note().empty()) log.log(Level::kWarn, "generation-new", store.note());
    log.log(Level::kInfo, "generation",
            fmt::format("Heartbeat generation: {}", store.generations().own));
    ipc::Lookers lookers = lookers_of(loaded.settings.apiauth, *accounts);
    exit_code = 0;
    return Prepared{.options = options,
                    .loaded = std::move(loaded),
                    .accounts = *accounts,
                    .lookers = std::move(lookers),
                    .clients = std::move(clients),
                    .log_files = std::move(*files),
                    .client_memory = std::move(memory),
                    .cgroup_tree = std::move(cgroups),
                    .lock = std::move(*lock),
                    .store = std::move(store),
                    .files = std::move(files_of_all),
                    .change = std::move(*change)};
}

}  // namespace hb::master
