// GroupMoments: the part of History that `hactl why` lists for one group. Waits that are over at
// once leave no trace, and one long wait with many reasons drives nothing else out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/model/group_story.hpp"
#include "common/model/status_view.hpp"

namespace hb::membership {

class GroupMoments {
  public:
    // Times are those of the wall clock.
    void see(NodeId node, const GroupReport& said, std::int64_t now_ns);
    // hb-resource of this node has gone, so the state of the group is not known.
    void lose_track(NodeId node, std::int64_t now_ns);
    void see_silence(NodeId node, std::int64_t now_ns);
    void keep_newest(std::size_t most);
    [[nodiscard]] const std::vector<GroupMoment>& all() const { return all_; }

  private:
    struct Noted {
        GroupState state = GroupState::kStopped;
        TransitionId transition;
        std::string wait;
        bool is_first = true;  // the node has not named a state yet
        bool is_missed = false;
    };
    // Counts the waits of this node with which the list ends.
    [[nodiscard]] std::size_t last_waits_of(NodeId node) const;
    void note(GroupMoment moment);

    std::map<NodeId, Noted> nodes_;
    std::vector<GroupMoment> all_;
};

// Returns what each node says of the group now.
[[nodiscard]] std::vector<GroupWord> words_on(const GroupName& name, const StatusView& view);

}  // namespace hb::membership
