#include "daemons/hb-resource/ownership/group_list.hpp"

#include <algorithm>

#include "common/base/assert.hpp"

namespace hb::resource {

const Group& GroupList::add(const GroupName& name, GroupState before) {
    HB_ASSERT(!configured_.contains(name));
    auto place = std::ranges::find(slots_, nullptr);
    if (place == slots_.end()) place = slots_.insert(place, nullptr);
    const auto slot = static_cast<GroupSlot>(place - slots_.begin());
    *place = &configured_.try_emplace(name, slot, make_data_(slot), before).first->second;
    return **place;
}

void GroupList::retire(const GroupName& name) {
    erase(retired_, name);
    retired_.insert(configured_.extract(name));
}

void GroupList::erase(GroupsByName& from, const GroupName& name) {
    const auto it = from.find(name);
    if (it == from.end()) return;
    slots_[std::to_underlying(it->second.slot())] = nullptr;
    from.erase(it);
}

}  // namespace hb::resource
