// assess(): the one answer to the question whether a configuration is good on this host. The start,
// a reload, an apply, the status, and `hactl check`, `init`, `join` and `node` all ask it.
//
// It reads files and looks at the host, changes nothing, and never waits for the network.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/config/host/load.hpp"
#include "common/model/reload_outcome.hpp"

namespace hb::config {

enum class Purpose : std::uint8_t {
    // A start accepts all that released versions accepted, but leaves the host's own address out.
    kStart,
    kChange,  // of a suite that runs
    kCheck,   // an admin asks beforehand
    kCheckForOtherNode,
};

struct Inquiry {
    Purpose purpose{};
    std::string config_dir;
    std::string node = {};  // empty: this host's name
    // The suite notes there which groups it has run since the boot. Empty: that is not known.
    std::string run_dir = {};
    GivenTexts texts = {};
    const Loaded* running = nullptr;  // for kChange
    // What only the caller can find out, because it takes time or concerns its own process.
    std::function<void(const Loaded&, Diagnostics&)> probe = {};
};

struct Assessment {
    Loaded loaded;                      // its diagnostics have all findings
    std::vector<ReloadChange> changes;  // from the running configuration; none if there is an error
};

[[nodiscard]] Assessment assess(const Inquiry& inquiry);

// Has the groups that this host runs, or has run last.
[[nodiscard]] Settings settings_before(const Inquiry& inquiry, const Settings& fresh);

}  // namespace hb::config
