// The edits of ha.cf and haresources for `hactl init`, `node add` and `node remove`, and their
// effect on the safety of the cluster. Lines that need no edit stay as they are. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/base/cluster_status.hpp"
#include "common/config/settings.hpp"
#include "tools/hactl/first_files.hpp"

namespace hb::hactl {

// `settings` are those of that text. A joiner without interfaces gets no `ucast` line.
[[nodiscard]] std::string ha_cf_with(const std::string& text, const config::Settings& settings,
                                     const HostFacts& here, const HostFacts& joiner);
[[nodiscard]] std::string ha_cf_without(const std::string& text, const config::Settings& settings,
                                        const std::string& node);
// For a host that replaces the node of its name, and may have other addresses. Only the lines of
// ucast_line() are changed.
[[nodiscard]] std::string ha_cf_readdressed(const std::string& text,
                                            const config::Settings& settings, const HostFacts& here,
                                            const HostFacts& joiner);
// Comments out the `ucast` lines of these interfaces.
[[nodiscard]] std::string ha_cf_without_links(const std::string& text,
                                              const std::vector<std::string>& interfaces);
// The groups that prefer `node` come to prefer `heir`.
[[nodiscard]] std::string haresources_without(const std::string& text, const std::string& node,
                                              const std::string& heir);

// Lists the nodes of the cluster, so that a mistyped name stands out.
[[nodiscard]] std::string no_such_node(const ClusterStatus& status, const std::string& name);

struct NodeEffects {
    std::vector<std::string> sentences;
    bool is_less_safe = false;
};
[[nodiscard]] NodeEffects effects_of(const config::Settings& before, const config::Settings& after);

}  // namespace hb::hactl
