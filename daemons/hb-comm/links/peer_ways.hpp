// PeerWays: remembers on which links each peer is heard, and from which address. A reload is
// refused if its media would leave no way to a peer that is heard now (F8 of
// docs/internals/protocol.md). Pure.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-comm/links/link_plan.hpp"

namespace hb::comm {

class PeerWays {
  public:
    // `from`: none over a serial line.
    void heard(NodeId peer, LinkId link, const std::optional<IpAddress>& from);
    void link_changed(NodeId peer, LinkId link, bool is_up);

    // The peers that have a working link of `now`, and none that would go on working with `fresh`.
    [[nodiscard]] std::vector<NodeId> cut_off(const std::vector<LinkPlan>& now,
                                              const std::vector<LinkPlan>& fresh) const;

  private:
    struct Way {
        bool is_up = false;
        std::optional<IpAddress> from;
    };
    std::map<NodeId, std::map<LinkId, Way>> peers_;
};

}  // namespace hb::comm
