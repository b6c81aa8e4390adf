// Which ha-suite runs on a node. The protocol does not depend on it: what a peer can do is known
// from the fields that it sends. Only common/compat/ compares versions.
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

}  // namespace hb
