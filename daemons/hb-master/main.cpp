// hb-master: starts the suite's daemons, gives them their channels, respawns what dies, ends it all
// in order. Root. It has no socket to a network; the files of `hactl apply` reach it sealed.
#include <fmt/format.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <iterator>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/config/checks/check_traps.hpp"
#include "common/config/secrets.hpp"
#include "common/config/shared_disks.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/privileges.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-master/files_watch.hpp"
#include "daemons/hb-master/host_disk.hpp"
#include "daemons/hb-master/local_data_watch.hpp"
#include "daemons/hb-master/master_daemon.hpp"
#include "daemons/hb-master/mount_guard.hpp"
#include "daemons/hb-master/public_files.hpp"
#include "daemons/hb-master/start.hpp"
#include "daemons/lib/shared/scsi_disk.hpp"
#include "daemons/programs.hpp"

namespace hb::master {
namespace {

std::string absolute_directory(const std::string& given) {
    const std::string path = std::filesystem::absolute(given).lexically_normal();
    return path.size() > 1 && path.ends_with('/') ? path.substr(0, path.size() - 1) : path;
}

// What to put on disk, and end.
struct Kept {
    std::string name;  // of a row of the table of state
    bool files = false;
    bool trial_of_files = false;
    bool verdict_on_files = false;
    bool mounts = false;
    bool after_upgrade = false;
    bool before_removal = false;
    bool data = false;
    std::string cgroup_tree;
};

// An exit code when the process is to end.
std::optional<int> parse(int argc, char** argv, Options& options, Kept& keep) {
    options = {.config_dir = kConfigDir,
               .state_dir = kStateDir,
               .run_dir = kRunDir,
               .libexec_dir = kLibexecDir,
               .node = {}};
    std::string target = "stderr";
    bool no_realtime = false;
    const runtime::CommandLine line = {
        .program = "hb-master",
        .about =
            "hb-master is the main daemon of ha-suite. It runs in the foreground; start it from "
            "systemd or by hand.",
        .options = {
            {"config-dir", "the directory that contains ha.cf, haresources and authkeys",
             &options.config_dir},
            {"state-dir", "the directory for state that is kept across restarts",
             &options.state_dir},
            {"run-dir", "the directory for locks and the control socket", &options.run_dir},
            {"libexec-dir", "the directory that contains the daemon programs",
             &options.libexec_dir},
            {"log", "stderr or journal", &target, false, {"stderr", "journal"}},
            {"node", "name of this node (default: from the nodeinfo file, or uname -n)",
             &options.node},
            {"no-realtime", "do not use real-time priority, and do not lock memory", &no_realtime},
            // Only for hb-master itself.
            {"keep", "", &keep.name},
            {"keep-files", "", &keep.files},
            {"try-files", "", &keep.trial_of_files},
            {"judge-files", "", &keep.verdict_on_files},
            {"guard-mounts", "", &keep.mounts},
            {"find-data", "", &keep.data},
            {"cgroup-tree", "", &keep.cgroup_tree},
            // For the package's scripts.
            {"after-upgrade", "", &keep.after_upgrade},
            {"before-removal", "", &keep.before_removal},
        }};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return end;
    options.log = target == "journal" ? log::Target::kJournal : log::Target::kStderr;
    options.realtime = !no_realtime;
    // Daemons and agents run elsewhere ("/"): for them a relative path would be another one.
    for (std::string* dir :
         {&options.config_dir, &options.state_dir, &options.run_dir, &options.libexec_dir})
        *dir = absolute_directory(*dir);
    return std::nullopt;
}

// N4: new files with which the suite cannot start are taken back. Returns whether they were.
bool take_change_back(const Options& options, log::Logger& log) {
    Result<config::ClusterChange> change = read_change(host_disk(), options.state_dir);
    if (!change || change->phase != ChangePhase::kSwitched) return false;
    change->phase = ChangePhase::kReverted;
    log.log(Level::kNotice, "errand",
            "ha-suite cannot run with the new configuration; rolling back to the old one");
    return host_disk()
        .replace(config::change_path(options.state_dir), to_text(*change))
        .has_value();
}

struct End {
    int exit_code = 0;
    bool starts_again = false;
    bool is_rollback = false;
};

End run(const Options& options) {
    log::Logger log({.daemon = "hb-master", .host = options.node, .target = options.log});
    // It holds the keys: no core of it, and no page of it on a disk.
    ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    if (options.realtime)
        if (const std::string refused = runtime::lock_memory(); !refused.empty())
            log.log(Level::kWarn, "realtime-refused",
                    fmt::format("{}; continuing anyway", refused));
    End end;
    if (std::optional<Prepared> prepared = prepare(options, log, end.exit_code)) {
        MasterDaemon daemon(std::move(*prepared), log);
        end = {daemon.run(), daemon.is_restarting()};
    } else {
        log.wait_for_journal();
        // Another hb-master may be running.
        if (end.exit_code == kExitFailed || ::geteuid() != 0) return end;
    }
    if (end.exit_code != 0 && !end.starts_again && take_change_back(options, log))
        end = {kExitFailed, true, true};
    // The unit reads ha.cf before it starts the next hb-master.
    std::ignore = settle_change(options, log);
    return end;
}

// A unit may name a status that it takes for a success and answers with a restart. Other units
// restart the suite only after a failure.
int planned_restart_status() {
    const char* const wanted = std::getenv("HA_RESTART_STATUS");
    return whole_number<std::uint8_t>(wanted == nullptr ? "" : wanted).value_or(kExitFailed);
}

// Without systemd no other process would start the suite again.
int run_and_restart(const Options& options, char** argv) {
    const bool has_systemd = std::getenv("NOTIFY_SOCKET") != nullptr;
    const End end = run(options);
    if (end.starts_again && !has_systemd)
        ::execv(find_program(options.libexec_dir, "hb-master").c_str(), argv);
    return end.starts_again && !end.is_rollback ? planned_restart_status() : end.exit_code;
}

int ended(const Result<void>& done) {
    if (done) return 0;
    fmt::print("{}\n", done.error().text);
    return kExitFailed;
}

// For StateStore. The text comes on standard input; an error goes to its reader.
int keep_state(const Options& options, const std::string& name) {
    const std::string text{std::istreambuf_iterator<char>(std::cin), {}};
    const auto* const row = std::ranges::find(kStateTable, name, &StateRow::name);
    if (row == kStateTable.end()) return kExitUsage;
    const Result<void> done = host_disk().replace(state_path(options.state_dir, row->file), text);
    // N4: a node that could not record the rollback on a disk that has filled could not start.
    if (done && row->file == StateFile::kChange)
        for (const StateFile file : {StateFile::kChange, StateFile::kFiles})
            runtime::reserve_room(state_path(options.state_dir, file));
    return ended(done);
}

// G19. One host cannot know whether the other still relies on a reservation.
int name_reservations(const Options& options) {
    for (const config::Group& group :
         config::load_directory(options.config_dir, options.node).settings.groups)
        if (const auto disks = config::shared_disks(group); !disks.empty())
            if (const auto text = reserve::tell_of_reservation(disks.front().path); !text.empty())
                fmt::print("{}\n", text);
    return 0;
}

int finish_upgrade(const Options& options) {
    for (const std::string& text : config::groups_that_would_wait(
             config::load_directory(options.config_dir, options.node).settings))
        fmt::print("{}\n", text);
    const auto closed = publish_groups(options);
    if (!closed) return ended(std::unexpected(closed.error()));
    for (const std::string& text : *closed)
        fmt::print("{}\n", text);
    return 0;
}

// See host_files.hpp.
int keep_files(const Options& options, bool is_trial) {
    std::string text{std::istreambuf_iterator<char>(std::cin), {}};
    auto set = config::parse_file_set(text);
    config::wipe(text);
    if (!set) return ended(std::unexpected(set.error()));
    if (is_trial)
        return ended(try_storing_files(host_disk(), options.state_dir, options.config_dir, *set));
    return ended(store_files(host_disk(), options.state_dir, options.config_dir, std::move(*set)));
}

}  // namespace
}  // namespace hb::master

int hb::master_main(int argc, char** argv) {
    ::signal(SIGPIPE, SIG_IGN);
    try {
        master::Options options;
        master::Kept keep;
        if (const auto end = master::parse(argc, argv, options, keep)) return *end;
        if (!keep.name.empty()) return master::keep_state(options, keep.name);
        if (keep.files || keep.trial_of_files)
            return master::keep_files(options, keep.trial_of_files);
        if (keep.verdict_on_files) return master::judge_files(options);
        if (keep.data) return master::find_data(options, keep.cgroup_tree);
        if (keep.mounts) return master::guard_mounts(options);
        if (keep.after_upgrade) return master::finish_upgrade(options);
        if (keep.before_removal) return master::name_reservations(options);
        return master::run_and_restart(options, argv);
    } catch (const std::exception& problem) {
        fmt::print(stderr, "hb-master: {}\n", problem.what());
        return master::kExitFailed;
    }
}
