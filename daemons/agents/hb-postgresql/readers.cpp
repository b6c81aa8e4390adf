#include "daemons/agents/hb-postgresql/readers.hpp"

#include <csignal>

namespace hb::postgresql {

void BlockingReaders::end() {
    // Every transaction has a lock on its own ID.
    constexpr const char* kEndTransactions =
        "SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL) WHERE backend_type = "
        "'client backend' AND pid <> pg_backend_pid() AND EXISTS (SELECT FROM "
        "pg_stat_get_activity(NULL) WHERE backend_type = 'startup' AND (wait_event_type IN "
        "('Lock', 'BufferPin') OR wait_event LIKE 'RecoveryConflict%')) AND pid IN (SELECT pid "
        "FROM pg_lock_status())";
    if (!usual_time_.has_passed()) return;
    const auto running = server_.find();
    if (!running || running->phase != Phase::kOpen) return;
    try {
        if (!session_) session_.emplace(server_.connect(500ms));
        session_->ask(kEndTransactions);
    } catch (const Failure&) {
        session_.reset();
        // The readers may have taken all connections.
        if (connect_time_.has_passed() && !server_.is_primary())
            for (const int pid : server_.children(Child::kSession))
                ::kill(pid, SIGTERM);
    }
}

}  // namespace hb::postgresql
