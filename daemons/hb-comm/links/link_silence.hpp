// LinkSilence: the link that a rehearsal has told hb-comm to ignore. The silence ends by itself,
// and at once when a peer is heard on that link alone, so it can never cause a failover.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/model/ids.hpp"

namespace hb::comm {

class LinkSilence {
  public:
    static constexpr Duration kLongest = 10min;

    void begin(const ipc::SilenceLink& wanted, MonoTime now) {
        link_ = wanted.link;
        until_ = now + std::min(wanted.lasts, kLongest);
    }

    // A frame has come on `link`. `is_heard_elsewhere`: the other links bring its sender's frames.
    [[nodiscard]] bool drops(LinkId link, bool is_heard_elsewhere, MonoTime now) {
        if (index(link) != link_ || now >= until_) return false;
        if (!is_heard_elsewhere) until_ = kNever;
        return is_heard_elsewhere;
    }

  private:
    std::size_t link_ = 0;
    MonoTime until_ = kNever;
};

}  // namespace hb::comm
