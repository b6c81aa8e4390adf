// The findings of the health checks and of hb-master on one node. No owner is chosen by them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/limits.hpp"
#include "common/base/time.hpp"
#include "common/model/host_record.hpp"
#include "common/model/host_trouble.hpp"

namespace hb {

struct CheckState {
    std::string check;        // as in ha.cf
    bool answered = false;    // it has said something yet
    bool fails = false;       // else it passes
    std::uint64_t since = 0;  // unix time, by the clock of that node
    Duration took{};          // the newest, as of what follows
    std::string said;
    std::string stale = {};   // why the check has no fresh result; empty: it has one
    bool idle = false;        // `on=owner`, and the group does not run there or is in maintenance
    bool is_untried = false;  // `on=owner`, and it has never passed anywhere, so it stops nothing
    bool is_full = false;     // its server takes no new connection, but does not hang
    // How long before `since` the service stopped or began to work: the time since the last pass if
    // the check fails, and since the first of the passes otherwise. An idle check keeps a
    // failure's.
    Duration decided_in = {};
    HB_FIELDS(CheckState, HB_F(check), HB_F(answered), HB_F(fails), HB_F(since), HB_F(took),
              HB_F(said), HB_F(stale), HB_F(idle), HB_F(is_untried), HB_F(is_full),
              HB_F(decided_in))
};

// Topic `checks`, by hb-health.
struct ChecksTopic {
    std::vector<CheckState> checks;  // in the order of ha.cf
    // hb-membership adds these from hb-master.
    std::vector<HostTrouble> troubles = {};
    HostRecord record = {};
    std::vector<std::uint64_t> passed = {};  // the questions of checks with `on=owner` that pass
    HB_MESSAGE(ChecksTopic, checks_topic, HB_F(checks, Most{limits::kHealthChecks}),
               HB_F(troubles, Most{HostTrouble::kMost}), HB_F(record, Spread{}),
               HB_F(passed, Most{limits::kHealthChecks}))
};

}  // namespace hb
