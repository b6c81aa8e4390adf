// The lines of `drbdsetup events2`, of DRBD 8.4 and 9, and the conclusions from them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/model/mirror.hpp"

namespace hb::drbd {

using Words = std::vector<std::string>;

struct Device {
    unsigned volume = 0;
    unsigned minor = 0;
};

struct Peer {
    unsigned id = 0;
    bool stands_alone = false;
};

// The state of some resources, taken as one.
struct State {
    MirrorState mirror;  // without has_own_writes, which no event tells
    bool has_primary = false;
    bool is_all_primary = false;
    bool is_detached = false;               // every disk is gone, and not only on its way out
    std::uint64_t behind = 0;               // bytes
    std::optional<std::uint32_t> progress;  // of a resync to this node, in per cent
    std::vector<Device> devices = {};
    std::vector<Peer> peers = {};  // without those that have no disk on purpose
};

// `events` is the output of `events2 --now`. A resource that it does not have is down.
[[nodiscard]] State state_of(std::string_view events, const Words& resources);
// Returns the resources in `events` that an instance of haresources stands for.
[[nodiscard]] Words resources_in(std::string_view events, std::string_view instance);
// Returns a word that differs for any two states which the suite has to tell apart.
[[nodiscard]] std::string state_word(const State& state);
// The lines of the driver's status for this state (docs/interfaces/drivers.md).
[[nodiscard]] std::string status_lines(const State& state);

// Is this the last line of the state with which `events2` begins?
[[nodiscard]] bool ends_first_state(std::string_view line);
// May this later line change the state of one of these resources?
[[nodiscard]] bool concerns(std::string_view line, const Words& resources);

// `identifiers` is the output of `drbdadm get-gi`. DRBD keeps a bitmap identifier from the first
// moment at which a node is primary without its peer, until the peer has been resynchronized.
[[nodiscard]] bool has_own_writes(std::string_view identifiers);

// The exit code of the fence-peer handler. Returns nothing while the handler has to wait.
[[nodiscard]] std::optional<int> handler_exit(std::optional<PeerVerdict> verdict,
                                              const State& state);

}  // namespace hb::drbd
