#include "daemons/agents/hb-postgresql/stand_in.hpp"

#include <csignal>

#include "daemons/agents/hb-postgresql/progress.hpp"

namespace hb::postgresql {
namespace {

// A position beyond the WAL would also confirm later commits, when a replica counts again.
constexpr const char* kLook =
    "SELECT pg_current_wal_flush_lsn(), EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE "
    "wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay'))";

void confirm_until_checkpointer_listens(const Instance& instance, Connection& session,
                                        Connection& stream) {
    Progress progress(instance);
    for (;;) {
        const auto row = session.row(kLook, 2);
        if (row[1] == "t") return;
        stream.confirm(parse_lsn(row[0]).value_or(0), 50ms);
        progress.look();
    }
}

}  // namespace

void stand_in_for_replica(const Instance& instance, Connection& session, const Part& alone) {
    const Server server(instance);
    const auto load = [&](const Part& part) {
        configure(instance, part);
        server.signal(SIGHUP);
    };
    try {
        auto stream = server.connect(5s, std::string(kStandIn), std::string(session.database()),
                                     {{"replication", "database"}});
        stream.send("START_REPLICATION " + session.value("SELECT pg_current_wal_flush_lsn()"));
        Part part = alone;
        part.waits_for = kStandIn;
        load(part);
        confirm_until_checkpointer_listens(instance, session, stream);
    } catch (const Failure& trouble) {
        fmt::print("{}\n", trouble.what());  // the commits pass when the checkpoint ends
    }
    load(alone);
}

}  // namespace hb::postgresql
