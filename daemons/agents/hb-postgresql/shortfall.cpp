#include "daemons/agents/hb-postgresql/shortfall.hpp"

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/progress.hpp"
#include "daemons/agents/hb-postgresql/replica.hpp"
#include "daemons/agents/hb-postgresql/wal_files.hpp"

namespace hb::postgresql {
namespace {

Path shortfall_marker(const Instance& instance) {
    return instance.own / "fell-short";
}

void require_no_shortfall(const Instance& instance, Lsn reached, bool is_end_of_wal) {
    const Lsn wanted = instance.options.acknowledged.value_or(0);
    if (reached >= wanted) return;
    Settings record{{"base", identity_of(instance.data / "base")},
                    {"own", identity_of(instance.own)}};
    if (is_end_of_wal) {
        record["reached"] = std::to_string(reached);
        record["pages_end"] = std::to_string(read_local_wal(instance).end);
    }
    write_text(shortfall_marker(instance), settings_text(record));
    fail(
        "the WAL in {} is damaged: the recovery ends at {}, but commits were acknowledged up to {}",
        instance.data.string(), lsn_text(reached), lsn_text(wanted));
}

// Returns nothing if the standby cannot be asked. It stops waiting once the replay is far enough.
std::optional<Lsn> replayed_position(const Instance& instance, Lsn wanted) {
    const Server server(instance);
    Progress progress(instance);
    progress.await([&] {
        return server.require_running().phase == Phase::kOpen || progress.stands_still_for(2s);
    });
    if (server.require_running().phase != Phase::kOpen) return std::nullopt;
    auto session = server.connect(1s);
    const auto position = [&] {
        return parse_lsn(session.value("SELECT pg_last_wal_replay_lsn()"));
    };
    if (const auto now = position(); now >= wanted) return now;
    std::ignore = replay_everything(instance, session);
    return position();
}

}  // namespace

void require_replay_reaches(const Instance& instance) {
    if (!instance.options.acknowledged) return;
    std::optional<Lsn> reached;
    try {
        reached = replayed_position(instance, *instance.options.acknowledged);
    } catch (const Failure&) {
        return;
    }
    if (reached) require_no_shortfall(instance, *reached, /*is_end_of_wal=*/true);
}

void require_timeline_reaches(const Instance& instance) {
    require_no_shortfall(instance, instance.history().back().begin, /*is_end_of_wal=*/false);
}

bool has_fallen_short(const Instance& instance) {
    return !instance.current(shortfall_marker(instance)).empty();
}

// Other pages mean that an admin has brought the WAL back, and the next recovery will tell.
DataHistory as_far_as_recovered(const Instance& instance, DataHistory history) {
    const auto record = instance.current(shortfall_marker(instance));
    const auto reached = whole_number<Lsn>(value_of(record, "reached"));
    if (!reached || value_of(record, "pages_end") != std::to_string(history.end)) return history;
    history.end = *reached;
    while (history.timelines.size() > 1 && history.timelines.back().begin >= history.end)
        history.timelines.pop_back();
    return history;
}

void forget_shortfall(const Instance& instance) {
    remove_file(shortfall_marker(instance));
}

}  // namespace hb::postgresql
