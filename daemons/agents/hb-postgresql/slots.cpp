#include "daemons/agents/hb-postgresql/slots.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <csignal>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/credentials.hpp"

namespace hb::postgresql {
namespace {

constexpr int kFirstWithFailoverSlots = 17;
constexpr const char* kOwnSlot = "slot_name ~ '^ha_suite(_[0-9a-f]{16})?$'";

// It has the NAME of the replica whose slot is known to exist on the primary.
Path failover_marker(const Instance& instance) {
    return instance.own / "failover-slot";
}

std::string slot_of_replica(const std::string& name) {
    return stream_role_of(name);
}

std::string replica_name_in(std::string_view upstream) {
    constexpr std::string_view kStart = "application_name='";
    if (!upstream.starts_with(kStart)) return "";
    upstream.remove_prefix(kStart.size());
    return std::string(take_until(upstream, '\''));
}

Words slot_names(Connection& session, const std::string& condition) {
    Words names;
    for (const auto& row : session.ask(fmt::format(
             "SELECT slot_name FROM pg_replication_slots WHERE {} ORDER BY 1", condition)))
        names.push_back(row[0]);
    return names;
}

void drop_slots(Connection& session, const std::string& condition) {
    std::ignore = session.attempt(fmt::format(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active AND "
        "{}",
        condition));
}

void use_failover_slot(const Instance& instance, const std::string& name) {
    if (read_text(failover_marker(instance)).value_or("") == name) return;
    write_text(failover_marker(instance), name, Lasting::kUntilReboot);
    if (refresh_configuration(instance)) Server(instance).signal(SIGHUP);
}

// A replica keeps the slot too, so that the WAL from before its promotion stays for the old
// primary.
void tend_wal_slot(const Instance& instance, Connection& session, bool is_primary) {
    const auto is_it = fmt::format("slot_name = '{}'", kPeerRole);
    if (instance.options.copies < 2 || session.value("SHOW max_slot_wal_keep_size") == "-1")
        return drop_slots(session, is_it);
    // The database may have grown into the room that the limit has counted on. A slot that is lost
    // by idle_replication_slot_timeout still shows its restart_lsn.
    drop_slots(
        session,
        fmt::format("{} AND (restart_lsn IS NULL OR wal_status = 'lost' OR {} - restart_lsn > {})",
                    is_it, is_primary ? "pg_current_wal_lsn()" : "pg_last_wal_replay_lsn()",
                    free_bytes(instance.data / "pg_wal")));
    const auto replicas = session.row(
        is_primary
            ? fmt::format("SELECT count(DISTINCT application_name), min(flush_lsn) FROM "
                          "pg_stat_replication WHERE usename ~ '^{}_' AND flush_lsn IS NOT NULL",
                          kPeerRole)
            : fmt::format("SELECT {}, redo_lsn FROM pg_control_checkpoint()",
                          instance.options.copies - 1),
        2);
    const auto connected = whole_number<unsigned>(replicas[0]).value_or(0);
    // All slots may be taken. wal_keep_size is then all that a replica can count on.
    if (connected > 0 && slot_names(session, is_it).empty())
        std::ignore = session.attempt(
            fmt::format("SELECT pg_create_physical_replication_slot('{}', true)", kPeerRole));
    if (connected + 1 >= instance.options.copies)
        std::ignore =
            session.attempt(fmt::format("SELECT pg_replication_slot_advance(slot_name, '{0}') FROM "
                                        "pg_replication_slots WHERE {1} AND restart_lsn < '{0}'",
                                        replicas[1], is_it));
}

// A subscriber must not get a commit that a failover could still take back.
void tend_as_primary(const Instance& instance, Connection& session) {
    auto awaited = value_of(read_record(instance.settings_file()), "synchronous_standby_names");
    std::erase(awaited, '"');
    Words in_use{std::string(kPeerRole), slot_of_replica(awaited)};
    for (const auto& row : session.ask("SELECT application_name FROM pg_stat_replication"))
        in_use.push_back(slot_of_replica(row[0]));
    drop_slots(session,
               fmt::format("{} AND slot_name NOT IN ('{}')", kOwnSlot, fmt::join(in_use, "', '")));
    const bool has_slot =
        !slot_names(session, fmt::format("active AND slot_name = '{}'", in_use[1])).empty();
    use_failover_slot(instance, has_slot ? awaited : "");
}

// Returns the primary's failover slots that a takeover would lose.
Words tend_as_replica(const Instance& instance, Connection& session) {
    drop_slots(session, fmt::format("{} AND slot_name <> '{}'", kOwnSlot, kPeerRole));
    const auto upstream = value_of(read_record(instance.settings_file()), "primary_conninfo");
    const auto name = replica_name_in(upstream);
    if (name.empty() || session.value("SHOW wal_level") != "logical") return {};
    // Under its NAME, a session would pass for the replica.
    Connection primary(upstream + " dbname=postgres application_name=ha-suite", "the primary", 2s);
    auto wanted = slot_names(primary, "failover AND invalidation_reason IS NULL");
    if (wanted.empty()) {
        use_failover_slot(instance, "");
        return {};
    }
    if (slot_names(primary, fmt::format("slot_name = '{}'", slot_of_replica(name))).empty())
        primary.ask(fmt::format("SELECT pg_create_physical_replication_slot('{}', true)",
                                slot_of_replica(name)));
    // What a former primary has left of a slot keeps its newer copy from being made.
    drop_slots(session, fmt::format("failover AND NOT synced AND slot_name IN ('{}')",
                                    fmt::join(wanted, "', '")));
    use_failover_slot(instance, name);
    for (const auto& slot :
         slot_names(session, "synced AND NOT temporary AND invalidation_reason IS NULL"))
        std::erase(wanted, slot);
    return wanted;
}

}  // namespace

// It is rounded, so that the settings stay the same from one call to the next.
std::string slot_limit(const Instance& instance) {
    const auto wal = instance.data / "pg_wal";
    std::error_code unknown;
    const auto space = std::filesystem::space(wal, unknown);
    const std::uint64_t bytes = unknown ? 0 : space.capacity / 4;
    return fmt::format("{}MB",
                       std::bit_floor(std::clamp<std::uint64_t>(bytes >> 20U, 1, 1U << 30U)));
}

Settings failover_settings(const Instance& instance, const Part& part) {
    const auto name = read_text(failover_marker(instance)).value_or("");
    if (name.empty() || instance.version < kFirstWithFailoverSlots) return {};
    if (name == part.waits_for) return {{"synchronized_standby_slots", slot_of_replica(name)}};
    if (name != replica_name_in(part.upstream)) return {};
    return {{"primary_slot_name", slot_of_replica(name)},
            {"sync_replication_slots", "on"},
            {"hot_standby_feedback", "on"}};
}

SlotFindings tend_slots(const Instance& instance, Connection& session, const ServerNote& note) {
    const bool is_primary = !note.token.empty();
    const bool can_fail_over = instance.version >= kFirstWithFailoverSlots;
    tend_wal_slot(instance, session, is_primary);
    SlotFindings found;
    if (!is_primary && can_fail_over) {
        try {
            if (const auto lacking = tend_as_replica(instance, session); !lacking.empty())
                found.unready = fmt::format(
                    "it has no copy of the slot {} yet. That is made once the subscriber has read "
                    "newer WAL",
                    fmt::join(lacking, ", "));
        } catch (const Failure& trouble) {
            fmt::print("{}\n", trouble.what());  // other findings name a primary that is away
        }
    }
    if (!is_primary) return found;
    if (can_fail_over) tend_as_primary(instance, session);
    const auto of_admin = fmt::format("NOT {} AND NOT temporary AND slot_name !~ '^pg_'", kOwnSlot);
    if (const auto staying =
            slot_names(session, of_admin + (can_fail_over ? " AND NOT failover" : ""));
        !staying.empty())
        found.weakness = fmt::format(
            "a move or failover leaves the replication slot {} behind, so its consumer has to "
            "start anew. Only a logical slot with the option failover follows, from PostgreSQL 17 "
            "on",
            fmt::join(staying, ", "));
    if (const auto failing = slot_names(
            session, of_admin + " AND (wal_status = 'lost' OR safe_wal_size < pg_current_wal_lsn() "
                                "- restart_lsn)");
        !failing.empty())
        found.problem = fmt::format(
            "the replication slot {} has used up more than half of max_slot_wal_keep_size. Bring "
            "its consumer back, raise that setting, or drop the slot",
            fmt::join(failing, ", "));
    return found;
}

void forget_failover_slot(const Instance& instance) {
    ::unlink(failover_marker(instance).c_str());
}

void remove_own_slots(const Instance& instance) {
    const auto slots = instance.data / "pg_replslot";
    const auto longest = slot_of_replica("").size();
    for (const auto& name : names_in(slots)) {
        if (name != kPeerRole && !(name.starts_with(kPeerRole) && name.size() == longest)) continue;
        // The server deletes a directory with this ending at its start, and fails on half a slot.
        const auto dropped = slots / (name + ".tmp");
        std::filesystem::remove_all(dropped);
        if (::rename((slots / name).c_str(), dropped.c_str()) != 0)
            fail_with_errno("remove", slots / name);
    }
}

}  // namespace hb::postgresql
