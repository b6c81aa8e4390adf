// `hactl why GROUP`: where a group is, since when, and what happened before that, in sentences.
// Pure, but for the local time zone.
#pragma once

#include <cstdint>
#include <string>

#include "common/model/cluster_status.hpp"
#include "common/model/group_story.hpp"

namespace hb::hactl {

// Since when it is where it is: a moment of the history; none: since before it begins.
[[nodiscard]] const GroupMoment* since(const GroupSummary& group, const GroupStory& story);

// The newest split brain of the group that this node has seen end, or null.
[[nodiscard]] const HealedSplit* healed_split(const ClusterStatus& status,
                                              const GroupSummary& group);

// `now_ns`: wall clock, since 1970, as all times of a story.
[[nodiscard]] std::string show_why(const ClusterStatus& status, const GroupSummary& group,
                                   const GroupStory& story, std::int64_t now_ns);
// docs/interfaces/hactl-why-json.md
[[nodiscard]] std::string why_json(const ClusterStatus& status, const GroupSummary& group,
                                   const GroupStory& story, std::int64_t now_ns);

}  // namespace hb::hactl
