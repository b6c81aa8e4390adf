// Which ha-suite runs on a node, for people. Nothing is decided by it: what a peer can do is known
// from the fields that it sends, not from its version.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "common/base/fields.hpp"

namespace hb {

// Every ha-suite that does not tell its version calls itself so.
inline constexpr const char* kUntoldVersion = "0.1.0";

struct Release {
    static constexpr std::size_t kVersionBytes = 32;

    std::string version;  // of the daemons that run; empty: not known
    // Other programs than those that run are installed there. None: not known.
    std::optional<bool> restart_due;
    HB_FIELDS(Release, HB_F(version, Sentence{kVersionBytes}), HB_F(restart_due, YesOrNo{}))
};

// The earlier releases refuse a `files` line in ha.cf.
[[nodiscard]] inline bool keeps_group_files(const Release& release) {
    return release.version != kUntoldVersion && release.version != "0.2.0";
}

}  // namespace hb
