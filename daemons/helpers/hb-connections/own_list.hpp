// OwnList: the connections to the addresses that this node holds, and which buckets the peers still
// have to get. Nothing is acknowledged. Instead, the whole list is repeated now and then (K1).
#pragma once

#include <bitset>
#include <cstddef>
#include <optional>
#include <vector>

#include "common/base/time.hpp"
#include "daemons/helpers/hb-connections/page.hpp"

namespace hb::connections {

// With the seal and the head of its frame, a page of this size passes every MTU.
inline constexpr std::size_t kUsualPageBytes = 960;

class OwnList {
  public:
    static constexpr Duration kRepeatAfter = 10s;

    // Returns how many connections had no room.
    std::size_t replace(const std::vector<TcpConnection>& seen);
    void repeat_if_due(MonoTime now);
    void repeat();

    [[nodiscard]] bool contains(const TcpConnection& connection) const;
    [[nodiscard]] bool has_news() const { return unsent_.any(); }
    // Only if has_news().
    [[nodiscard]] Page next_page();

  private:
    std::vector<Listed> entries_;  // sorted
    std::bitset<kBuckets> unsent_;
    Bucket next_ = 0;  // the buckets take turns, so that a busy one cannot starve the others
    MonoTime repeat_at_ = kForever;
    unsigned repeats_left_ = 0;  // an empty list is repeated only a few times
};

}  // namespace hb::connections
