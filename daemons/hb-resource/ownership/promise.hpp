// Promise: the row that this node goes by for one group, the bar that it has promised its peers,
// and the pin that it brings into the next view (T1, T4, T7 to T10). Pure.
//
// "Never two owners" rests on the bar: this node starts the group by no row whose version is at or
// below it. Within a view the bar only rises.
#pragma once

#include <cstdint>
#include <optional>

#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"

namespace hb::resource {

class Promise {
  public:
    // T1: the row and the bar belong to one view. The pin outlasts it.
    void enter_view();
    // T7. Returns false, and changes nothing, unless the row is newer than the present one.
    bool accept(const Row& row, NodeId self);
    // T8, T10: the group has stopped here, so the present row allows no other start.
    void release();
    // Takes over the bar that an earlier life of this process published in this view.
    void adopt_bar(std::uint64_t bar);
    // L9: this node may have promised something in this view that it has no record of. The first
    // row that it sees then counts as promised.
    void assume_lost_bar() { bar_is_lost_ = true; }
    // Takes over the pin that an earlier life of this process published or remembered.
    void adopt_pin(bool pinned, std::uint64_t generation);

    [[nodiscard]] bool allows_start(NodeId self) const {
        return row_ && row_->owner == self && bar_ < row_->version;
    }
    [[nodiscard]] const std::optional<Row>& row() const { return row_; }
    [[nodiscard]] std::uint64_t bar() const { return bar_; }
    // The generation of the preferred node when the group was pinned here; none: it is not pinned.
    [[nodiscard]] std::optional<std::uint64_t> pin() const { return pin_; }

  private:
    std::optional<Row> row_;
    std::uint64_t bar_ = 0;
    bool bar_is_lost_ = false;
    std::optional<std::uint64_t> pin_;
};

}  // namespace hb::resource
