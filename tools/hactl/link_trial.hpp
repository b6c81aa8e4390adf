// LinkTrial: before `hactl init` and `hactl join` write anything, both hosts broadcast on each
// `bcast` link of the new ha.cf, as heartbeats will, and tell each other where they heard the
// other.
//
// Its sockets take only broadcasts, so a suite that runs here loses no frame. Other media are not
// tried: their sockets would take the frames of that suite.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/control/private_line.hpp"
#include "tools/hactl/link_verdict.hpp"

namespace hb::hactl {

class LinkTrial {
  public:
    // A link whose socket cannot be opened is one on which nothing is heard.
    explicit LinkTrial(const config::Settings& settings);

    // Of ports that another program has.
    [[nodiscard]] const std::vector<std::string>& problems() const { return problems_; }

    // Both ends call it at the same time, with the same `word`. Takes a few seconds if a link is
    // silent. Fails only if the line does.
    [[nodiscard]] Result<HeardLinks> run(control::PrivateLine& line, control::LineEnd end,
                                         const std::string& word);

  private:
    struct Link {
        runtime::UniqueFd socket;
        std::uint16_t port = 0;
    };

    void call(const std::string& datagram) const;
    void listen(const std::string& datagram, std::vector<bool>& heard) const;

    std::vector<Link> links_;
    std::vector<std::string> problems_;
};

}  // namespace hb::hactl
