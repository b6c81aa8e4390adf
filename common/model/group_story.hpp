// What `hactl why` tells of one group: what the nodes say of it now, and what the node that was
// asked saw happen to it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"

namespace hb {

enum class MomentKind : std::uint8_t {
    kState = 1,  // it came into `state` on `node`
    kFound,      // it was so when this node began to look; since when is not known
    kWaits,      // `node` is to start it and may not
    kSilent,     // `node` fell silent; `state` is what it said last
    kBack,       // `node` is heard again; `state` is still what it said last
};
HB_VALUES(MomentKind, kState, kBack)

struct GroupMoment {
    std::int64_t at_ns = 0;  // wall clock of the node that saw it, since 1970
    MomentKind kind{};
    NodeId node{};
    GroupState state{};
    TransitionId transition;
    std::string reason;
    HB_FIELDS(GroupMoment, HB_F(at_ns), HB_F(kind), HB_F(node), HB_F(state),
              HB_F(transition, OrNone{}), HB_F(reason))
};

// The newest word of a node.
struct GroupWord {
    NodeId node{};
    bool heard = false;  // false: it is silent, and this is old
    GroupState state{};
    TransitionId transition;
    std::string reason;
    std::string gate_reason;
    std::string trouble;
    HB_FIELDS(GroupWord, HB_F(node), HB_F(heard), HB_F(state), HB_F(transition, OrNone{}),
              HB_F(reason), HB_F(gate_reason), HB_F(trouble))
};

struct GroupStory {
    std::int64_t began_ns = 0;         // since when this node has been looking
    std::vector<GroupWord> words;      // by rank; without those who never spoke of it
    std::vector<GroupMoment> moments;  // oldest first; what is older was forgotten
    HB_FIELDS(GroupStory, HB_F(began_ns), HB_F(words, Most{limits::kNodes}),
              HB_F(moments, Most{limits::kMoments}))
};
inline std::string_view fault(const GroupStory& story) {
    for (std::size_t i = 1; i < story.words.size(); ++i)
        if (story.words[i - 1].node >= story.words[i].node)
            return "words: the list is not sorted, or has duplicates";
    return "";
}

}  // namespace hb
