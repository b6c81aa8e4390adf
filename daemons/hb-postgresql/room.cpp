#include "daemons/hb-postgresql/room.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

namespace hb::postgresql {
namespace {

constexpr std::uint64_t kAmpleRoom = std::uint64_t{10} << 30U;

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
std::string way_out_for_data(const Path& wal, Room room, bool serves) {
    if (serves || room == Room::kLow)
        return "enlarge that volume, or drop tables that you do not need. Never delete files in "
               "the data directory";
    // A replay needs the room before it comes to the DROP TABLE.
    return fmt::format(
        "enlarge that volume, or delete files outside the data directory. {}If another node is the "
        "primary and has less data now, run 'hactl data rebuild --delete-first' for a smaller copy",
        room_on(wal) == Room::kNone ? how_to_move(wal) + ". " : "");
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
                  : way_out_for_data(wal, room, serves)};
}

}  // namespace hb::postgresql
