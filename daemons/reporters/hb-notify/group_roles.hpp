// GroupRoles: what this node is for each group, in one word that changes seldom: `owner`, `standby`
// (it could have it), `unfit` (it could not), and `stopped` at the end of the suite. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/model/cluster_status.hpp"

namespace hb::notify {

class GroupRoles {
  public:
    // What has changed since the last one, or all that is known where the listener begins anew.
    [[nodiscard]] std::vector<Event> take(const ClusterStatus& status, bool anew);
    // After a split brain, the owner's role is told again as soon as the other node has stopped.
    void hear(const Event& event);
    // The suite ends on this node. A group that runs on in maintenance keeps its owner.
    [[nodiscard]] std::vector<Event> end();

  private:
    struct Role {
        std::string word;
        std::string reason;  // of `unfit`
    };
    struct Known {
        std::string label;
        std::string word;
        bool is_maintained = false;
    };
    // Nothing while a group starts or stops, or is asked for: the last word stands.
    [[nodiscard]] static std::optional<Role> role_in(const ClusterStatus& status,
                                                     const GroupSummary& group);
    [[nodiscard]] static Event news(const GroupName& group, const std::string& label,
                                    const Role& role);

    std::map<GroupName, Known> known_;
    std::set<GroupName> ran_twice_;
};

}  // namespace hb::notify
