// Heartbeat's stonith types, and which fence agent does the work of each (docs/guide/fencing.md).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace hb::config {

enum class FenceWord : std::uint8_t {
    kParameter = 1,  // goes to the agent under `name`
    kNode,           // the node that the device switches off
    kNodes,          // all words from here on: nodes
    kLanPlus,        // "lan" or "lanplus"
    kUnused,         // has no meaning any more
};

struct FenceSlot {
    FenceWord kind = FenceWord::kParameter;
    std::string_view name;  // of the agent's parameter, or for people
    bool optional = false;
};

struct FenceParameter {
    std::string_view name;
    std::string_view value;
};

struct FenceType {
    std::string_view type;   // Heartbeat's
    std::string_view agent;  // empty: a human confirms
    std::span<const FenceSlot> slots;
    bool plug_is_node = false;        // the outlets are called as the nodes are
    bool wants_numbers = false;       // but the agent wants the number of the outlet
    bool checks_certificate = false;  // the agent does, and most of these cards sign their own
    std::span<const FenceParameter> without_password = {};  // what the agent needs then
};

[[nodiscard]] std::span<const FenceType> fence_types();
[[nodiscard]] const FenceType* find_fence_type(std::string_view type);

// Why a type can never be a fence device here; empty: nothing is known against it.
[[nodiscard]] std::string_view why_no_fence_device(std::string_view type);

// The same for an agent that earlier releases have accepted. `agent` may be a path.
[[nodiscard]] std::string_view why_agent_cannot_work(std::string_view agent);

// Parameters that are passwords or name them: never shown to anybody.
[[nodiscard]] bool is_secret_parameter(std::string_view name);

}  // namespace hb::config
