// StopTimes: the longest stop of each group on this node (L12). A service is often slow to stop
// only under load, so a quicker stop proves nothing, and only an admin's cleanup clears the time.
#pragma once

#include <map>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class StopTimes {
  public:
    StopTimes(const Situation& known, const Contact& contact);

    void note(const Group& g, Duration took, MonoTime now);
    // Returns whether there was a time to forget.
    bool forget(const Group& g);
    [[nodiscard]] Duration longest(const Group& g) const;  // 0: none is known
    void save_news(std::vector<OwnershipAction>& out);

  private:
    const Situation& known_;
    const Contact& contact_;
    std::map<GroupName, Duration> longest_;
    bool has_news_ = false;
};

}  // namespace hb::resource
