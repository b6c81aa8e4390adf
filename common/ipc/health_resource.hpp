// hb-health and hb-resource, as values: which groups should not run on this node, and which run
// here. State, not messages: the whole truth, at every change and to each new neighbour.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"

namespace hb::ipc {

struct GroupIll {
    GroupName group;
    std::string why;          // for people
    bool is_timeout = false;  // each failing check says only that a server takes no connection
    HB_FIELDS(GroupIll, HB_F(group, Name{limits::kGroupNameBytes}), HB_F(why), HB_F(is_timeout))
};

// A check with `on=owner` fails.
struct RunFailed {
    GroupName group;
    MonoTime run{};         // as in GroupRun: the failure says nothing of a later run
    std::string why;        // for people
    std::string unit = {};  // of a `service` or `unit` check
    HB_FIELDS(RunFailed, HB_F(group, Name{limits::kGroupNameBytes}), HB_F(run), HB_F(why),
              HB_F(unit))
};

struct GroupsHealth {
    std::vector<GroupIll> ill;         // a check of theirs fails
    std::vector<GroupName> unchecked;  // not every check has said something yet
    std::vector<RunFailed> failed = {};
    std::vector<GroupName> full = {};  // a server of theirs is full, which is no failure
    HB_MESSAGE(GroupsHealth, groups_health, HB_F(ill, Most{limits::kGroups}),
               HB_F(unchecked, Most{limits::kGroups}, Name{limits::kGroupNameBytes}),
               HB_F(failed, Most{limits::kHealthChecks}),
               HB_F(full, Most{limits::kGroups}, Name{limits::kGroupNameBytes}))
};

using HealthToResource = std::variant<GroupsHealth>;

// A run of a group on this node lasts from the end of a start or restart to the next stop.
struct GroupRun {
    GroupName group;
    MonoTime run{};         // its beginning, which also names it
    bool is_found = false;  // the group ran already, so this continues an earlier run
    HB_FIELDS(GroupRun, HB_F(group, Name{limits::kGroupNameBytes}), HB_F(run), HB_F(is_found))
};

// The groups that have a check with `on=owner`. One that is in neither list is not to be checked.
struct GroupRuns {
    std::vector<GroupRun> running;   // and not in maintenance
    std::vector<GroupName> unknown;  // hb-resource is finding out
    HB_MESSAGE(GroupRuns, group_runs, HB_F(running, Most{limits::kHealthChecks}),
               HB_F(unknown, Most{limits::kHealthChecks}, Name{limits::kGroupNameBytes}))
};

using ResourceToHealth = std::variant<GroupRuns>;

}  // namespace hb::ipc
