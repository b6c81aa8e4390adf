// The room on the volumes of the data and of the WAL: how much of it the suite's WAL may take, and
// what an admin can do when it runs out.
#pragma once

#include <cstdint>
#include <string>

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

inline constexpr std::uint64_t kLeastRoom = std::uint64_t{32} << 20U;

enum class Room : std::uint8_t { kEnough, kLow, kNone };
[[nodiscard]] Room room_on(const Path& place);

// The value for wal_keep_size.
[[nodiscard]] std::string wal_to_keep(const Instance& instance);

// A start needs new files, both PostgreSQL's and ours, and a new timeline needs a segment of WAL. A
// file holds the room for a few starts, and is made only while the volume can spare it.
void keep_reserve(const Instance& instance);
// Frees as much of it as one start lacks. Do not call this while clients could take that room.
void draw_on_reserve(const Instance& instance);
void drop_reserve(const Instance& instance);

// The status does not advise a rebuild that is known to fail.
void note_whether_copy_fits(const Instance& instance, bool fits);

struct RoomTrouble {
    std::string problem;  // empty: there is enough room
    std::string remedy;
};
[[nodiscard]] RoomTrouble room_trouble(const Instance& instance, bool serves);

}  // namespace hb::postgresql
