#include "daemons/agents/hb-postgresql/wal_files.hpp"

#include <algorithm>
#include <ranges>

#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

// docs/reference/promises.md states both limits.
constexpr std::uint64_t kKeptOfOneRewind = std::uint64_t{256} << 20U;
constexpr std::uint64_t kKeptOfAllRewinds = std::uint64_t{512} << 20U;
constexpr std::string_view kRewoundPrefix = "rewound-";

class WalDirectory {
  public:
    explicit WalDirectory(const Instance& instance)
        : path_(instance.data / "pg_wal"), names_(names_in(path_)) {
        for (const auto& name : names_)
            if (const auto sizes =
                    parse_wal_sizes(name.size() == 24 ? head_of(path_ / name) : "")) {
                sizes_ = *sizes;
                break;
            }
    }

    [[nodiscard]] Lsn segment_bytes() const { return sizes_.segment; }
    [[nodiscard]] Lsn segment_of(Lsn position) const {
        return position - (position % sizes_.segment);
    }
    [[nodiscard]] Path file(const Timeline& timeline, Lsn segment) const {
        return path_ / wal_file_name(timeline.number, segment, sizes_.segment);
    }
    // A file that was made in advance, or recycled, has the name but not the WAL.
    [[nodiscard]] bool has(const Timeline& timeline, Lsn segment) const {
        const auto path = file(timeline, segment);
        return std::ranges::binary_search(names_, path.filename().string()) &&
               is_wal_page(head_of(path), segment);
    }
    [[nodiscard]] Lsn end_in(const Timeline& timeline, Lsn segment) const {
        const auto path = file(timeline, segment);
        Lsn written = 0;
        for (Lsn step = sizes_.segment / 2; step >= sizes_.page; step /= 2)
            if (is_wal_page(head_of(path, written + step), segment + written + step))
                written += step;
        return end_in_wal_page(read_text(path, written, sizes_.page).value_or(""),
                               segment + written);
    }

  private:
    static std::string head_of(const Path& path, Lsn offset = 0) {
        return read_text(path, offset, kLongWalHeaderBytes).value_or("");
    }

    Path path_;
    std::vector<std::string> names_;
    WalSizes sizes_;
};

// Like a recovery, this ends at the first gap, and never returns to an earlier timeline.
LocalWal wal_from(const Instance& instance, Lsn checkpoint) {
    const WalDirectory directory(instance);
    LocalWal wal{instance.history(), checkpoint};
    std::size_t reached = 0;  // the number of timelines
    const auto go_on_to = [&](Lsn segment) {
        for (auto count = wal.history.size(); count > 0 && count >= reached; --count)
            if (directory.has(wal.history[count - 1], segment)) {
                reached = count;
                return true;
            }
        return false;
    };
    Lsn segment = directory.segment_of(checkpoint);
    if (go_on_to(segment)) {
        while (go_on_to(segment + directory.segment_bytes()))
            segment += directory.segment_bytes();
        wal.history.resize(reached);
        // A standby fetches the segment of a fork once more, from its beginning. Until it is
        // through, the file of the parent timeline has more.
        Lsn limit = ~Lsn{0};
        for (const auto& timeline : wal.history | std::views::reverse) {
            if (limit > wal.end && directory.has(timeline, segment))
                wal.end = std::max(wal.end, std::min(limit, directory.end_in(timeline, segment)));
            limit = timeline.begin;
        }
    }
    while (wal.history.size() > 1 && wal.history.back().begin >= wal.end)
        wal.history.pop_back();
    return wal;
}

Lsn checkpoint_of(const Instance& instance) {
    const auto control = instance.control();
    if (!control) fail("{}/global/pg_control is missing or damaged", instance.data.string());
    return control->checkpoint;
}

// The database itself needs the disk more, so the kept WAL takes at most half of the free room.
void make_room_for_wal(const Instance& instance, const Path& wanted, std::uint64_t bytes) {
    std::vector<Path> earlier;
    std::uint64_t kept = 0;
    for (const auto& name : names_in(instance.own))
        if (const auto path = instance.own / name; name.starts_with(kRewoundPrefix) &&
                                                   path != wanted &&
                                                   std::filesystem::is_directory(path)) {
            earlier.push_back(path);
            kept += bytes_below(path);
        }
    std::ranges::sort(earlier, {},
                      [](const Path& path) { return std::filesystem::last_write_time(path); });
    const auto limit = std::min(kKeptOfAllRewinds, (free_bytes(instance.own) / 2) + (kept / 2));
    for (const auto& oldest : earlier) {
        if (kept + bytes <= limit) break;
        kept -= bytes_below(oldest);
        std::filesystem::remove_all(oldest);
    }
}

}  // namespace

LocalWal read_local_wal(const Instance& instance) {
    // A checkpoint removes the segments before it, which would look like a gap.
    for (;;) {
        const Lsn checkpoint = checkpoint_of(instance);
        auto wal = wal_from(instance, checkpoint);
        if (checkpoint_of(instance) == checkpoint) return wal;
    }
}

WalTail read_wal_tail(const Instance& instance, const LocalWal& wal) {
    const WalDirectory directory(instance);
    const Lsn segment = directory.segment_of(wal.end - 1);
    const Lsn size = std::min(wal.end - segment, 8 * kWalPageBytes);
    const Lsn begin = wal.end - size;
    return {
        begin, directory.segment_bytes(),
        read_text(directory.file(wal.history.back(), segment), begin - segment, size).value_or("")};
}

std::string keep_wal_after(const Instance& instance, Lsn fork) {
    const WalDirectory directory(instance);
    const auto wal = read_local_wal(instance);
    const auto first_timeline = timeline_at(wal.history, fork);
    std::vector<Path> files;
    std::uint64_t kept = 0;
    // If any of these writes were acknowledged, they are the earliest.
    for (Lsn segment = directory.segment_of(fork); segment < wal.end && kept < kKeptOfOneRewind;
         segment += directory.segment_bytes()) {
        const auto before = files.size();
        for (const auto& timeline : wal.history)
            if (timeline.number >= first_timeline && directory.has(timeline, segment))
                files.push_back(directory.file(timeline, segment));
        if (files.size() > before)
            kept +=
                std::min(wal.end, segment + directory.segment_bytes()) - std::max(fork, segment);
    }
    // A rejoin that is repeated finds the same name.
    const auto place = instance.own / fmt::format("{}{}-{:X}-{:X}", kRewoundPrefix,
                                                  wal.history.back().number, fork, wal.end);
    make_room_for_wal(instance, place, files.size() * directory.segment_bytes());
    if (const auto number = wal.history.back().number; number > 1)
        files.push_back(instance.data / "pg_wal" / history_file_name(number));
    make_directory(place);
    for (const auto& file : files)
        copy_into(place, file);
    return fmt::format("{} bytes of WAL after position {} were discarded, and {} are kept in {}",
                       wal.end - fork, lsn_text(fork), kept, place.string());
}

}  // namespace hb::postgresql
