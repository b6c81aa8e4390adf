// `ucast` and `ucast6` lines that name the host which reads them. A file for all nodes has one for
// each node. A file that was written for the other node has only that one, and sends the heartbeats
// of this node to itself.
//
// No name server is asked, since hb-master must not wait for one: a name counts as this host's if
// /etc/hosts says so, or else if it is the name of the host.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"
#include "common/net/local_interfaces.hpp"

namespace hb::config {

struct ThisHost {
    std::string name;
    std::set<PlacedAddress> addresses;
    std::string hosts_file;  // the text of /etc/hosts
};

// A member of the result is empty if its source cannot be read.
[[nodiscard]] ThisHost look_at_this_host();

// Returns the `ucast` lines of every link whose only destination is this host itself. A cluster of
// one node has none. Pure.
[[nodiscard]] std::vector<const Medium*> lines_to_itself(const Settings& settings,
                                                         const ThisHost& host);

// Returns a warning for each link that has a line for every node, but none for this host, although
// the lines lead into a network of this host. That is how a new address shows. Pure.
[[nodiscard]] std::vector<Diagnostic> links_past_this_host(
    const Settings& settings, const std::vector<LocalInterface>& interfaces);

}  // namespace hb::config
