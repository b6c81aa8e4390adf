// The edits of ha.cf and haresources for `hactl init`, `node add` and `node remove`, and their
// effect on the safety of the cluster. Lines that need no edit stay as they are. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/cluster_status.hpp"
#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {

// Stands before the `witness` line for as long as the cluster is no pair.
inline constexpr std::string_view kWitnessAside =
    "# Disabled, because a witness works only with two nodes: ";

// The node that each destination of a `ucast` line is known to belong to.
using LinkOwners = std::map<std::string, std::string>;
struct MarkedLinks {
    std::string text;
    std::vector<std::string> unknown;  // destinations that may be those of the node
};
// Gives the hand-written `ucast` lines of `node` the comment of ucast_line(), by which the other
// edits find them.
[[nodiscard]] MarkedLinks mark_links_of(const std::string& node, const std::string& text,
                                        const std::vector<std::string>& nodes,
                                        const std::string& self, const LinkOwners& owners);
// Adds the `ucast` lines that these two hosts lack.
[[nodiscard]] std::string ha_cf_linked(const std::string& text, const HostFacts& here,
                                       const HostFacts& joiner);
// Takes the witness back if the text is that of a pair.
[[nodiscard]] std::string ha_cf_with_witness(const std::string& text);
// The new name keeps the rank, by which the witness knows a node. Fence devices are left to the
// admin: that of the old host would not switch the new one off.
[[nodiscard]] std::string ha_cf_renamed(const std::string& text, const std::string& node,
                                        const std::string& name);
[[nodiscard]] std::string haresources_renamed(const std::string& text, const std::string& node,
                                              const std::string& name);

// `settings` are those of that text. A joiner without interfaces gets no `ucast` line.
[[nodiscard]] std::string ha_cf_with(const std::string& text, const config::Settings& settings,
                                     const HostFacts& here, const HostFacts& joiner);
[[nodiscard]] std::string ha_cf_without(const std::string& text, const config::Settings& settings,
                                        const std::string& node);
// For a host that replaces the node of its name, and may have other addresses. Only the lines of
// ucast_line() are changed. With `keeps_old`, the new lines stand beside the old ones.
[[nodiscard]] std::string ha_cf_readdressed(const std::string& text,
                                            const config::Settings& settings, const HostFacts& here,
                                            const HostFacts& joiner, bool keeps_old = false);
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
