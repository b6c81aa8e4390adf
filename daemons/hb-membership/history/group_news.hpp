// State changes of groups, as nodes report them: for those who listen at the control socket.
// (hb-resource of the node itself logs them.)
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"

namespace hb::membership {

class GroupNews {
  public:
    // What this report says that the node's last one did not. `shown`: how people call a group.
    using Shown = std::function<std::string(const GroupName&)>;
    [[nodiscard]] std::vector<Event> see(NodeId node, const std::string& name, const Report& report,
                                         const Shown& shown);

  private:
    std::map<NodeId, GroupMap<GroupReport>> known_;
};

}  // namespace hb::membership
