// PerGroup: one part's data for each group, found by the group's slot in constant time. An entry
// never moves, so the group can refer to it through every reload.
#pragma once

#include <deque>
#include <utility>

#include "daemons/hb-resource/ownership/group.hpp"

namespace hb::resource {

template <typename T>
class PerGroup {
  public:
    // A new group inherits nothing from the one that had the slot before.
    const T& add(GroupSlot slot) {
        const std::size_t index = std::to_underlying(slot);
        if (index >= entries_.size()) entries_.resize(index + 1);
        return entries_[index] = T{};
    }
    [[nodiscard]] T& operator[](const Group& g) {
        return entries_.at(std::to_underlying(g.slot()));
    }

    [[nodiscard]] const T& operator[](const Group& g) const {
        return entries_.at(std::to_underlying(g.slot()));
    }

  private:
    std::deque<T> entries_;
};

}  // namespace hb::resource
