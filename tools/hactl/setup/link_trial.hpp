// LinkTrial: before `hactl init` and `hactl join` write anything, both hosts send on the links of
// the new ha.cf, as heartbeats will, and tell each other where they heard the other.
//
// A suite that runs here loses no frame: the UDP sockets on its port take only broadcasts, and
// unicasts are read from raw sockets, which get a copy of what has passed the firewall.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/control/private_line.hpp"
#include "tools/hactl/setup/link_verdict.hpp"

namespace hb::hactl {

class LinkTrial {
  public:
    // A link whose socket cannot be opened is one on which nothing is heard.
    explicit LinkTrial(const config::Settings& settings);

    // Of ports that another program has, and of a missing privilege.
    [[nodiscard]] const std::vector<std::string>& problems() const { return problems_; }

    // Both ends call it at the same time, with the same `word`. Takes a few seconds if a link is
    // silent. Fails only if the line does.
    [[nodiscard]] Result<HeardLinks> run(control::PrivateLine& line, control::LineEnd end,
                                         const std::string& word);

  private:
    struct Link {
        runtime::UniqueFd socket;
        std::uint16_t port = 0;
        std::vector<IpAddress> to;
        runtime::UniqueFd raw = {};  // of a unicast link, whose `socket` only sends
    };

    void call(const std::string& datagram) const;
    void listen(const std::string& datagram, std::vector<bool>& heard) const;

    std::vector<Link> links_;
    std::vector<std::string> problems_;
};

}  // namespace hb::hactl
