// PageQueue: the pages of hb-connections that wait for a frame (K1). The next few leave only when
// every peer has acknowledged a frame behind the last ones, so they cannot fill a slow link in
// front of a heartbeat. What does not fit is dropped, because the list is repeated anyway.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "common/base/limits.hpp"

namespace hb::comm {

class PageQueue {
  public:
    static constexpr std::size_t kMostWaiting = 16 * limits::kPagesAtOnce;

    void add(const std::vector<std::string>& pages) {
        if (waiting_.size() + pages.size() <= kMostWaiting) waiting_.append_range(pages);
    }
    void clear() { waiting_.clear(); }
    [[nodiscard]] bool is_empty() const { return waiting_.empty(); }

    // `acknowledged` is the newest of this node's frames that all peers have acknowledged.
    [[nodiscard]] bool may_send(std::uint64_t acknowledged) const {
        return !waiting_.empty() && acknowledged >= last_frame_;
    }
    // Returns the pages for the frames that follow the one with this sequence number.
    [[nodiscard]] std::vector<std::string> take(std::uint64_t sequence) {
        std::vector<std::string> pages;
        for (; !waiting_.empty() && pages.size() < limits::kPagesAtOnce; waiting_.pop_front())
            pages.push_back(std::move(waiting_.front()));
        last_frame_ = sequence + pages.size();
        return pages;
    }

  private:
    std::deque<std::string> waiting_;
    std::uint64_t last_frame_ = 0;
};

}  // namespace hb::comm
