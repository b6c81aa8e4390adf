// Reads the configuration directory (/etc/ha.d).
//
// All errors of all three files in one run. authkeys must belong to root and be closed to group and
// others. The buffer that held authkeys is wiped; the returned AuthKeys are the caller's to guard.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/config/file_set.hpp"
#include "common/config/loaded.hpp"

namespace hb::config {

void wipe(Loaded& loaded);  // its keys, and the texts that have them

// `own_node` empty: the first line of `dir`/nodeinfo, or what uname(2) says.
[[nodiscard]] Loaded load_directory(const std::string& dir, std::string_view own_node = {},
                                    const GivenTexts& given = {});

// The name under which load_directory() reads the files.
[[nodiscard]] std::string own_node_name(const std::string& dir, std::string_view given = {});

// authkeys alone, for a reread on SIGHUP.
struct LoadedKeys {
    AuthKeys keys;
    std::vector<Diagnostic> diagnostics;
    [[nodiscard]] bool ok() const;
};
[[nodiscard]] LoadedKeys load_authkeys(const std::string& dir);

}  // namespace hb::config
