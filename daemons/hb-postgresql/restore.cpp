#include "daemons/hb-postgresql/restore.hpp"

#include <pwd.h>

#include <csignal>

#include "common/base/text.hpp"
#include "daemons/hb-postgresql/archive.hpp"
#include "daemons/hb-postgresql/configuration.hpp"
#include "daemons/hb-postgresql/credentials.hpp"
#include "daemons/hb-postgresql/kept_data.hpp"
#include "daemons/hb-postgresql/node_files.hpp"
#include "daemons/hb-postgresql/primary.hpp"

namespace hb::postgresql {
namespace {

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
    for (const auto* name : {"PGDATA", "PGBACKREST_PG1_PATH"})
        variables.push_back(fmt::format("{}={}", name, restored.data.string()));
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

// The options keep this server from clients, peers, subscriptions and the archive. Its WAL stays
// marked as unarchived, and is archived once the data is in use.
void run_recovery(const Instance& restored, const std::string& time) {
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
    // The new timeline needs a number that the archive and the replicas have not seen.
    if (instance.data_state() == Data::kGood &&
        instance.control().value().lineage == restored.control().value().lineage)
        for (const auto& name : names_in(instance.data / "pg_wal"))
            if (name.ends_with(".history")) copy_into(wal, instance.data / "pg_wal" / name);
    write_text(restored.data / "recovery.signal", "");
    run_recovery(restored, time);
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
    if (is_good && instance.control().value().lineage == lineage &&
        restored.history().back().number <= newest_timeline(instance))
        fail("the database has been promoted during the restore. Run the command again");
    move_wal_home(instance, restored);
    stop_instance(instance, Stop::kClean);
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
