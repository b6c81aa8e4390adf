// GroupList: owns the groups of this node, those of haresources and the retired ones (L9), and
// gives each a slot. Only a part that holds the list can change the state of a group. A group keeps
// its address and its slot until it is erased.
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "daemons/hb-resource/ownership/group.hpp"

namespace hb::resource {

using GroupsByName = std::map<GroupName, Group>;

class GroupList {
  public:
    // Has every part make its data for a new group.
    using MakeData = std::function<GroupData(GroupSlot)>;
    explicit GroupList(MakeData make_data) : make_data_(std::move(make_data)) {}

    // The name must not be among the configured groups yet.
    const Group& add(const GroupName& name, GroupState before = GroupState::kUnknown);
    // The group replaces a retired one of the same name.
    void retire(const GroupName& name);
    void erase_configured(const GroupName& name) { erase(configured_, name); }
    void erase_retired(const GroupName& name) { erase(retired_, name); }
    [[nodiscard]] Group& edit(const Group& g) { return *slots_.at(std::to_underlying(g.slot())); }

    [[nodiscard]] const GroupsByName& configured() const { return configured_; }
    [[nodiscard]] const GroupsByName& retired() const { return retired_; }

  private:
    void erase(GroupsByName& from, const GroupName& name);

    MakeData make_data_;
    GroupsByName configured_;
    GroupsByName retired_;
    std::vector<Group*> slots_;  // null: the slot is free
};

}  // namespace hb::resource
