// hb-resource <-> hb-fence, as values. hb-resource says which nodes have to be off, hb-fence how
// far it is. State, not messages: whoever is new is told everything, and to be told twice is
// harmless.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/ipc/admin.hpp"
#include "common/model/ids.hpp"

namespace hb::ipc {

// ---- hb-resource to hb-fence

struct FenceWish {
    NodeId peer{};
    std::uint64_t generation = 0;  // newest known of it: what a confirmation is for
    Duration delay{};              // before the first try
    std::string why;               // for people
    Duration patience{};           // as `delay`, but it ends when a device says "off" (G15, G16)
    HB_FIELDS(FenceWish, HB_F(peer), HB_F(generation), HB_F(delay), HB_F(why), HB_F(patience))
};
struct HeardNode {
    NodeId peer{};
    std::uint64_t generation = 0;
    HB_FIELDS(HeardNode, HB_F(peer), HB_F(generation))
};
// All nodes that have to be off now, by rank. Whoever is not among them is left alone from here on.
struct FenceWishes {
    std::vector<FenceWish> wishes;
    std::vector<HeardNode> heard = {};              // their devices have to say "on" (G14)
    std::vector<std::uint64_t> false_devices = {};  // by Fencing::mark_of(); they are not used
    bool has_arbiter = false;  // ha.cf has a witness or quorum; a reload can change that (G16)
    HB_MESSAGE(FenceWishes, fence_wishes, HB_F(wishes, Most{limits::kNodes}),
               HB_F(heard, Most{limits::kNodes}),
               HB_F(false_devices, Most{limits::kFenceDevices * limits::kNodes}), HB_F(has_arbiter))
};
inline std::string_view fault(const FenceWishes& all) {
    for (std::size_t i = 1; i < all.wishes.size(); ++i)
        if (all.wishes[i - 1].peer >= all.wishes[i].peer)
            return "the list of nodes to fence is not sorted, or has duplicates";
    return "";
}

enum class FenceRequestKind : std::uint8_t {
    kConfirm = 1,  // a human says that the peer is off
    kTest,         // ask its devices for its status
    kHistory,
};
HB_VALUES(FenceRequestKind, kConfirm, kHistory)
// From an admin's tool. Answered by AdminAnswer with the same id.
struct FenceRequest {
    std::uint64_t id = 0;
    FenceRequestKind kind{};
    std::optional<NodeId> peer;    // not for kHistory
    std::uint64_t generation = 0;  // for kConfirm
    std::string who;               // "root (pid 812)", for the log
    HB_MESSAGE(FenceRequest, fence_request, HB_F(id, Given{}), HB_F(kind), HB_F(peer),
               HB_F(generation), HB_F(who))
};
inline std::string_view fault(const FenceRequest& request) {
    if (request.kind != FenceRequestKind::kHistory) return request.peer ? "" : "peer: missing";
    return request.peer ? "peer: this type of request must not specify a node" : "";
}

using ResourceToFence = std::variant<FenceWishes, FenceRequest>;

// ---- hb-fence to hb-resource

enum class FencePhase : std::uint8_t { kWaiting = 1, kTrying, kConfirmed };
HB_VALUES(FencePhase, kWaiting, kConfirmed)

// At every change of a wish, and again when a wish that is known is wished again.
struct FenceState {
    NodeId peer{};
    std::uint64_t generation = 0;
    FencePhase phase{};
    std::uint32_t failed = 0;  // tries that were in vain
    std::string text;          // what it waits for, what went wrong last, or who confirmed
    bool needs_human = false;  // no device has failed, and `text` says how to confirm
    std::vector<std::uint64_t> devices = {};  // that have confirmed, by Fencing::mark_of()
    HB_MESSAGE(FenceState, fence_state, HB_F(peer), HB_F(generation), HB_F(phase), HB_F(failed),
               HB_F(text), HB_F(needs_human), HB_F(devices, Most{limits::kFenceDevices}))
};
// What is wrong with the devices themselves, for people; empty: all that were asked answered.
struct FenceDeviceTrouble {
    std::string text;
    bool is_only_slow = false;  // all answer, but one is too slow for G16
    HB_MESSAGE(FenceDeviceTrouble, fence_device_trouble, HB_F(text), HB_F(is_only_slow))
};

// What a device has just said about the power of a node (G14).
struct DeviceAnswer {
    std::uint64_t device = 0;  // by Fencing::mark_of()
    NodeId peer{};
    std::uint64_t generation = 0;  // a run of that node which began before the question; 0: none
    bool is_off = false;
    HB_MESSAGE(DeviceAnswer, device_answer, HB_F(device), HB_F(peer), HB_F(generation),
               HB_F(is_off))
};

using FenceToResource = std::variant<FenceState, FenceDeviceTrouble, AdminAnswer, DeviceAnswer>;

}  // namespace hb::ipc
