#include "daemons/agents/hb-postgresql/room.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <tuple>

namespace hb::postgresql {
namespace {

constexpr std::uint64_t kAmpleRoom = std::uint64_t{10} << 30U;
constexpr std::uint64_t kForSmallFiles = std::uint64_t{1} << 20U;
constexpr const char* kReserveFile = "pgsql_tmp.reserve";  // backups and rewinds skip such names

// It is empty, so it needs no block.
Path misfit_marker(const Instance& instance) {
    return instance.own / "copy-does-not-fit";
}

std::vector<Path> places_of_reserve(const Instance& instance) {
    if (on_one_mount(instance.own, instance.data)) return {instance.own};
    return {instance.own, instance.data};
}

std::uint64_t room_for_start(const Instance& instance, const Path& place) {
    const auto wal = instance.data / "pg_wal";
    std::uint64_t segment = 0;
    for (const auto& name : on_one_mount(place, wal) ? names_in(wal) : std::vector<std::string>())
        if (segment == 0 && name.size() == 24) segment = size_of(wal / name);
    return kForSmallFiles + segment;
}

// After a copy, the link leads to a directory below the one that the admin has made.
std::string how_to_move(const Path& wal) {
    std::error_code unknown;
    const auto real = std::filesystem::weakly_canonical(wal, unknown);
    return fmt::format(
        "Or run 'hactl maintenance on', stop PostgreSQL there, move the WAL to another volume with "
        "'mv -T {} NEW' and 'ln -sfn NEW {}', and run 'hactl maintenance off'. Never delete files "
        "of the WAL",
        (unknown ? wal : real).string(), wal.string());
}

// TRUNCATE is no way out, because it makes new files first.
std::string way_out_for_data(const Instance& instance, Room room, bool serves) {
    if (serves || room == Room::kLow)
        return "enlarge that volume, or drop tables that you do not need. Never delete files in "
               "the data directory";
    // A replay needs the room before it comes to the DROP TABLE.
    const auto wal = instance.data / "pg_wal";
    return fmt::format(
        "enlarge that volume, or delete files outside the data directory. {}{}",
        room_on(wal) == Room::kNone ? how_to_move(wal) + ". " : "",
        is_present(misfit_marker(instance))
            ? "A new copy did not fit even without the old one, so another rebuild helps only "
              "after you have dropped tables on the primary"
            : "If another node is the primary and has less data now, run 'hactl data rebuild "
              "--delete-first' for a smaller copy");
}

}  // namespace

Room room_on(const Path& place) {
    std::error_code unknown;
    const auto space = std::filesystem::space(place, unknown);
    if (unknown) return Room::kEnough;
    if (space.available < kLeastRoom) return Room::kNone;
    return space.available < std::min<std::uint64_t>(space.capacity / 10, kAmpleRoom)
               ? Room::kLow
               : Room::kEnough;
}

// The WAL that is there counts as room, so that the value does not follow its own effect. It is
// rounded, so that the settings stay the same from one call to the next.
std::string wal_to_keep(const Instance& instance) {
    constexpr std::uint64_t kShare = 8;
    constexpr std::uint64_t kMost = std::uint64_t{1} << 30U;
    const auto wal = instance.data / "pg_wal";
    const auto room = free_bytes(wal);
    const auto bytes = room / kShare >= kMost ? kMost : (room + bytes_below(wal)) / kShare;
    return bytes >= kMost ? "1GB" : fmt::format("{}MB", std::bit_floor(bytes >> 20U));
}

void keep_reserve(const Instance& instance) {
    if (room_on(instance.data) != Room::kNone) note_whether_copy_fits(instance, true);
    for (const auto& place : places_of_reserve(instance)) {
        const auto wanted = 2 * room_for_start(instance, place);
        const auto path = place / kReserveFile;
        if (size_of(path) >= wanted || room_on(place) != Room::kEnough ||
            free_bytes(place) < kLeastRoom + (4 * wanted))
            continue;
        const runtime::UniqueFd file(
            ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
        // Not every file system can do this.
        std::ignore = ::fallocate(file.get(), 0, 0, static_cast<off_t>(wanted));
    }
}

void draw_on_reserve(const Instance& instance) {
    for (const auto& place : places_of_reserve(instance)) {
        const auto needed = room_for_start(instance, place);
        const auto room = free_bytes(place);
        const auto path = place / kReserveFile;
        const auto held = size_of(path);
        if (room >= needed || held == 0) continue;
        const runtime::UniqueFd file(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
        // A journal gives the blocks back only with its next commit.
        if (::ftruncate(file.get(), static_cast<off_t>(held - std::min(held, needed - room))) == 0)
            std::ignore = ::fsync(file.get());
    }
}

void drop_reserve(const Instance& instance) {
    for (const auto& place : places_of_reserve(instance))
        remove_file(place / kReserveFile);
}

// Only advice depends on it, so it is worth no failure.
void note_whether_copy_fits(const Instance& instance, bool fits) {
    const auto marker = misfit_marker(instance);
    std::ignore = fits ? ::unlink(marker.c_str()) : ::mknod(marker.c_str(), S_IFREG | 0600, 0);
}

RoomTrouble room_trouble(const Instance& instance, bool serves) {
    const auto wal = instance.data / "pg_wal";
    const bool is_of_wal = room_on(wal) > room_on(instance.data);
    const auto& place = is_of_wal ? wal : instance.data;
    const Room room = room_on(place);
    if (room == Room::kEnough) return {};
    return {
        fmt::format("the disk holding {} {}: {} MB are free", place.string(),
                    room == Room::kNone ? "is full" : "is filling up", free_bytes(place) >> 20U),
        is_of_wal ? "enlarge that volume. " + how_to_move(wal)
                  : way_out_for_data(instance, room, serves)};
}

}  // namespace hb::postgresql
