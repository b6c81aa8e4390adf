// The state of a mirror: a disk that the kernel replicates by itself, as DRBD does
// (docs/internals/protocol.md, D13 to D19).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/fields.hpp"

namespace hb {

// The instance that stands for every resource of drbd.conf.
inline constexpr std::string_view kAllOfDrbd = "all";

// The numbers of both enums travel between nodes. They are ordered from worse to better.
enum class DiskState : std::uint8_t {
    kUnknown,
    kDown,  // the resource is not up
    kDiskless,
    kInconsistent,
    kOutdated,
    kConsistent,  // DRBD cannot tell whether the peer has newer data
    kUpToDate,
};
HB_VALUES(DiskState, kUnknown, kUpToDate)
enum class MirrorLink : std::uint8_t { kUnknown, kStandAlone, kConnecting, kConnected };
HB_VALUES(MirrorLink, kUnknown, kConnected)

// With several volumes, each member tells the worst of them.
struct MirrorState {
    DiskState disk{};
    DiskState peer_disk{};
    MirrorLink link{};
    bool peer_is_primary = false;
    bool is_frozen = false;       // writes wait for the fence-peer handler
    bool has_own_writes = false;  // it has been primary without its peer, and is not connected

    [[nodiscard]] bool is_connected() const { return link == MirrorLink::kConnected; }
    // Both copies are equal, and every write goes to both.
    [[nodiscard]] bool is_in_sync() const {
        return is_connected() && disk == DiskState::kUpToDate && peer_disk == DiskState::kUpToDate;
    }
    HB_FIELDS(MirrorState, HB_F(disk, OrUnknown{}), HB_F(peer_disk, OrUnknown{}),
              HB_F(link, OrUnknown{}), HB_F(peer_is_primary), HB_F(is_frozen), HB_F(has_own_writes))
};

// The suite's standing answer to DRBD's question whether this node may go on without its peer.
enum class PeerVerdict : std::uint8_t {
    kAwaited,    // writes wait for the peer
    kAbandoned,  // this node has given its disk up, so that a frozen group can stop
    kStale,      // the peer has gone on without this copy
    // The others let this node go on alone, and say why it may.
    kInconsistent,
    kOutdated,
    kUnreachable,
    kFenced,
};
HB_VALUES(PeerVerdict, kAwaited, kFenced)
[[nodiscard]] inline bool releases(std::optional<PeerVerdict> verdict) {
    return verdict >= PeerVerdict::kInconsistent;
}

[[nodiscard]] const char* to_string(DiskState disk);  // as DRBD writes it: "UpToDate"
[[nodiscard]] const char* to_string(MirrorLink link);
[[nodiscard]] const char* to_string(PeerVerdict verdict);

// The inverse of to_string() for these three.
template <typename Enum>
[[nodiscard]] std::optional<Enum> mirror_value(std::string_view word) {
    constexpr Values<Enum> kAll = values_of(Enum{});
    for (auto number = unsigned(kAll.first); number <= unsigned(kAll.last); ++number)
        if (word == to_string(static_cast<Enum>(number))) return static_cast<Enum>(number);
    return std::nullopt;
}

}  // namespace hb
