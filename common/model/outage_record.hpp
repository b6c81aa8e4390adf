// The record of outages: when clients were without service, as one node saw it. hb-membership
// writes it and puts it into the status, and hb-master keeps it on disk. The status page, the
// timeline and the metrics only read it. Times are milliseconds since 1970.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/ids.hpp"

namespace hb {

inline constexpr std::int64_t kLatestMs = 253'402'300'799'999;  // the end of the year 9999

// One period in which one or more groups were without service.
struct Interruption {
    std::int64_t from_ms = 0;
    std::int64_t to_ms = 0;
    GroupName group;
    bool has_other_groups = false;
    bool is_planned = false;
    bool began_unseen = false;  // before `from_ms`, while this node was down
    HB_FIELDS(Interruption, HB_F(from_ms, Within{0, kLatestMs}), HB_F(to_ms, Within{0, kLatestMs}),
              HB_F(group, Name{limits::kGroupNameBytes}), HB_F(has_other_groups), HB_F(is_planned),
              HB_F(began_unseen))
};

struct HealedSplit {
    std::int64_t at_ms = 0;
    GroupName group;
    std::string peer;  // ran the group at the same time as this node
    HB_FIELDS(HealedSplit, HB_F(at_ms, Within{0, kLatestMs}),
              HB_F(group, Name{limits::kGroupNameBytes}), HB_F(peer, Name{limits::kNodeNameBytes}))
};

struct OutageRecord {
    // Every status carries the record, so it has to stay small.
    static constexpr std::size_t kMostEnded = 200;
    static constexpr std::size_t kMostSplits = 64;

    std::int64_t began_ms = 0;  // it has nothing older
    std::vector<Interruption> ended = {};
    std::optional<Interruption> ongoing = {};  // it has lasted at least until its `to_ms`
    std::vector<HealedSplit> splits = {};      // the newest of each group
    // An orderly stop clears this, so a suite that finds it set has crashed or lost power.
    bool is_watching = false;
    HB_FIELDS(OutageRecord, HB_F(began_ms, Within{1, kLatestMs}), HB_F(ended, Most{kMostEnded}),
              HB_F(ongoing), HB_F(splits, Most{kMostSplits}), HB_F(is_watching))
};

}  // namespace hb
