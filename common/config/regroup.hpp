// What becomes of the groups of a running node when haresources was read again. Pure.
//
// A resource stays in its group when its word does. One that has to restart is treated as if it
// were removed and added.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/group_change.hpp"
#include "common/model/ids.hpp"

namespace hb::config {

struct Regrouping {
    std::vector<Group> retired;  // to be stopped: groups that are gone, and removed parts
    std::vector<GroupName> added;
    std::map<GroupName, GroupChange> changed;  // groups that stay, with other resources
    // Something may start that did not run under this name before.
    [[nodiscard]] bool adds() const;
};
[[nodiscard]] Regrouping regroup(const Settings& before, const Settings& after);

// Returns the group of `other` that has the label of this group of `own`, and another first
// resource. Returns null if there is none.
[[nodiscard]] const Group* under_other_name(const Group& group, const Settings& own,
                                            const Settings& other);

// Returns the group of `other` that has the same first resource or, failing that, the same label.
[[nodiscard]] const Group* same_group_in(const Settings& other, const Group& group,
                                         const Settings& own);

// Whether it may need the resources to its left, and be needed by those to its right. An address or
// a route does not, and replicated data runs on all of its nodes anyway.
[[nodiscard]] bool is_in_start_order(const Resource& resource, const Settings& settings);

// L9: the resources that are in both lines of a group, but cannot run on. These are the OCF
// resources that get another name, and what stands to the right of those, or of a file system that
// comes or goes.
[[nodiscard]] std::set<std::string> restarted_words(const Group& old, const Group& fresh,
                                                    const Settings& after);

// Of what ran last, as far as it is known, that which is in no group of `now`: to be stopped at a
// start. A resource that is in one is looked for there. A group keeps its identity by its label.
[[nodiscard]] std::vector<Group> left_behind(Settings last, const Settings& now);

// The fingerprints by which the nodes tell each other the resources of a group.
[[nodiscard]] std::vector<std::uint64_t> resource_fingerprints(const Group& group);

// The groups that have each resource, by its fingerprints: that for the nodes, and that of its
// identity.
using Layout = std::map<std::uint64_t, std::set<GroupName>>;
[[nodiscard]] Layout layout_of(const Settings& settings);

// A resource of `group` (one of `after`) that is in another group of `before`, and would not be
// there any more: another node may still run it there.
struct MovedResource {
    std::string word;
    GroupName from;
};
[[nodiscard]] std::optional<MovedResource> moved_into(const Group& group, const Layout& before,
                                                      const Layout& after);

// N8: returns the groups of `before` as far as they can run on through a restart with `after`. It
// leaves out those that are removed, and resources that go to another group.
[[nodiscard]] std::vector<Group> groups_that_stay(const Settings& before, const Settings& after);

// Of all groups and their resources, in any order of lines; never 0.
[[nodiscard]] std::uint64_t groups_fingerprint(const Settings& settings);

}  // namespace hb::config
