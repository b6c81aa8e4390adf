#include "daemons/hb-resource/ownership/promise.hpp"

#include <algorithm>
#include <utility>

namespace hb::resource {

void Promise::enter_view() {
    row_.reset();
    bar_ = 0;
    bar_is_lost_ = false;
}

bool Promise::accept(const Row& row, NodeId self) {
    if (row_ && row.version <= row_->version) return false;
    row_ = row;
    if (std::exchange(bar_is_lost_, false) || row.owner != self) release();
    adopt_pin(row.owner == self && row.pinned, row.pinned_generation);
    return true;
}

void Promise::release() {
    if (row_) bar_ = std::max(bar_, row_->version);
}

void Promise::adopt_bar(std::uint64_t bar) {
    bar_ = std::max(bar_, bar);
}

void Promise::adopt_pin(bool pinned, std::uint64_t generation) {
    pin_ = pinned ? std::optional(generation) : std::nullopt;
}

}  // namespace hb::resource
