#include "daemons/agents/hb-postgresql/replica.hpp"

#include <csignal>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/own_writes.hpp"
#include "daemons/agents/hb-postgresql/primary.hpp"
#include "daemons/agents/hb-postgresql/progress.hpp"
#include "daemons/agents/hb-postgresql/readers.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"
#include "daemons/agents/hb-postgresql/server_proof.hpp"
#include "daemons/agents/hb-postgresql/shortfall.hpp"
#include "daemons/agents/hb-postgresql/slots.hpp"
#include "daemons/agents/hb-postgresql/upstream.hpp"
#include "daemons/agents/hb-postgresql/wal_files.hpp"

namespace hb::postgresql {
namespace {

// The startup process pauses like this when it has found no more WAL.
constexpr const char* kPausedStartup =
    "(SELECT pid FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup' AND "
    "wait_event = 'RecoveryRetrieveRetryInterval')";

// A reload of the whole server would end the pause too, but leaves a line in the log.
void wake_startup(const std::string& pid) {
    if (const auto number = whole_number<int>(pid); number && *number > 1) ::kill(*number, SIGHUP);
}

// Returns nothing if the server cannot open without more WAL.
std::optional<Connection> detach(const Instance& instance) {
    const Server server(instance);
    settle_killed_promotion(instance);
    if (server.is_own_replica() && !server.needs_higher_limits() &&
        (server.require_running().phase == Phase::kOpen ||
         value_of(effective_settings(instance), "primary_conninfo").empty())) {
        configure(instance, {});
    } else {
        server.restart(Purpose::kReplica);
    }
    if (!server.await_open()) return std::nullopt;
    auto session = server.connect(kUnlimited);
    if (!session.value("SHOW primary_conninfo").empty()) server.signal(SIGHUP);
    // The view pg_stat_wal_receiver hides a receiver that is still connecting.
    const auto is_detached = [&] {
        return session.value(
                   "SELECT current_setting('primary_conninfo') = '' AND NOT EXISTS (SELECT "
                   "FROM pg_stat_get_activity(NULL) WHERE backend_type = 'walreceiver')") == "t";
    };
    if (wait_until(5s, is_detached)) return session;
    server.stop(Stop::kNow);
    return detach(instance);
}

bool streams_already(const Instance& instance, const std::string& host, const std::string& name) {
    const Server server(instance);
    if (!server.is_own_replica() || server.require_running().phase != Phase::kOpen ||
        server.needs_higher_limits())
        return false;
    const auto upstream = value_of(read_record(instance.settings_file()), "primary_conninfo");
    if (!upstream.contains(connection_string({{"application_name", name}})) ||
        !upstream.contains(connection_string({{"host", host}})) ||
        !demands_proof(instance, upstream))
        return false;
    if (configure(instance, {.upstream = upstream})) server.signal(SIGHUP);
    const auto now =
        server.connect(kUnlimited)
            .row(fmt::format("SELECT {}, current_setting('primary_conninfo'), (SELECT conninfo ~ "
                             "'(^| )application_name={}( |$)' FROM pg_stat_wal_receiver)",
                             kIsReceiving, name),
                 3);
    return now[0] == "t" && now[1] == upstream && now[2] == "t";
}

// A replica removes its old WAL only at a restartpoint, for which it has to run.
void require_room_for_wal(const Instance& instance) {
    const auto wal = instance.data / "pg_wal";
    if (room_on(wal) != Room::kNone) return;
    try {
        if (auto session = detach(instance)) checkpoint(instance, *session);
    } catch (const Failure& trouble) {
        fmt::print("{}\n", trouble.what());
    }
    if (room_on(wal) == Room::kNone)
        fail("the disk holding {} is full: {} MB are free, and a replica needs {} MB for new WAL",
             wal.string(), free_bytes(wal) >> 20U, kLeastRoom >> 20U);
}

void attach(const Instance& instance, const Upstream& primary, const std::string& name) {
    const Server server(instance);
    auto session = server.connect(kUnlimited);
    forget_failover_slot(instance);
    configure(instance, {.upstream = primary.for_streaming(name)});
    server.signal(SIGHUP);
    const Deadline eager(1s);  // after that, each attempt would only add a line to both logs
    const bool receives = wait_until(20s, [&] {
        const auto now = session.row(fmt::format("SELECT {}, {}", kIsReceiving, kPausedStartup), 2);
        if (!eager.has_passed()) wake_startup(now[1]);
        return now[0] == "t";
    });
    if (!receives)
        fail("no WAL arrives from {}. PostgreSQL's last error was: {}", primary.host(),
             server.complaint());
}

}  // namespace

std::optional<Lsn> replay_everything(const Instance& instance, Connection& session) {
    const Server server(instance);
    BlockingReaders readers(server);
    std::string replayed;
    std::optional<Deadline> standstill;
    bool is_complete = false;
    Progress(instance).await([&] {
        const auto now = session.row(
            fmt::format("SELECT {}, pg_last_wal_replay_lsn(), pg_last_wal_receive_lsn() > "
                        "pg_last_wal_replay_lsn(), pg_is_wal_replay_paused()",
                        kPausedStartup),
            4);
        if (now[3] == "t") session.ask("SELECT pg_wal_replay_resume()");
        if (std::exchange(replayed, now[1]) != now[1]) standstill.emplace(300ms);
        if (now[0].empty()) {
            readers.end();
            return false;
        }
        is_complete = now[2] != "t";
        if (!is_complete) wake_startup(now[0]);
        return is_complete || standstill->has_passed();
    });
    // The position is read again, because the columns of one row are not of one instant.
    return is_complete ? parse_lsn(session.value("SELECT pg_last_wal_replay_lsn()")) : std::nullopt;
}

History history_up_to(const Instance& instance, Lsn end) {
    auto known = instance.history();
    const auto reached = read_local_wal(instance).history.size();
    if (reached < known.size() && known[reached].begin < end) known.resize(reached);
    return known;
}

std::optional<Lsn> end_of_local_wal(const Instance& instance) {
    for (;;) {
        auto session = detach(instance);
        if (!session) return std::nullopt;
        if (const auto end = replay_everything(instance, *session)) return end;
        // The rest is probably half a record. A new server reads all WAL before its first pause,
        // and so leaves no doubt.
        Server(instance).restart(Purpose::kReplica);
    }
}

void follow_nobody(const Instance& instance) {
    if (instance.data_state() != Data::kGood)
        fail("the database in {} is missing or incomplete", instance.data.string());
    detach(instance);
}

void follow(const Instance& instance, const std::string& host, const std::string& name) {
    if (instance.data_state() != Data::kGood) {
        Server(instance).stop(Stop::kNow);
        throw Failure(
            fmt::format("the database in {} is missing or incomplete", instance.data.string()),
            Exit::kNeedsRejoin);
    }
    if (streams_already(instance, host, name)) return;
    require_room_for_wal(instance);
    const auto end = end_of_local_wal(instance);
    Upstream primary(instance, host, kFollowConnectLimit);
    if (const auto lineage = instance.control().value().lineage; lineage != primary.lineage())
        throw Failure(fmt::format("the primary {} has a different database. The system identifiers "
                                  "are {} (local) and {} (primary)",
                                  host, lineage, primary.lineage()),
                      Exit::kNeedsRejoin);
    if (is_before_restore(instance.history(), primary.history()))
        throw Failure(fmt::format("an admin has restored the database on {}", host),
                      Exit::kNeedsRejoin);
    if (require_expendable_writes(instance, primary) && has_fallen_short(instance))
        throw Failure("the local WAL is damaged, and the primary has only a part of it",
                      Exit::kNeedsRejoin);
    if (!end)
        throw Failure("the local database lacks the WAL that it needs to start",
                      Exit::kNeedsRejoin);
    primary.require_can_serve(history_up_to(instance, *end), *end);
    remove_file(instance.outside_marker());
    attach(instance, primary, name);
    forget_shortfall(instance);
}

}  // namespace hb::postgresql
