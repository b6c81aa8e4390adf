#include "daemons/agents/hb-postgresql/examination.hpp"

#include <fmt/ranges.h>

#include "common/base/text.hpp"
#include "common/model/own_lines.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/credentials.hpp"
#include "daemons/agents/hb-postgresql/roles.hpp"
#include "daemons/agents/hb-postgresql/slots.hpp"
#include "daemons/agents/hb-postgresql/wal_files.hpp"

namespace hb::postgresql {
namespace {

constexpr std::int64_t kExaminationSeconds = 15;
constexpr std::int64_t kSecondsWhileIdle = 120;
constexpr std::int64_t kSecondsAfterFinding = 3;
constexpr std::size_t kMostAlteredTraits = 24;

// A command that hangs, or cannot be found, is counted nowhere.
constexpr const char* kArchiverTrouble =
    "SELECT left(min(name), -6), bool_or(name = last_failed_wal || '.ready') FROM "
    "pg_ls_archive_statusdir(), pg_stat_archiver WHERE name LIKE '%.ready' AND (name = "
    "last_failed_wal || '.ready' OR greatest(modification, last_archived_time) < now() - interval "
    "'1 min')";

Path examination_file(const Instance& instance) {
    return instance.own / "examined";
}

std::string server_and_part(const Instance& instance) {
    return digest_text(Server(instance).identity() +
                       read_text(instance.settings_file()).value_or(""));
}

// It changes with everything that check_configuration() reads from the configuration.
std::string configuration_digest(const Instance& instance) {
    const auto settings = effective_settings(instance);
    std::error_code unknown;
    std::string all = Server(instance).identity() + unreadable_file(instance);
    for (const auto& files : {configuration_files(instance), access_files(instance, settings),
                              tls_files(instance, settings)})
        for (const auto& file : files)
            all += std::filesystem::is_directory(file, unknown) ? "" : text_for_server(file);
    return digest_text(all);
}

std::string other_collation(const Row& row) {
    return fmt::format(
        "{} was made with version {} of its collation, but this host has version {}, so indexes "
        "may be wrong here. Give all hosts the same system, and then run REINDEX and REFRESH "
        "COLLATION VERSION",
        row[0], row[1], row[2]);
}

// The server's own setlocale() decides, because it may have another environment.
std::string missing_locale(Connection& session) {
    for (const auto& row : session.ask(
             "SELECT min(datname), l FROM pg_database, unnest(ARRAY[datcollate, datctype]) l GROUP "
             "BY l"))
        if (!session.attempt(
                fmt::format("SELECT set_config('lc_monetary', E{}, true)", single_quoted(row[1]))))
            return fmt::format("the database {} needs the locale {}, which this host lacks", row[0],
                               row[1]);
    return "";
}

std::string other_default_collation(Connection& session) {
    const auto rows = session.ask(
        "SELECT 'the database ' || datname, datcollversion, v FROM pg_database, "
        "pg_database_collation_actual_version(oid) v WHERE datallowconn AND datcollversion <> v");
    return rows.empty() ? "" : other_collation(rows[0]);
}

std::string lack_in_database(const Server& server, const Libraries& libraries,
                             const std::string& database) {
    auto session = server.connect(2s, "ha-suite", database);
    session.ask("SET log_min_messages = fatal");
    for (const auto& row : session.ask(
             fmt::format("SELECT DISTINCT probin FROM pg_proc WHERE oid >= {} AND prolang = 13",
                         kFirstUserOid)))
        if (!libraries.has(row[0]))
            return fmt::format("the database {} needs the library {}, which this host lacks",
                               database, row[0]);
    for (const auto& row : session.ask(
             "SELECT oid, collname FROM pg_collation WHERE oid IN (SELECT refobjid FROM pg_depend "
             "WHERE refclassid = 'pg_collation'::regclass) AND collencoding IN (-1, "
             "pg_char_to_encoding(getdatabaseencoding()))")) {
        if (!session.attempt(fmt::format(
                "DO $$ BEGIN EXECUTE 'SELECT ''a'' < ''b'' COLLATE ' || {}::regcollation; END $$",
                row[0])) &&
            !server.has_old_programs())
            return fmt::format("the database {} needs the collation {}, which this host lacks",
                               database, row[1]);
        const auto other = session.ask(fmt::format(
            "SELECT 'a column in ' || current_database(), collversion, v FROM pg_collation, "
            "pg_collation_actual_version(oid) v WHERE oid = {} AND collversion <> v",
            row[0]));
        if (!other.empty()) return other_collation(other[0]);
    }
    return "";
}

// Only a replica is examined like this. On a primary, a session would be in the way of DROP
// DATABASE.
std::string lack_on_host(const Server& server, Connection& session) {
    if (auto why = missing_locale(session); !why.empty()) return why;
    if (auto why = other_default_collation(session); !why.empty()) return why;
    const Libraries libraries(session);
    for (const auto& row :
         session.ask("SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2")) {
        try {
            if (auto why = lack_in_database(server, libraries, row[0]); !why.empty()) return why;
        } catch (const Failure& trouble) {
            fmt::print("{}\n", trouble.what());  // it has just been dropped, or admits only others
        }
    }
    return "";
}

std::string archiver_trouble(const Instance& instance, Connection& session) {
    const auto row = session.row(kArchiverTrouble, 2);
    if (row[0].empty() || session.value("SHOW archive_mode") == "off") return "";
    return fmt::format(
        "the archiver {} {}, so WAL piles up and no backup can be recovered beyond it. See {}",
        row[1] == "t" ? "fails at" : "is stuck at", row[0],
        Server(instance).current_log().string());
}

// The server counts a page when it reads it, so the other copy may well be intact.
std::string checksum_trouble(Connection& session, bool is_primary) {
    const auto rows = session.ask(
        "SELECT coalesce('the database ' || datname, 'the shared catalogs'), checksum_failures "
        "FROM "
        "pg_stat_database WHERE checksum_failures > 0 ORDER BY 2 DESC");
    if (rows.empty()) return "";
    return fmt::format(
        "PostgreSQL has found damaged pages in {} (checksum failures: {}). Check the disk, {}and "
        "run 'hactl data rebuild' on this node. If you have repaired them, run 'SELECT "
        "pg_stat_reset()' in that database",
        rows[0][0], rows[0][1], is_primary ? "move the database, " : "");
}

std::string rules_in(const Path& file) {
    const auto text = part_own_lines(text_for_server(file)).others;
    std::string rules;
    for (const auto line : split(text, '\n'))
        for (const char c : line.substr(0, line.find('#')))
            if (c != ' ' && c != '\t' && c != '\r') rules += c;
    return rules;
}

std::int64_t number_in(const Settings& record, const char* name) {
    return whole_number<std::int64_t>(value_of(record, name)).value_or(0);
}

}  // namespace

Examination last_examination(const Instance& instance) {
    auto record = read_record(examination_file(instance));
    // The findings about a replica say nothing about a primary.
    const auto note = Server(instance).note().value_or(ServerNote{});
    if (value_of(record, "server") != Server(instance).identity() + note.token) record.clear();
    const bool knows_config = value_of(record, "files") == configuration_digest(instance);
    const auto now = seconds_since_boot();
    const bool is_time =
        now >= number_in(record, "next") &&
        (now >= number_in(record, "next_if_idle") ||
         value_of(record, "wal_end") != std::to_string(read_local_wal(instance).end));
    return {
        .is_due = !knows_config || value_of(record, "part") != server_and_part(instance) || is_time,
        .config = knows_config
                      ? ConfigVerdict{value_of(record, "mistake"), value_of(record, "pending")}
                      : check_configuration(instance),
        .unready = value_of(record, "unready"),
        .problem = value_of(record, "problem"),
        .weakness = value_of(record, "weakness"),
        .roles_need_repair = value_of(record, "roles") == "wrong",
        .replayed = value_of(record, "replayed"),
        .stands_since = number_in(record, "stands_since")};
}

void examine(const Instance& instance, const ServerNote& note, const std::string& password) {
    const Server server(instance);
    const auto began = seconds_since_boot();
    const auto before = read_record(examination_file(instance));
    Settings record{{"server", server.identity() + note.token},
                    {"part", server_and_part(instance)},
                    {"files", configuration_digest(instance)},
                    {"wal_end", std::to_string(read_local_wal(instance).end)}};
    auto session = server.connect(5s);
    session.ask("SET log_min_messages = fatal");
    const auto config = check_configuration(instance);
    const auto slots = tend_slots(instance, session, note);
    Words problems{slots.problem};
    std::string unready;
    if (note.token.empty()) {
        unready = lack_on_host(server, session);
        record["replayed"] = session.value(
            "SELECT CASE WHEN pg_last_wal_receive_lsn() > l THEN l END FROM "
            "pg_last_wal_replay_lsn() l");
        record["stands_since"] = value_of(before, "replayed") == record["replayed"] &&
                                         value_of(before, "server") == record["server"]
                                     ? value_of(before, "stands_since")
                                     : std::to_string(began);
    } else if (auto why = missing_locale(session); !why.empty()) {
        problems.push_back(std::move(why));
    } else {
        problems.push_back(other_default_collation(session));
    }
    if (!note.token.empty() || value_of(admin_settings(instance), "archive_mode") == "always")
        problems.push_back(archiver_trouble(instance, session));
    problems.push_back(gap_in_archive(instance));
    problems.push_back(checksum_trouble(session, !note.token.empty()));
    // `wait` makes the repair, because it never runs beside a change of the password.
    if (!note.token.empty() &&
        roles_need_repair(session, instance, stream_role_of(note.token), password))
        record["roles"] = "wrong";
    std::erase(problems, "");
    record["mistake"] = config.mistake;
    record["pending"] = config.pending;
    record["unready"] = unready.empty() ? slots.unready : unready;
    record["problem"] = fmt::to_string(fmt::join(problems, "; "));
    record["weakness"] = slots.weakness;
    // A repair is noticed soon, and many databases do not keep a processor busy.
    const bool is_well = problems.empty() && record["unready"].empty() && config.mistake.empty() &&
                         !record.contains("roles");
    const auto now = seconds_since_boot();
    record["next"] =
        std::to_string(now + std::max(is_well ? kExaminationSeconds : kSecondsAfterFinding,
                                      20 * (now - began - 1)));
    if (is_well && !awaits_archive(instance))
        record["next_if_idle"] = std::to_string(now + kSecondsWhileIdle);
    for (auto& [name, value] : record)
        value = plain_text(value, 1000);
    write_with_reserve(examination_file(instance), settings_text(record), Lasting::kUntilReboot);
}

std::string trait_lines(const Instance& instance) {
    const auto line = [](std::string_view name, std::string_view value) {
        return fmt::format("trait={} {}\n", name, digest_text(value));
    };
    const auto comparable = [](Settings settings) {
        std::erase_if(settings, [](const auto& one) { return is_of_one_host(one.first); });
        return settings;
    };
    const auto rules = access_files(instance, admin_settings(instance));
    auto text =
        line("files:postgresql.conf", settings_text(comparable(shared_settings(instance)))) +
        line("files:pg_hba.conf", rules_in(rules[0])) +
        line("files:pg_ident.conf", rules_in(rules[1]));
    auto altered = comparable(read_record(instance.data / "postgresql.auto.conf"));
    for (std::size_t count = 0; count < kMostAlteredTraits && !altered.empty(); ++count) {
        const auto first = altered.extract(altered.begin());
        text += line(first.key(), first.mapped());
    }
    return altered.empty() ? text : text + line("postgresql.auto.conf", settings_text(altered));
}

}  // namespace hb::postgresql
