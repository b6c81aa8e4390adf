#include "daemons/agents/hb-postgresql/status_session.hpp"

#include "common/runtime/process_stat.hpp"

namespace hb::postgresql {
namespace {

// Such a command locks the database, and then waits 5 s for its sessions to end. Every change of
// the catalogs moves a position in the WAL.
constexpr const char* kPreparePulse =
    "PREPARE pulse AS SELECT EXISTS (SELECT FROM pg_lock_status() WHERE locktype = 'object' AND "
    "classid = 'pg_database'::regclass AND objid = {} AND mode IN ('AccessExclusiveLock', "
    "'ShareLock')), concat_ws(' ', pg_conf_load_time(), CASE WHEN pg_is_in_recovery() THEN "
    "concat_ws(' ', pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn(), "
    "pg_is_wal_replay_paused(), "
    "(SELECT concat(pid, status, written_lsn) FROM pg_stat_get_wal_receiver())) ELSE concat_ws(' "
    "', "
    "pg_current_wal_insert_lsn(), pg_current_wal_flush_lsn(), (SELECT string_agg(concat_ws(' ', "
    "pid, "
    "flush_lsn), ' ') FROM pg_stat_get_wal_senders())) END)";

}  // namespace

Connection& StatusSession::of(const Server& server) {
    if (connection_) return *connection_;
    postmaster_ = server.require_running().pid;
    is_prepared_ = false;
    return connection_.emplace(server.connect(1s));
}

std::string StatusSession::pulse() {
    // A session outlives its postmaster, and answers although that lets no client in.
    const auto postmaster = runtime::read_process_stat(postmaster_);
    if (connection_ && postmaster && postmaster->is_alive() && postmaster->state != 'T') {
        try {
            // The end of this session should not become the server's last error.
            if (!std::exchange(is_prepared_, true))
                connection_->ask(
                    fmt::format(kPreparePulse,
                                connection_->value("SET log_min_messages = panic; SELECT oid FROM "
                                                   "pg_database WHERE datname = 'postgres'")));
            if (auto row = connection_->row("EXECUTE pulse", 2); row[0] != "t")
                return std::move(row[1]);
        } catch (const Failure&) {
            close();  // the status connects again, and says what is wrong
        }
    }
    close();
    return "";
}

}  // namespace hb::postgresql
