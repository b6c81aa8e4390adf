// PeerList: what one peer has said of its connections. It never holds more than a full list.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "common/base/limits.hpp"
#include "daemons/helpers/hb-connections/page.hpp"

namespace hb::connections {

class PeerList {
  public:
    void take(const Page& page) {
        for (const Page::Range& range : page.replaced)
            for (auto at = buckets_.lower_bound(range.first);
                 at != buckets_.end() && at->first < range.end; at = buckets_.erase(at))
                size_ -= at->second.size();
        for (const Listed& entry : page.entries) {
            if (size_ == limits::kConnections) return;
            buckets_[entry.bucket].push_back(entry.connection);
            size_++;
        }
    }

    // Removes the connections for which `take_out` returns true.
    void remove_if(const auto& take_out) {
        for (auto& [bucket, connections] : buckets_)
            size_ -= std::erase_if(connections, take_out);
    }

  private:
    std::map<Bucket, std::vector<TcpConnection>> buckets_;
    std::size_t size_ = 0;
};

}  // namespace hb::connections
