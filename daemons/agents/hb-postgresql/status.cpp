#include "daemons/agents/hb-postgresql/status.hpp"

#include <algorithm>
#include <array>

#include "common/base/text.hpp"
#include "common/model/full_database.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/credentials.hpp"
#include "daemons/agents/hb-postgresql/exposure.hpp"
#include "daemons/agents/hb-postgresql/own_writes.hpp"
#include "daemons/agents/hb-postgresql/replica.hpp"
#include "daemons/agents/hb-postgresql/roles.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"
#include "daemons/agents/hb-postgresql/server_proof.hpp"
#include "daemons/agents/hb-postgresql/shortfall.hpp"
#include "daemons/agents/hb-postgresql/stamp.hpp"
#include "daemons/agents/hb-postgresql/stand_in.hpp"
#include "daemons/agents/hb-postgresql/strays.hpp"
#include "daemons/agents/hb-postgresql/upkeep.hpp"
#include "daemons/agents/hb-postgresql/volume.hpp"

namespace hb::postgresql {
namespace {

// The names of these events differ in case and detail between the major versions.
constexpr const char* kIsCommitting =
    "EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep' OR "
    "wait_event_type IN ('IO', 'LWLock') AND wait_event ILIKE 'wal%')";
// The driver is a superuser, and so gets a connection that an application would be refused.
constexpr const char* kIsFull =
    "(SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend') >= "
    "current_setting('max_connections')::int - "
    "current_setting('superuser_reserved_connections')::int - "
    "coalesce(current_setting('reserved_connections', true)::int, 0)";

// The answers of a server that takes connections.
struct ServerView {
    std::string standby_names;
    bool receives = false;
    bool has_user_objects = true;
    std::string weak_setting;  // of a database, or of all roles
    std::string idle_slot;     // on a replica
    bool has_tls = false;
    bool is_committing = false;
    bool is_full = false;  // a primary
    bool lacks_database = false;
    std::string loaded_at;  // its configuration
    Rows replicas;
    std::optional<Lsn> confirmed;  // on a primary: no commit before this waits any longer
    std::optional<Replay> replay;
};

// Returns 0 for a file that belongs to no database or relation.
std::uint32_t oid_of(std::string_view file) {
    std::uint32_t oid = 0;
    std::from_chars(file.data(), file.data() + file.size(), oid);
    return oid;
}

// Each database, table and sequence has a file, also before a checkpoint. Objects that were made in
// single-user mode have low OIDs, so the files are compared with those of template0.
bool has_user_files(const Instance& instance) {
    constexpr std::array kFirstDatabases{1U, 4U, 5U};  // template1, template0 and postgres
    const auto base = instance.data / "base";
    const auto fresh = names_in(base / "4");
    const auto is_new = [&](const std::string& file) {
        const auto oid = oid_of(file);
        return oid != 0 && !std::ranges::binary_search(fresh, std::to_string(oid));
    };
    return !names_in(instance.data / "pg_tblspc").empty() ||
           std::ranges::any_of(names_in(base), [&](const std::string& database) {
               if (oid_of(database) == 0) return false;
               return !std::ranges::contains(kFirstDatabases, oid_of(database)) ||
                      std::ranges::any_of(names_in(base / database), is_new);
           });
}

std::optional<Lsn> confirmed_position(Connection& session, const ServerView& view) {
    if (view.standby_names.empty() || view.standby_names == standby_names(kStandIn))
        return parse_lsn(session.value("SELECT pg_current_wal_flush_lsn()"));
    for (const auto& replica : view.replicas)
        if (standby_names(replica[0]) == view.standby_names) return parse_lsn(replica[1]);
    return std::nullopt;
}

// An unlogged table has an empty file with this ending, to which every recovery resets it.
bool has_unlogged_rows(const Instance& instance) {
    constexpr std::string_view kEnding = "_init";
    std::error_code gone;
    for (const auto& database : names_in(instance.data / "base")) {
        const auto directory = instance.data / "base" / database;
        for (const auto& file : oid_of(database) == 0 ? Words() : names_in(directory))
            if (file.ends_with(kEnding) && std::filesystem::is_empty(directory / file, gone) &&
                !std::filesystem::is_empty(directory / file.substr(0, file.size() - kEnding.size()),
                                           gone))
                return true;
    }
    return false;
}

Result<ServerView> ask_server(const Server& server, StatusSession& lasting,
                              const std::string& token, bool may_be_empty) {
    const auto objects = fmt::format(
        "EXISTS (SELECT FROM pg_authid WHERE oid >= {0} AND rolname !~ '^{1}(_[0-9a-f]{{16}})?$') "
        "OR "
        "EXISTS (SELECT FROM pg_depend WHERE objid >= {0}) OR EXISTS (SELECT FROM pg_namespace "
        "WHERE oid >= {0}) OR EXISTS (SELECT FROM pg_largeobject_metadata)",
        kFirstUserOid, kPeerRole);
    try {
        auto& session = lasting.of(server);
        const auto row = session.row(
            fmt::format(
                "SELECT current_setting('synchronous_standby_names'), {}, {}, (SELECT min(s) "
                "FROM pg_db_role_setting, unnest(setconfig) s WHERE setrole = 0 AND s ~* "
                "'^synchronous_commit=(of|f|n|0|local|remote_write)'), (SELECT min(slot_name) FROM "
                "pg_replication_slots WHERE NOT active AND restart_lsn IS NOT NULL AND "
                "pg_is_in_recovery() AND slot_name !~ '^{}' AND {}), current_setting('ssl'), "
                "pg_last_wal_replay_lsn(), greatest(pg_last_wal_receive_lsn() - "
                "pg_last_wal_replay_lsn(), 0), CASE WHEN pg_is_in_recovery() THEN "
                "pg_is_wal_replay_paused() END, {}, {}, pg_conf_load_time()",
                token.empty() ? kIsReceiving : "false", may_be_empty ? objects : "true", kPeerRole,
                session.major_version() >= 17 ? "NOT failover" : "true",
                token.empty() ? "false" : kIsCommitting, token.empty() ? "false" : kIsFull),
            12);
        ServerView view{row[0], row[1] == "t", row[2] == "t", row[3], row[4], row[5] == "on"};
        view.is_committing = row[9] == "t";
        view.is_full = row[10] == "t";
        view.loaded_at = row[11];
        view.lacks_database = session.database() != "postgres";
        if (!row[8].empty())
            view.replay = {row[6], whole_number<std::uint64_t>(row[7]).value_or(0), row[8] == "t"};
        // After a lost connection the primary may still have the old sender beside the new one.
        if (!token.empty())
            view.replicas = session.ask(fmt::format(
                "SELECT application_name, max(flush_lsn), greatest(pg_current_wal_flush_lsn() - "
                "max(flush_lsn), 0) FROM pg_stat_replication WHERE usename = '{}' AND "
                "flush_lsn IS NOT NULL GROUP BY 1 ORDER BY 1",
                stream_role_of(token)));
        if (!token.empty()) view.confirmed = confirmed_position(session, view);
        // A session in template1 would hold up every CREATE DATABASE.
        if (view.lacks_database) lasting.close();
        return view;
    } catch (const Failure& trouble) {
        lasting.close();
        return failure(trouble.what());  // the server is hung, full or just stopping
    }
}

std::string awaited_name(const Instance& instance, const std::optional<ServerNote>& note,
                         const std::optional<ServerView>& view) {
    if (!note || !note->commits_wait || is_wait_overridden(instance)) return "none";
    const auto names = view ? view->standby_names
                            : value_of(effective_settings(instance), "synchronous_standby_names");
    if (names == standby_names(kNobody)) return "nobody";
    const auto name = names.size() > 2 ? names.substr(1, names.size() - 2) : "";
    return is_name(name) && names == standby_names(name) ? name : "none";
}

Words problems_of(const Instance& instance, const std::optional<ServerView>& view) {
    Words problems;
    if (view && view->is_full)
        problems.emplace_back(
            std::string(kFullDatabase) +
            ", because all connections for ordinary roles are in "
            "use. Look at pg_stat_activity, and end idle sessions or raise max_connections");
    if (view && view->lacks_database)
        problems.emplace_back(
            "the database postgres is missing, so no replica can be rewound or copied. Run 'CREATE "
            "DATABASE postgres' on the primary");
    for (const auto& [name, value] : admin_settings(instance))
        if (weakens_commits(name, value))
            problems.push_back(
                fmt::format("the setting {} = {} can cause committed transactions to be lost. "
                            "Remove that line from the PostgreSQL configuration",
                            name, value));
    if (view && !view->weak_setting.empty())
        problems.push_back(
            fmt::format("one of the databases has the setting {}, so its commits can be lost in a "
                        "failover. Run \\drds in psql to find that database",
                        view->weak_setting));
    if (view && !view->idle_slot.empty())
        problems.push_back(
            fmt::format("the replication slot {} on the replica is unused and will retain WAL "
                        "until the disk is full. Remove the slot with pg_drop_replication_slot",
                        view->idle_slot));
    if (!names_in(instance.data / "pg_tblspc").empty())
        problems.emplace_back(
            "the database cannot be copied to another node, because it has a tablespace");
    if (const auto lost = instance.data / "lost+found";
        is_present(lost) && ::access(lost.c_str(), R_OK) != 0)
        problems.push_back(fmt::format(
            "other nodes cannot copy the database, because {} is unreadable. Remove that directory",
            lost.string()));
    return problems;
}

std::string progress_line(const Instance& instance) {
    const auto record = read_record(instance.progress_file());
    const auto process = value_of(record, "process");
    const auto pid = whole_number<int>(split(process, '/')[0]);
    if (!pid || process_identity(*pid) != process) return "";
    return fmt::format("progress={}\n", value_of(record, "percent"));
}

std::string role_lines(const Instance& instance, const Server& server,
                       const std::optional<ServerNote>& note,
                       const std::optional<ServerView>& view) {
    const bool is_primary = server.is_primary();
    if (!server.find()) {
        const auto strays = find_strays(instance);
        if (strays.empty()) return "role=stopped\n";
        return std::ranges::any_of(strays, &Stray::is_primary)
                   ? "role=primary\nwaits=none\nreplicas=unknown\n"
                   : "role=replica\n";
    }
    if (!is_primary) {
        if (!view) return "role=replica\nreplicas=unknown\n";
        // A standby that has paused for a limit piles up WAL. Without this line the suite repeats
        // `follow`, which restarts it.
        return view->receives && !server.needs_higher_limits() ? "role=replica\nreceiving=yes\n"
                                                               : "role=replica\n";
    }
    auto text = fmt::format("role=primary\nwaits={}\n", awaited_name(instance, note, view));
    if (note && !note->token.empty()) text += fmt::format("token={}\nprepare=yes\n", note->token);
    if (!view) return text + "replicas=unknown\n";
    if (note && !note->token.empty() && !view->standby_names.empty() &&
        value_of(read_record(instance.settings_file()), "synchronous_standby_names", "?").empty())
        text += "blocked=yes\n";
    if (view->is_committing) text += "committing=yes\n";
    for (const auto& replica : view->replicas)
        if (is_name(replica[0])) text += fmt::format("replica={}\n", fmt::join(replica, " "));
    return text;
}

// WAL is flushed and sent in whole records or whole pages. So the end of a page may lie within a
// record, which a takeover would drop; the last record on the disk then has to do.
std::string acknowledged_line(const DataHistory& history, Lsn confirmed) {
    const Lsn position = confirmed % kWalPageBytes == 0 ? history.end : confirmed;
    const auto& timeline = history.timelines.back();
    if (position % kWalPageBytes == 0 || position > std::min(confirmed, history.end) ||
        position <= timeline.begin || timeline.token.empty())
        return "";
    return fmt::format("acknowledged={}\n",
                       to_string(DataPosition{timeline.number, timeline.token, position}));
}

std::string volume_lines(const Instance& instance) {
    if (instance.data.empty()) return "";
    auto text = fmt::format("contract=2\nvolume={}\n",
                            plain_text(mount_point_of(instance.data).string(), 1000));
    std::error_code missing;
    if (const auto log = std::filesystem::canonical(instance.data / "pg_wal", missing); !missing)
        text += fmt::format("log_volume={}\n", plain_text(mount_point_of(log).string(), 1000));
    return text;
}

// They are about a server that has ended.
std::string crash_lines(const Instance& instance, const DataHistory& history) {
    std::string text = Server(instance).note_of_crash() ? "crashed=yes\n" : "";
    if (const auto control = instance.control();
        control && control->state == ClusterState::kInProduction)
        text += fmt::format("unapplied={}\n", history.end - std::min(history.end, control->redo));
    return text;
}

// The lines by which the suite tells this copy from an earlier one.
Result<std::string> copy_lines(const Instance& instance, const std::optional<ServerView>& view,
                               bool is_own_server) {
    try {
        const auto history = as_far_as_recovered(instance, history_of_copy(instance));
        auto text = fmt::format("stamp={}\n{}", read_stamp(instance).copy, history_lines(history));
        if (view && view->confirmed) text += acknowledged_line(history, *view->confirmed);
        if (!Server(instance).find()) text += crash_lines(instance, history);
        if (!is_own_server && Server(instance).ran_outside() && has_unlogged_rows(instance))
            text +=
                "caution=all unlogged tables will be emptied, as they are in every later move\n";
        return text;
    } catch (const Failure& trouble) {
        return failure(trouble.what());
    }
}

}  // namespace

Status status_of(const Instance& instance, const std::string& problem, StatusSession& session) {
    if (!instance.is_entered) {
        // The user cannot enter a data directory that is itself a bare mount point.
        const bool is_bare = !instance.data.empty() && !instance.missing_volume().empty();
        return {fmt::format("role=stopped\ndata=none\n{}{}problem={}\n", volume_lines(instance),
                            is_bare ? "hold=yes\n" : "", plain_text(problem, 1000))};
    }
    const Server server(instance);
    const auto running = server.find();
    const auto note = server.note();
    const auto control = instance.control();
    // Without its programs the data is of no use to the suite.
    auto data = instance.missing.empty() || running ? instance.data_state() : Data::kNone;
    const auto held = server.why_held();
    if (!held.empty() && data == Data::kGood) data = Data::kBroken;
    const bool is_good = data == Data::kGood && control;
    const bool may_be_empty = is_good && !has_user_files(instance);
    // A server that is not open would log each attempt to connect.
    std::optional<ServerView> view;
    std::string silence;
    if (is_good && running && running->phase == Phase::kOpen) {
        if (auto answer = ask_server(server, session, note ? note->token : "", may_be_empty))
            view = std::move(*answer);
        else
            silence = "PostgreSQL is running, but its status query failed. Reason: " +
                      answer.error().text;
    }
    if (!view) session.close();  // a smart shutdown would wait for it
    auto text = role_lines(instance, server, note, view);
    if (is_good)
        text += fmt::format("data=good\nlineage={}\n", control->lineage);
    else
        text += data == Data::kNone ? "data=none\n" : "data=broken\n";
    if (may_be_empty && (view ? !view->has_user_objects : !running && never_made_objects(*control)))
        text += "empty=yes\n";
    const auto progress = progress_line(instance);
    text += progress;
    if (view || (is_good && !running))
        text += (view ? view->has_tls : is_tls_configured(instance)) ? "tls=yes\n" : "tls=no\n";
    auto problems = problems_of(instance, view);
    if (const auto trust = open_trust(instance, admin_settings(instance)); !trust.empty()) {
        const bool is_open = was_opened(instance);
        problems.push_back((is_open ? "other hosts can log in, because "
                                    : "the server is kept on loopback, because ") +
                           trust);
        text += fmt::format("opens={}\n", plain_text(trust, 1000));
        if (is_open && view) session.trust_loaded_at = view->loaded_at;
    } else if (view && view->loaded_at == session.trust_loaded_at) {
        problems.emplace_back(
            "other hosts can still log in without a password, until you reload PostgreSQL");
    }
    if (progress.empty() && instance.lacks_backup_wal())
        problems.emplace_back(
            "the data is a base backup without its WAL. To use it, create recovery.signal, and "
            "recover it by hand from your archive");
    if (progress.empty() && is_present(instance.rejoin_marker()))
        problems.push_back(fmt::format(
            "a rewind or rebuild was interrupted. If you have restored the data since, remove {}",
            instance.rejoin_marker().string()));
    if (auto room = room_trouble(instance, note && !note->token.empty());
        !room.problem.empty() && held.empty()) {
        problems.insert(problems.begin(), std::move(room.problem));
        text += fmt::format("remedy={}\n", plain_text(room.remedy, 1000));
    }
    const auto refusal = note && !note->token.empty() ? role_trouble(instance) : "";
    if (!refusal.empty()) problems.push_back(refusal);
    text += volume_lines(instance);
    Upkeep upkeep;
    if (!held.empty()) {
        text += "hold=yes\n";
        problems = {held};
    } else if (is_good) {
        const auto lines = copy_lines(instance, view, note.has_value());
        text += lines.value_or("");
        if (!lines) problems.push_back(lines.error().text);
        upkeep = upkeep_of(instance, view.has_value(), view ? view->replay : std::nullopt);
        text += upkeep.lines;
        problems.append_range(upkeep.problems);
    }
    if (!refusal.empty() || upkeep.roles_need_repair) text += "unfinished=yes\n";
    if (!silence.empty()) problems.insert(problems.begin(), silence);
    if (!problem.empty()) problems.insert(problems.begin(), problem);
    if (!problems.empty())
        text += fmt::format("problem={}\n",
                            plain_text(fmt::to_string(fmt::join(problems, "; ")), 1000));
    const bool is_calm = view && !view->is_committing && problems.empty() && !upkeep.has_chores &&
                         !upkeep.roles_need_repair && upkeep.is_ready && progress.empty();
    return {text, is_calm, upkeep.has_chores};
}

}  // namespace hb::postgresql
