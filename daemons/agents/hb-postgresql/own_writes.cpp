#include "daemons/agents/hb-postgresql/own_writes.hpp"

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/server.hpp"
#include "daemons/agents/hb-postgresql/stamp.hpp"
#include "daemons/agents/hb-postgresql/wal_files.hpp"

namespace hb::postgresql {
namespace {

constexpr const char* kEndFile = "ha-suite.end";

DataHistory for_comparison(const History& history, Lsn end) {
    DataHistory plain{.end = end};
    for (const auto& timeline : history) {
        plain.timelines.push_back({timeline.number, timeline.begin, timeline.token});
        if (timeline.outside_from && *timeline.outside_from < end)
            plain.timelines.push_back({timeline.number, *timeline.outside_from, ""});
    }
    return plain;
}

[[noreturn]] void keep_copy(Exit code, const std::string& reason) {
    throw Failure(reason + ". Save what you need, then run 'hactl data rebuild' on this node",
                  code);
}

std::optional<DataHistory> readable_history(const Instance& instance) {
    try {
        if (instance.control() && !names_in(instance.data / "pg_wal").empty() &&
            !instance.lacks_backup_wal())
            return history_of_copy(instance);
    } catch (const Failure& damage) {
        fmt::print("{}\n", damage.what());
    }
    return std::nullopt;
}

// Returns nothing if either side no longer has that WAL.
std::optional<bool> has_same_wal(const Upstream& primary, const WalTail& tail) {
    // A new timeline begins with a copy of its parent's last segment, which may then be renamed.
    const auto timeline = timeline_at(primary.history(), tail.begin | (tail.segment_bytes - 1));
    const auto theirs = primary.connect_for_sql().value(
        fmt::format("SELECT encode(pg_read_binary_file('pg_wal/{}', {}, {}, true), 'hex')",
                    wal_file_name(timeline, tail.begin, tail.segment_bytes),
                    tail.begin % tail.segment_bytes, tail.bytes.size()));
    if (theirs.empty()) return std::nullopt;
    std::string ours;
    for (const char byte : tail.bytes)
        ours += fmt::format("{:02x}", static_cast<unsigned char>(byte));
    return ours == theirs;
}

// Clones write different records at the same positions of one timeline. Only the WAL itself, with
// its times and checksums, tells a clone that has written less from a replica that lags.
void require_no_clone(const Instance& instance, const Upstream& primary) {
    const auto wal = read_local_wal(instance);
    if (!is_before_suite(wal.history)) return;
    if (!has_same_wal(primary, read_wal_tail(instance, wal))
             .value_or(!Server(instance).ran_outside()))
        keep_copy(Exit::kNeedsAdmin, fmt::format("the local database and the one on {} have the "
                                                 "same origin, but were used separately",
                                                 primary.host()));
}

}  // namespace

std::optional<Lsn> outside_from(const Instance& instance, const Timeline& timeline) {
    if (timeline.token.empty() || !Server(instance).ran_outside()) return std::nullopt;
    Lsn known = timeline.begin;
    // A replica may have heard of a position that it had not reached.
    if (timeline.node != instance.options.node) return known;
    for (const auto& position :
         {read_stamp(instance).acknowledged,
          parse_data_position(read_text(instance.data / kEndFile).value_or(""))})
        if (position && position->token == timeline.token)
            known = std::max(known, position->offset);
    return known;
}

// A planned move must not wait for the disk here. Without the note, an admin is asked.
void note_end_of_primary(const Instance& instance) {
    const auto wal = read_local_wal(instance);
    const auto& last = wal.history.back();
    write_text(instance.data / kEndFile, to_string(DataPosition{last.number, last.token, wal.end}),
               Lasting::kUntilReboot);
}

DataHistory history_of_copy(const Instance& instance) {
    auto wal = read_local_wal(instance);
    auto& last = wal.history.back();
    // A promotion that was killed has not marked its timeline yet.
    const auto promotion = instance.current(instance.promotion_marker());
    const auto before = whole_number<std::uint32_t>(value_of(promotion, "timeline"));
    const bool is_unmarked =
        before && last.number > *before && last.token.empty() && wal.history.size() > 1;
    if (is_unmarked) last.token = value_of(promotion, "token");
    auto& written = wal.history[wal.history.size() - (is_unmarked ? 2 : 1)];
    if (const auto from = outside_from(instance, written)) written.outside_from = from;
    return for_comparison(wal.history, wal.end);
}

std::optional<Lsn> require_expendable_writes(const Instance& instance, const Upstream& primary) {
    // A rejoin that was interrupted has passed this test, and another database is kept anyway.
    const auto control = instance.control();
    if (!instance.current(instance.rejoin_marker()).empty() ||
        (control && control->lineage != primary.lineage()))
        return std::nullopt;
    const auto theirs = for_comparison(primary.history(), ~Lsn{0});
    const auto acknowledged = read_stamp(instance).acknowledged;
    const auto own = readable_history(instance);
    if (!own) {
        if (acknowledged && !has_reached(theirs, *acknowledged))
            keep_copy(Exit::kNeedsAdmin,
                      fmt::format("the local database is damaged, but it had acknowledged commits "
                                  "that are missing on {}",
                                  primary.host()));
        return std::nullopt;
    }
    const auto loss = loss_by_rewind(*own, acknowledged, theirs);
    if (loss == RewindLoss::kNothing) {
        require_no_clone(instance, primary);
        return std::nullopt;
    }
    const Lsn fork = fork_offset(*own, theirs);
    if (loss == RewindLoss::kAcknowledged)
        throw Failure(fmt::format("the local database has acknowledged commits after position {} "
                                  "that are missing on {}",
                                  lsn_text(fork), primary.host()),
                      Exit::kPrimaryLostWrites);
    if (Server(instance).ran_outside())
        keep_copy(Exit::kNeedsAdmin,
                  fmt::format("the local database was used outside ha-suite, so it may contain "
                              "changes that {} does not have",
                              primary.host()));
    if (loss == RewindLoss::kUnexplained)
        keep_copy(Exit::kNeedsAdmin,
                  fmt::format("the local database has writes after position {} that are missing on "
                              "{}, and one of the two was promoted or restored outside ha-suite",
                              lsn_text(fork), primary.host()));
    return fork;
}

}  // namespace hb::postgresql
