#include "daemons/agents/hb-postgresql/preparation.hpp"

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/credentials.hpp"
#include "daemons/agents/hb-postgresql/progress.hpp"

namespace hb::postgresql {
namespace {

constexpr Milliseconds kShortRound = 500ms;
// Without new WAL, a replica says only every 10 s how far it has replayed.
constexpr Milliseconds kReplayStandsStill = 12s;

// Returns false if the replay is stuck. The promotion then ends the query that holds it up.
bool await_replay(const Instance& instance, Connection& session, const std::string& token) {
    const auto behind = fmt::format(
        "SELECT max('{}' - replay_lsn) FROM pg_stat_replication WHERE usename = '{}' AND "
        "sync_priority > 0",
        session.value("SELECT pg_current_wal_flush_lsn()"), stream_role_of(token));
    const auto bytes_left = [&] {
        return whole_number<std::uint64_t>(session.value(behind)).value_or(0);
    };
    const auto total = bytes_left();
    auto left = total;
    for (auto moved_at = runtime::now(); !wait_until(1s, [&] { return bytes_left() == 0; });) {
        if (const auto now = bytes_left(); std::exchange(left, now) != now) {
            moved_at = runtime::now();
            report_advance(instance, "catch-up", total - std::min(total, left), total);
        }
        if (runtime::now() >= moved_at + kReplayStandsStill) return false;
    }
    return true;
}

}  // namespace

// Clients change more pages during each round. Another one helps as long as the rounds get shorter.
void prepare_stop(const Instance& instance) {
    const Server server(instance);
    const auto note = server.note();
    if (!note || note->token.empty())
        fail("ha-suite has not promoted the server in {}", instance.data.string());
    auto session = server.connect(5s);
    bool replica_replays = true;
    for (Duration before = kUnlimited;;) {
        const auto began = runtime::now();
        checkpoint(instance, session);
        replica_replays = replica_replays && await_replay(instance, session, note->token);
        const Duration took = runtime::now() - began;
        if (took < kShortRound || took > before / 4 * 3) return;
        before = took;
    }
}

}  // namespace hb::postgresql
