#include "daemons/reporters/hb-role/role_memory.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "common/runtime/state_file.hpp"

namespace hb::role {

RoleMemory::RoleMemory(std::string directory, RoleScripts& scripts)
    : directory_(std::move(directory)), kept_(scripts.known_states()) {
    if (directory_.empty()) return;
    for (auto& [key, state] : kept_)
        state =
            runtime::read_state_file(directory_ + "/" + key).value_or(std::nullopt).value_or("");
    scripts.recall(kept_);
}

void RoleMemory::keep(const KnownStates& states) {
    if (directory_.empty()) return;
    for (const auto& [key, state] : states) {
        if (std::exchange(kept_[key], state) == state) continue;
        if (const auto done = runtime::replace_state_file(directory_ + "/" + key, state); !done)
            fmt::print(stderr, "cannot save this node's role: {}\n", done.error().text);
    }
}

}  // namespace hb::role
