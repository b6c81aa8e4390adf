// PassingProblems: remembers since when each finding has been there, and marks those in a status
// that are within their grace. hb-membership keeps it, so all clients judge alike. Pure.
#pragma once

#include <cstdint>
#include <map>

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

class PassingProblems {
  public:
    // To be shown every status that is composed after a change.
    void fill(ClusterStatus& status, MonoTime now);
    // Then a grace ends, and the status changes. kForever: none does.
    [[nodiscard]] MonoTime next_deadline() const { return next_; }

  private:
    std::map<std::uint64_t, MonoTime> since_;
    MonoTime next_ = kForever;
    bool has_served_ = false;  // until then a group that is down is no step of a change
};

}  // namespace hb
