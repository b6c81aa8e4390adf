#include "daemons/agents/hb-postgresql/restore.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/file.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <ranges>

#include "common/base/text.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/credentials.hpp"
#include "daemons/agents/hb-postgresql/kept_data.hpp"
#include "daemons/agents/hb-postgresql/node_files.hpp"
#include "daemons/agents/hb-postgresql/primary.hpp"

namespace hb::postgresql {
namespace {

// This comment in a history file is followed by the time of a restore in microseconds, and by the
// timeline that the restore has ended. The latest timeline does not lead through that one.
constexpr std::string_view kEndedMark = "# ha-suite ended ";
constexpr auto kRestoreIsForgotten = 10min;

Instance restored_beside(const Instance& instance) {
    Instance restored = instance;
    restored.data = spare_directory(instance) / "restored";
    // If the node has lost its settings with its data, those of the backup have to do.
    if (!is_present(instance.config / "postgresql.conf")) restored.config = restored.data;
    return restored;
}

std::uint32_t newest_timeline(const Instance& instance) {
    return instance.data_state() == Data::kGood ? instance.history().back().number : 0;
}

// The time before a mistake is usually in a segment that the primary is still writing.
void await_archive(const Instance& instance) {
    const Server server(instance);
    if (!server.is_own_primary()) return;
    try {
        auto session = server.connect(10s);
        if (session.value("SHOW archive_mode") == "off") return;
        // A recovery stops at the first commit after its target, and fails if there is none.
        session.ask(
            "SET synchronous_commit = local; SELECT pg_logical_emit_message(true, "
            "'ha-suite', '')");
        const auto last = session.value("SELECT pg_walfile_name(pg_switch_wal())");
        if (!wait_until(60s, [&] {
                return !is_present(instance.data / "pg_wal/archive_status" / (last + ".ready"));
            }))
            fmt::print("warning: the newest WAL has not reached the archive\n");
    } catch (const Failure& trouble) {
        fmt::print("warning: the newest WAL may not be in the archive: {}\n", trouble.what());
    }
}

Words restore_environment(const Instance& restored) {
    auto variables = Server(restored).environment();
    variables.push_back("PGBACKREST_PG1_PATH=" + restored.data.string());
    if (const passwd* const user = ::getpwuid(::geteuid()))
        variables.push_back(fmt::format("HOME={}", user->pw_dir));
    return variables;
}

void require_usable_backup(const Instance& instance, const Instance& restored) {
    if (!restored.control() || !is_present(restored.data / "base"))
        fail("the command has not put a data directory into {}", restored.data.string());
    const auto text = read_text(restored.data / "PG_VERSION").value_or("");
    if (const auto version = split(text, '\n')[0];
        instance.version != 0 && version != std::to_string(instance.version))
        fail("the backup is of PostgreSQL {}, but this database is of version {}", version,
             instance.version);
    if (std::filesystem::is_symlink(restored.data / "pg_wal") ||
        !names_in(restored.data / "pg_tblspc").empty())
        fail(
            "the backup has a tablespace or a link for pg_wal, through which the recovery could "
            "write into the running database");
}

std::map<std::int64_t, std::uint32_t> timelines_ended_by_restores(const Instance& restored) {
    std::map<std::int64_t, std::uint32_t> ended;
    for (const auto& name : names_in(restored.data / "pg_wal")) {
        if (!name.ends_with(".history")) continue;
        const auto text = read_text(restored.data / "pg_wal" / name).value_or("");
        for (auto line : split(text, '\n')) {
            if (!line.starts_with(kEndedMark)) continue;
            line.remove_prefix(kEndedMark.size());
            const auto time = whole_number<std::int64_t>(take_until(line, ' '));
            if (const auto timeline = whole_number<std::uint32_t>(line); time && timeline)
                ended[*time] = *timeline;
        }
    }
    return ended;
}

// No server may be running that could read the time.
std::int64_t microseconds_of(const std::string& time, const std::string& zone) {
    std::optional<std::int64_t> value;
    run_tool({"/bin/date", "--date=" + time, "+%s%6N"},
             zone.empty() ? Words{} : Words{"TZ=" + zone},
             [&](std::string_view line) { value = whole_number<std::int64_t>(line); });
    if (!value) fail("write the time {} like 2026-05-01 14:30:00+02", time);
    return *value;
}

// An admin who has restored too far back tries a later time, or takes the data that was kept.
// `own_timeline` is that of such data. Returns 0 if no earlier restore is in the way.
std::uint32_t ended_timeline_to_follow(const Instance& restored, const std::string& given_time,
                                       std::uint32_t own_timeline) {
    const auto ended = timelines_ended_by_restores(restored);
    const auto settings = admin_settings(restored);
    if (ended.empty() || value_of(settings, "recovery_target_timeline", "latest") != "latest")
        return 0;
    const auto time = given_time.empty() ? value_of(settings, "recovery_target_time") : given_time;
    if (time.empty())
        return std::ranges::contains(ended | std::views::values, own_timeline) ? own_timeline : 0;
    const auto next = ended.upper_bound(microseconds_of(time, value_of(settings, "timezone")));
    return next == ended.end() ? 0 : next->second;
}

// The server would keep them as settings that differ from those of its replica.
void remove_recovery_targets(const Instance& restored) {
    const auto file = restored.data / "postgresql.auto.conf";
    const auto text = read_text(file).value_or("");
    std::string kept;
    for (std::string_view rest = text; !rest.empty();)
        if (const auto line = take_until(rest, '\n'); !line.starts_with("recovery_target"))
            kept.append(line) += '\n';
    write_text(file, kept);
}

// The options keep this server from clients, peers, subscriptions and the archive. Its WAL stays
// marked as unarchived, and is archived once the data is in use.
void run_recovery(const Instance& restored, const std::string& time, std::uint32_t timeline) {
    const auto fetch = restore_command_of(restored);
    if (fetch.empty() && !time.empty())
        fail("a recovery up to a time needs the archive. Set restore_command in postgresql.conf");
    const bool archives = value_of(admin_settings(restored), "archive_mode", "off") == "always" ||
                          is_on(value_of(admin_settings(restored), "archive_mode"));
    Settings options{{"config_file", restored.config / "postgresql.conf"},
                     {"data_directory", restored.data},
                     {"external_pid_file", restored.own / "restore.pid"},
                     {"unix_socket_directories", restored.own},
                     {"port", "1"},
                     {"listen_addresses", ""},
                     {"ssl", "off"},
                     {"hot_standby", "off"},
                     {"shared_buffers", "128MB"},
                     {"huge_pages", "off"},
                     {"max_worker_processes", "0"},
                     {"autovacuum", "off"},
                     {"archive_mode", archives ? "on" : "off"},
                     {"archive_command", ""},
                     {"archive_library", ""},
                     {"recovery_end_command", ""},
                     {"restore_command", fetch.empty() ? "false" : fetch},
                     {"recovery_target_action", "promote"},
                     {"logging_collector", "off"},
                     {"log_destination", "stderr"},
                     {"log_min_messages", "warning"},
                     {"lc_messages", "C"}};
    if (fetch.empty()) options["recovery_target_timeline"] = "current";
    if (timeline != 0) {
        options["recovery_target_timeline"] = std::to_string(timeline);
        fmt::print("Following timeline {}, which an earlier restore has ended.\n", timeline);
    }
    if (!time.empty()) options["recovery_target_time"] = time;
    Words command{restored.program("postgres"), "-D", restored.data};
    for (const auto& [name, value] : options)
        command.push_back(fmt::format("--{}={}", name, value));
    std::string reached = "The backup has been recovered.";
    fmt::print("Recovering the backup.\n");
    run_tool(command, restore_environment(restored), [&](std::string_view line) {
        constexpr std::string_view kLast = "last completed transaction was at log time ";
        if (const auto at = line.find(kLast); at != line.npos)
            reached = fmt::format("The backup has been recovered. Its last commit is of {}.",
                                  line.substr(at + kLast.size()));
        if (line.contains("database system is ready to accept connections"))
            Server(restored).signal(SIGINT);
    });
    if (restored.control().value().state != ClusterState::kShutDown)
        fail("the recovery has not ended");
    fmt::print("{}\n", reached);
}

void recover_beside(const Instance& instance, Instance restored, const std::string& command,
                    const std::string& time) {
    run_tool(
        {"/bin/sh", "-c", command}, restore_environment(restored),
        [](std::string_view line) { fmt::print("{}\n", line); }, restored.data);
    require_usable_backup(instance, restored);
    if (restored.version == 0)
        restored.version =
            whole_number<int>(split(read_text(restored.data / "PG_VERSION").value(), '\n')[0])
                .value_or(0);
    std::filesystem::permissions(restored.data, std::filesystem::perms::owner_all);
    for (const auto* name : {"standby.signal", "postmaster.pid", "ha-suite.stamp", "ha-suite.end"})
        remove_file(restored.data / name);
    const auto wal = restored.data / "pg_wal";
    make_directory(wal);
    const auto own_timeline =
        is_present(restored.data / "backup_label") ? 0 : restored.history().back().number;
    // The new timeline needs a number that the archive and the replicas have not seen.
    if (instance.data_state() == Data::kGood &&
        instance.control().value().lineage == restored.control().value().lineage)
        for (const auto& name : names_in(instance.data / "pg_wal"))
            if (name.ends_with(".history")) copy_into(wal, instance.data / "pg_wal" / name);
    write_text(restored.data / "recovery.signal", "");
    run_recovery(restored, time, ended_timeline_to_follow(restored, time, own_timeline));
    remove_recovery_targets(restored);
    const auto history = history_file_name(restored.history().back().number);
    for (const Path flag : names_in(wal / "archive_status"))
        if (flag.extension() == ".ready" && !flag.string().starts_with(history.substr(0, 8)))
            std::filesystem::rename(wal / "archive_status" / flag,
                                    wal / "archive_status" / Path(flag).replace_extension(".done"));
    write_text(restored.data / "standby.signal", "");
    const auto token = std::string(kRestoreToken) + digest_text(process_identity(::getpid()));
    write_text(wal / history, read_text(wal / history).value_or("") +
                                  promotion_mark(instance.options.node, token));
}

// The admin has chosen another disk for the WAL.
void move_wal_home(const Instance& instance, const Instance& restored) {
    const auto wal = restored.data / "pg_wal";
    const auto home = new_wal_directory(instance);
    if (!home || std::filesystem::is_symlink(wal)) return;
    make_directory(*home);
    make_directory(*home / "archive_status");
    for (const auto* directory : {"", "archive_status"})
        for (const auto& entry : std::filesystem::directory_iterator(wal / directory))
            if (entry.is_regular_file()) copy_into(*home / directory, entry.path());
    std::filesystem::remove_all(wal);
    std::filesystem::create_directory_symlink(*home, wal);
}

}  // namespace

std::string forgotten_restore(const Instance& instance) {
    const auto place = spare_directory(instance) / "restored";
    if (!is_present(place) || age_of(place) < kRestoreIsForgotten) return "";
    const runtime::UniqueFd lock(
        ::open((instance.own / "restoring").c_str(), O_RDONLY | O_CLOEXEC));
    if (lock && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) return "";
    return fmt::format("a restore was not completed. Run it again, or delete {}", place.string());
}

void drop_restored(const Instance& instance) {
    const auto restored = restored_beside(instance);
    if (is_present(restored.data)) Server(restored).stop(Stop::kNow);
    std::filesystem::remove_all(restored.data);
    ::rmdir((instance.data / kInnerSpare).c_str());
}

void recover_backup(const Instance& instance, const std::string& command, const std::string& time) {
    const Lock only_one(instance.own / "restoring");
    const auto& live = instance.data.native();
    for (auto at = command.find(live); at != command.npos; at = command.find(live, at + 1))
        if (const char next = command.c_str()[at + live.size()];
            next == '\0' || std::string_view("/ '\";").contains(next))
            fail(
                "the command names {}, where the database is running. It has to fill its current "
                "directory, which is also in $PGDATA",
                live);
    make_directory(instance.data);
    drop_restored(instance);
    const auto restored = restored_beside(instance);
    // A full disk would stop the running database.
    if (const auto needed = bytes_below(instance.data / "base"), room = free_bytes(instance.data);
        room < needed + (needed / 10))
        fail("the backup needs about {} MB beside the present data, but only {} MB are free",
             (needed + (needed / 10)) >> 20U, room >> 20U);
    await_archive(instance);
    make_directory(restored.data);
    try {
        recover_beside(instance, restored, command, time);
    } catch (const std::exception&) {
        drop_restored(instance);
        throw;
    }
}

void use_restored(const Instance& instance) {
    const Lock only_one(instance.own / "restoring");
    const auto restored = restored_beside(instance);
    if (!restored.control() || !restored.history().back().token.starts_with(kRestoreToken))
        fail("{} has no recovered backup", restored.data.string());
    const auto lineage = restored.control().value().lineage;
    const bool is_good = instance.data_state() == Data::kGood;
    const auto ended =
        is_good && instance.control().value().lineage == lineage ? newest_timeline(instance) : 0;
    if (restored.history().back().number <= ended)
        fail("the database has been promoted during the restore. Run the command again");
    move_wal_home(instance, restored);
    stop_instance(instance, Stop::kClean);
    if (ended != 0) {
        const auto file =
            restored.data / "pg_wal" / history_file_name(restored.history().back().number);
        const auto now = runtime::wall_time();
        write_text(file, fmt::format("{}{}{}{:06} {}\n", read_text(file).value_or(""), kEndedMark,
                                     now.seconds, now.nanoseconds / 1000, ended));
    }
    clear_killed_swap(instance);
    rescue_unarchived(instance);
    if (!instance.data_entries().empty()) save_node_files(instance, true);
    swap_in(instance, restored.data, lineage, Keeping::kUntilDeleted);
    restore_node_files(instance);
    for (const auto& marker :
         {instance.outside_marker(), instance.promotion_marker(), instance.rejoin_marker()})
        remove_file(marker);
    forget_node_files(instance);
}

}  // namespace hb::postgresql
