#include "daemons/agents/hb-postgresql/rejoin.hpp"

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/installation.hpp"
#include "daemons/agents/hb-postgresql/kept_data.hpp"
#include "daemons/agents/hb-postgresql/node_files.hpp"
#include "daemons/agents/hb-postgresql/own_writes.hpp"
#include "daemons/agents/hb-postgresql/primary.hpp"
#include "daemons/agents/hb-postgresql/progress.hpp"
#include "daemons/agents/hb-postgresql/replica.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"
#include "daemons/agents/hb-postgresql/shortfall.hpp"
#include "daemons/agents/hb-postgresql/stamp.hpp"
#include "daemons/agents/hb-postgresql/upstream.hpp"
#include "daemons/agents/hb-postgresql/wal_files.hpp"

namespace hb::postgresql {
namespace {

void report_progress(const Instance& instance, int percent) {
    try {
        write_text(instance.progress_file(),
                   settings_text({{"process", process_identity(::getpid())},
                                  {"percent", std::to_string(percent)}}),
                   Lasting::kUntilReboot);
    } catch (const Failure& trouble) {
        // A full disk is better described by the step that needs the room.
        fmt::print("{}\n", trouble.what());
    }
}

// Both tools print lines such as "1234/5678 kB (21%)".
void run_with_progress(const Instance& instance, const char* phase, const Words& command) {
    run_tool(command, {"LC_ALL=C"}, [&](std::string_view line) {
        const auto at = line.find(" kB (");
        if (at == line.npos) return;
        auto amounts = line.substr(0, at);
        amounts.remove_prefix(std::min(amounts.find_first_not_of(' '), amounts.size()));
        const auto done = whole_number<std::uint64_t>(take_until(amounts, '/'));
        if (const auto total = whole_number<std::uint64_t>(amounts); done && total)
            report_advance(instance, phase, *done << 10U, *total << 10U);
        line.remove_prefix(at + 5);
        if (const auto percent = whole_number<int>(take_until(line, '%')))
            report_progress(instance, std::min(*percent, 99));
    });
}

// An archive may have WAL of another branch under the same names. The WAL that the copy has taken
// from there is the right one only if the primary's own records follow it.
void replay_beyond_archive(const Server& server, Connection& sql) {
    auto session = server.connect(kUnlimited);
    const auto replay_until = [&](const std::string& condition) {
        std::string replayed;
        std::optional<Deadline> standstill;
        wait_until(kUnlimited, [&] {
            const auto now = session.row("SELECT pg_last_wal_replay_lsn(), " + condition, 2);
            if (std::exchange(replayed, now[0]) != now[0]) standstill.emplace(20s);
            if (standstill && standstill->has_passed())
                fail("neither the archive nor the primary has the WAL at position {}", replayed);
            return now[1] == "t";
        });
    };
    replay_until(kIsReceiving);
    sql.ask("CHECKPOINT");
    replay_until(fmt::format("pg_last_wal_replay_lsn() > '{}'",
                             sql.value("SELECT checkpoint_lsn FROM pg_control_checkpoint()")));
}

// Returns empty if the admin has set no restore_command. Only the primary's histories are sure to
// have their marks.
std::string command_for_archived_wal(const Instance& instance) {
    const auto command = restore_command_of(instance);
    return command.empty() ? "" : "case %f in *.history) exit 1;; esac; " + command;
}

// A rewound copy is consistent only when it has replayed the WAL up to the end of the rewind. It
// fetches that under a name which is no NAME, and must then pass the test of `follow`.
void prove_and_finish(const Instance& instance, const Upstream& primary, Connection& sql,
                      const std::string& restore_command = "") {
    const Server server(instance);
    clear_copy_number(instance);
    remove_file(instance.data / "recovery.signal");  // of the primary
    server.restart(Purpose::kTrial, {.upstream = primary.for_streaming("ha-suite rejoin"),
                                     .restore_command = restore_command});
    if (!server.await_open())
        fail("PostgreSQL failed to start on the new copy of the database: {}", server.complaint());
    if (!restore_command.empty()) replay_beyond_archive(server, sql);
    const auto end = end_of_local_wal(instance);
    if (!end)
        fail("the new copy of the database cannot start without a connection to the primary {}",
             primary.host());
    try {
        Upstream(instance, primary.host(), kRejoinConnectLimit)
            .require_can_serve(instance.history(), *end);
    } catch (const Failure& refusal) {
        fail("the new copy cannot replicate from the primary. Reason: {}",
             refusal.what());  // with exit code 1
    }
    server.stop(Stop::kClean);
    remove_file(instance.outside_marker());
    forget_shortfall(instance);
    remove_file(instance.rejoin_marker());
    forget_node_files(instance);
}

void catch_up_from_archive(const Instance& instance, const Upstream& primary, Connection& sql) {
    Server(instance).stop(Stop::kClean);
    mark_broken(instance);
    write_text(instance.data / "pg_wal" / history_file_name(primary.history().back().number),
               primary.history_text());
    prove_and_finish(instance, primary, sql, command_for_archived_wal(instance));
}

void rewind_copy(const Instance& instance, const Upstream& primary, Connection& sql, Lsn fork) {
    const Server server(instance);
    server.stop(Stop::kClean);
    rescue_unarchived(instance, fork);
    save_node_files(instance, true);
    mark_broken(instance);
    // pg_rewind would do this itself, but fails on standby.signal and on Debian's layout.
    server.recover_alone();
    unlink_node_files(instance);
    run_with_progress(
        instance, "rewind",
        {instance.program("pg_rewind"), "--target-pgdata", instance.data, "--source-server",
         primary.for_tools(), "--no-ensure-shutdown", "--progress"});
    // This directory was empty, so whatever it has now is the data that the primary keeps.
    std::filesystem::remove_all(instance.data / kInnerSpare);
    if (!is_present(instance.data / "backup_label"))
        fail("pg_rewind found no point at which the timelines diverge");
    // The copy needs a record behind the end of the rewind, which an idle primary does not write.
    sql.ask("CHECKPOINT");
    restore_node_files(instance);
    try {
        prove_and_finish(instance, primary, sql);
    } catch (const Failure& trouble) {
        if (command_for_archived_wal(instance).empty()) throw;
        fmt::print("{}\n", trouble.what());
        catch_up_from_archive(instance, primary, sql);
    }
}

bool is_filled_from_archive(const Instance& instance, const Upstream& primary, Connection& sql) {
    if (command_for_archived_wal(instance).empty()) return false;
    try {
        catch_up_from_archive(instance, primary, sql);
        fmt::print("the copy has caught up from the archive\n");
        return true;
    } catch (const Failure& trouble) {
        fmt::print("catching up from the archive failed: {}\n", trouble.what());
        Server(instance).stop(Stop::kNow);
        return false;
    }
}

// Returns true if the copy can follow now, with or without a rewind.
bool repair_in_place(const Instance& instance, Upstream& primary, Connection& sql, Lsn fork) {
    std::optional<Lsn> end;
    History history;
    try {
        history = instance.history();
        // This action has no time limit, so it has to see from the log if the server cannot open.
        const Server server(instance);
        if (const auto running = server.find(); !running || running->phase != Phase::kOpen)
            server.restart(Purpose::kTrial);
        end = end_of_local_wal(instance);
        if (end) history = history_up_to(instance, *end);
    } catch (const Failure& trouble) {
        fmt::print(
            "skipping pg_rewind, because the old database could not be examined. Reason: {}\n",
            trouble.what());
        return false;
    }
    try {
        if (end) primary.require_can_serve(history, *end);
        if (end) return true;
    } catch (const Failure& refusal) {
        if (refusal.code() == Exit::kFailed) throw;
        fmt::print("{}\n", refusal.what());
        if (relate(history, *end, primary.history(), ~Lsn{0}) == Relation::kContained)
            return is_filled_from_archive(instance, primary, sql);
    }
    if (!rewind_finds_fork(history, primary.history())) {
        fmt::print(
            "skipping pg_rewind, because it cannot tell the timelines of the two copies apart\n");
        return false;
    }
    if (const auto inner = instance.data / kInnerSpare; !names_in(inner).empty()) {
        fmt::print("skipping pg_rewind, because it would delete {}\n", inner.string());
        return false;
    }
    // pg_rewind reads the primary's timeline from its last checkpoint.
    sql.ask("CHECKPOINT");
    try {
        rewind_copy(instance, primary, sql, fork);
        fmt::print("the copy was rewound\n");
        return true;
    } catch (const Failure& trouble) {
        fmt::print("rewinding the database with pg_rewind failed: {}\n", trouble.what());
        Server(instance).stop(Stop::kNow);
        return false;
    }
}

void require_copy_fits(const Instance& instance, const Upstream& primary, Connection& sql,
                       const Path& spare) {
    const auto source = sql.row(
        "SELECT (SELECT string_agg(spcname, ', ') FROM pg_tablespace WHERE oid >= 16384), "
        "(SELECT sum((pg_stat_file('base/' || d || '/' || f, true)).size) "
        "FROM pg_ls_dir('base', true, false) d, pg_ls_dir('base/' || d, true, false) f "
        "WHERE d ~ '^[0-9]+$') + 4 * pg_size_bytes(current_setting('wal_segment_size'))",
        2);
    if (!source[0].empty())
        fail(
            "the database on {} has the tablespace {}, but ha-suite cannot copy tablespaces. Move "
            "the tables to pg_default, then drop the tablespace",
            primary.host(), source[0]);
    const auto needed = whole_number<std::uint64_t>(source[1]).value_or(0);
    const auto room = free_bytes(spare);
    const auto without_old = room + bytes_below(instance.data);
    const bool fits_alone = without_old >= needed;
    note_whether_copy_fits(instance, fits_alone);
    if (room < needed && !(fits_alone && instance.options.deletes_first))
        fail(
            "not enough disk space in {} to copy the database from {}: {} MB are needed, but only "
            "{} MB are free{}",
            spare.string(), primary.host(), needed >> 20U, room >> 20U,
            fits_alone ? ". Make room, or run 'hactl data rebuild --delete-first'"
                       : fmt::format(", and only {} MB would be without the old copy",
                                     without_old >> 20U));
    for (const auto& name : instance.data_entries()) {
        const auto entry = instance.data / name;
        if (!std::filesystem::is_symlink(entry) && !on_one_mount(entry, instance.data))
            fail("{} is a mount point, so the old data cannot be moved aside", entry.string());
    }
}

void require_test_write(const Upstream& primary) {
    auto session = primary.connect_for_sql();
    session.set_limit(10s);
    try {
        commit_probe(session);
    } catch (const Failure& trouble) {
        fail("the local copy is not deleted, because the primary has failed a test write: {}",
             trouble.what());
    }
}

// On a full volume, even the notes about the deletion need the room that the tables free.
void delete_tables(const Instance& instance, const Upstream& primary, Connection& sql) {
    require_copy_fits(instance, primary, sql, instance.data);
    require_test_write(primary);
    const bool is_related = instance.control().value().lineage == primary.lineage();
    Server(instance).stop(Stop::kNow);
    std::filesystem::remove_all(instance.data / "base");
    save_node_files(instance, is_related);
}

void copy_again(const Instance& instance, const Upstream& primary, Connection& sql,
                Keeping keeping) {
    make_directory(instance.data);
    const auto copy = spare_directory(instance) / "new";
    remove_copy(instance, copy);
    require_copy_fits(instance, primary, sql, copy.parent_path());
    Words command = {instance.program("pg_basebackup"),
                     "--pgdata",
                     copy,
                     "--dbname",
                     primary.for_tools(),
                     "--checkpoint=fast",
                     "--wal-method=stream",
                     "--no-manifest",
                     "--no-password",
                     "--progress"};
    if (const auto wal = new_wal_directory(instance))
        command.insert(command.end(), {"--waldir", *wal});
    if (instance.options.deletes_first) {
        require_test_write(primary);
        rescue_unarchived(instance);
        delete_data(instance);
    }
    run_with_progress(instance, "copy", command);
    Server(instance).stop(Stop::kClean);
    rescue_unarchived(instance);
    swap_in(instance, copy, primary.lineage(), keeping);
    ::rmdir((instance.data / kInnerSpare).c_str());
    restore_node_files(instance);
    prove_and_finish(instance, primary, sql);
    fmt::print("the database was copied from {}\n", primary.host());
}

}  // namespace

void rejoin(Instance instance, const std::string& host, bool full) {
    report_progress(instance, 0);
    Upstream primary(instance, host, kRejoinConnectLimit);
    instance.version = primary.version();
    if (const auto why = why_unsupported(host, instance.version); !why.empty()) fail("{}", why);
    if (!is_present(instance.program("pg_basebackup")))
        fail(
            "{} runs PostgreSQL {}, but {} is missing on this node: install the same major version "
            "of PostgreSQL here",
            host, primary.version(), instance.program("pg_basebackup").string());
    auto sql = primary.connect_for_sql();
    const Server server(instance);
    if (instance.data_state() != Data::kGood) server.stop(Stop::kNow);
    // The primary's own address as HOST must not cost the only copy.
    if (const auto note = server.note(); note && note->token == primary.history().back().token)
        fail("the source address {} belongs to the local server. Give the address of another node",
             host);
    if (instance.options.deletes_first && instance.data_state() == Data::kGood &&
        room_on(instance.data) == Room::kNone)
        delete_tables(instance, primary, sql);
    settle_killed_promotion(instance);
    clear_killed_swap(instance);
    // The admin has given the newer writes up, but may still want some of them.
    const bool is_newer = instance.data_state() == Data::kGood &&
                          instance.control().value().lineage == primary.lineage() &&
                          is_before_restore(instance.history(), primary.history());
    full = full || is_newer;
    // A server that an admin has started might write on.
    if (!full && server.is_primary()) stop_instance(instance, Stop::kClean);
    const auto fork = full ? std::nullopt : require_expendable_writes(instance, primary);
    const auto account = fork ? keep_wal_after(instance, *fork) : std::string();
    full = full || (fork && has_fallen_short(instance));
    bool is_repaired = false;
    if (instance.data_state() == Data::kGood) {
        const bool is_related = instance.control().value().lineage == primary.lineage();
        save_node_files(instance, is_related);
        is_repaired =
            is_related && !full && repair_in_place(instance, primary, sql, fork.value_or(0));
        stop_instance(instance, Stop::kClean);
        // The server may have begun another log since.
        if (!is_repaired && instance.data_state() == Data::kGood)
            save_node_files(instance, is_related);
    }
    if (is_repaired)
        forget_node_files(instance);
    else
        copy_again(instance, primary, sql,
                   is_newer ? Keeping::kUntilDeleted : Keeping::kUntilInSync);
    if (fork) fmt::print("{}\n", account);  // the suite logs the last line
}

}  // namespace hb::postgresql
