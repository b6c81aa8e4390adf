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
#include "common/config/settings.hpp"

namespace hb::config {

struct ThisHost {
    std::string name;
    std::set<PlacedAddress> addresses;
    std::string hosts_file;  // the text of /etc/hosts
};

// What cannot be read stays empty.
[[nodiscard]] ThisHost look_at_this_host();

// The lines of each link on which this host would send to nobody else. None with a single node.
// Pure.
[[nodiscard]] std::vector<const Medium*> lines_to_itself(const Settings& settings,
                                                         const ThisHost& host);

}  // namespace hb::config
