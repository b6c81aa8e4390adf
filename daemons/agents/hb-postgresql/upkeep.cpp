#include "daemons/agents/hb-postgresql/upkeep.hpp"

#include <csignal>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/examination.hpp"
#include "daemons/agents/hb-postgresql/installation.hpp"
#include "daemons/agents/hb-postgresql/restore.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"

namespace hb::postgresql {
namespace {

// PostgreSQL cancels a reader after 30 s by default.
constexpr std::int64_t kReplayStuckSeconds = 45;
constexpr std::uint64_t kReplayFarBehind = std::uint64_t{512} << 20U;
constexpr std::uint64_t kLargestOwnLog = std::uint64_t{16} << 20U;

std::string replay_trouble(const Replay& replay, const Examination& found) {
    if (replay.is_paused) return "its replay is paused. Run 'SELECT pg_wal_replay_resume()'";
    if (replay.unapplied > 0 && replay.position == found.replayed &&
        seconds_since_boot() - found.stands_since >= kReplayStuckSeconds)
        return "its replay is stuck, probably behind a long query. See pg_stat_activity";
    return replay.unapplied < kReplayFarBehind ? "" : "it has more than 512 MB of WAL to replay";
}

std::string status_line(const char* key, const std::string& text) {
    return text.empty() ? "" : fmt::format("{}={}\n", key, plain_text(text, 1000));
}

std::string restart_lines(const Instance& instance, const ConfigVerdict& config) {
    const Server server(instance);
    auto text = status_line("no_restart", why_no_restart(instance, config.mistake));
    const auto waiting =
        config.pending.empty() ? "" : fmt::format("the new value of {} needs that", config.pending);
    if (!server.has_old_programs()) return text + status_line("restart", waiting);
    // An admin may have meant the new settings for another day.
    const bool is_automatic = instance.options.upgrade != "manual" && waiting.empty();
    return text + status_line("upgraded", is_automatic ? "auto" : "manual") +
           status_line("restart", "its programs have been replaced" +
                                      (waiting.empty() ? "" : ", and " + waiting));
}

// logrotate does not know this file. The server appends to it, so it can be cut in place.
void rotate_own_log(const Instance& instance) {
    std::error_code missing;
    if (instance.log.parent_path() != instance.own ||
        std::filesystem::file_size(instance.log, missing) < kLargestOwnLog || missing)
        return;
    duplicate(instance.log, instance.log.string() + ".1", Twin::kCopy);
    std::filesystem::resize_file(instance.log, 0);
}

bool has_crashed_without_room(const Instance& instance) {
    const auto control = instance.control();
    return control && control->state == ClusterState::kInProduction &&
           room_on(instance.data / "pg_wal") == Room::kNone;
}

}  // namespace

std::string why_no_restart(const Instance& instance, const std::string& mistake) {
    if (!instance.missing.empty()) return instance.missing;
    if (Server(instance).has_old_programs() &&
        (instance.options.packages_change || is_half_installed(instance.program("postgres"))))
        return "the package manager has not finished";
    return mistake;
}

Upkeep upkeep_of(const Instance& instance, bool answers, const std::optional<Replay>& replay) {
    const Server server(instance);
    Words problems;
    bool roles_need_repair = false;
    bool has_chores = is_archiving_due(instance);
    if (auto trouble = archiving_trouble(instance); !trouble.empty())
        problems.push_back(std::move(trouble));
    if (auto left = forgotten_restore(instance); !left.empty()) problems.push_back(std::move(left));
    std::string text;
    std::string unready;
    std::string weakness;
    if (const auto running = server.find();
        running && running->phase == Phase::kOpen && server.note()) {
        const auto found = last_examination(instance);
        has_chores = has_chores || (answers && found.is_due) || lacks_access_lines(instance) ||
                     lacks_include(instance);
        unready = found.config.mistake.empty() ? found.unready : found.config.mistake;
        if (unready.empty() && replay) unready = replay_trouble(*replay, found);
        if (!found.problem.empty()) problems.push_back(found.problem);
        weakness = found.weakness;
        roles_need_repair = found.roles_need_repair;
        text = status_line("server", server.identity()) + restart_lines(instance, found.config) +
               trait_lines(instance);
    } else if (!running && has_crashed_without_room(instance)) {
        unready = "the disk holding its WAL is full";
    }
    if (weakness.empty() && has_unarchived(instance))
        weakness = fmt::format("{} has WAL from its time as the primary that is not archived yet",
                               instance.options.node);
    text += status_line("weakness", weakness);
    if (replay) text += fmt::format("unapplied={}\n", replay->unapplied);
    text += unready.empty() ? "ready=yes\n" : status_line("unready", unready);
    return {text + (has_chores ? "chores=yes\n" : ""), problems, has_chores, roles_need_repair,
            unready.empty()};
}

void tend(const Instance& instance, const std::string& password) {
    const Lock only_one(instance.own / "tending");
    const Server server(instance);
    const auto is_own_and_open = [&] {
        const auto running = server.find();
        return running && running->phase == Phase::kOpen && server.note() &&
               !is_present(instance.promotion_marker()) && !is_present(instance.rejoin_marker());
    };
    const auto refresh = [&] {
        if (is_own_and_open() && !is_being_written(instance) && refresh_configuration(instance))
            server.signal(SIGHUP);
    };
    refresh();  // also because the room for the WAL changes
    if (is_own_and_open()) keep_reserve(instance);
    try {
        if (is_own_and_open()) examine(instance, server.note().value_or(ServerNote{}), password);
    } catch (const Failure& trouble) {
        // A promotion or a stop may come at any time, and the status reports a silent server.
        fmt::print("{}\n", trouble.what());
    }
    rotate_own_log(instance);
    if (!is_archiving_due(instance)) return;
    archive_unarchived(instance);
    if (!shares_unarchived(instance)) refresh();
}

}  // namespace hb::postgresql
