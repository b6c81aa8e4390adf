// What `hactl init` and `hactl join` say of the ports of a configuration, and of their trial
// (link_trial.hpp). Pure.
#pragma once

#include <string>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::hactl {

struct TriedLink {
    config::Medium medium;         // its first line
    std::vector<IpAddress> peers;  // none: it is a `bcast` link
};
// The `bcast` links, and if wanted the `ucast` links without host names, in the order of ha.cf.
[[nodiscard]] std::vector<TriedLink> tried_links(const config::Settings& settings);

// For each of those links: whether the other host was heard on it.
struct HeardLinks {
    std::vector<bool> here;
    std::vector<bool> there;
};

struct LinkVerdict {
    std::vector<std::string> working;  // "udp/694 on eth0"
    std::vector<std::string> faults;   // a sentence for each of the others
    std::vector<std::string> silent;   // the interfaces of those others
    bool all_work = false;             // and every medium was tried
    bool is_hopeless = false;          // no link works both ways, and no other medium is left
};

[[nodiscard]] LinkVerdict judge_links(const config::Settings& settings, const HeardLinks& heard,
                                      const std::string& here, const std::string& there);

// "udp/694 on eth0, udp/694 on eth1". Empty: there are only serial lines.
[[nodiscard]] std::string heartbeat_ports(const config::Settings& settings);

}  // namespace hb::hactl
