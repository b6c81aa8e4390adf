// Loaded: the whole configuration of a node, as a value. host/load.hpp reads it.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "common/config/file_set.hpp"
#include "common/config/parser.hpp"

namespace hb::config {

[[nodiscard]] inline bool no_errors(const std::vector<Diagnostic>& diagnostics) {
    return !std::ranges::contains(diagnostics, Severity::kError, &Diagnostic::severity);
}

struct Loaded {
    Settings settings;
    Places places;
    AuthKeys keys;
    FileSet texts;               // that were read, of those files that `hactl apply` carries
    std::string own_node;        // lower case
    std::optional<NodeId> self;  // its rank; always there when ok()
    std::vector<Diagnostic> diagnostics;
    [[nodiscard]] bool ok() const { return no_errors(diagnostics); }
};

// How a configuration differs from the one in its directory.
struct GivenTexts {
    const FileSet* files = nullptr;  // these texts are used instead of the files with their names
    bool lacks_haresources = false;
    const std::vector<Group>* groups =
        nullptr;               // these are used instead of those of haresources (N8)
    bool is_checkout = false;  // on a machine that has neither the keys nor the services
};

}  // namespace hb::config
