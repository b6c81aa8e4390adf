// NodeMap: a value for each of some nodes, in the order of their ranks and in one piece of memory.
// The daemons walk over all peers at each frame; in a std::map each step would be a cache miss.
// Adding a node invalidates references.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/base/assert.hpp"
#include "common/base/limits.hpp"
#include "common/model/ids.hpp"

namespace hb {

template <typename T>
class NodeMap {
  public:
    using Entry = std::pair<NodeId, T>;

    [[nodiscard]] auto begin() { return entries_.begin(); }
    [[nodiscard]] auto begin() const { return entries_.begin(); }
    [[nodiscard]] auto end() { return entries_.end(); }
    [[nodiscard]] auto end() const { return entries_.end(); }

    [[nodiscard]] bool contains(NodeId node) const {
        return rank(node) < places_.size() && places_[rank(node)] != 0;
    }
    [[nodiscard]] auto find(NodeId node) { return contains(node) ? begin() + place(node) : end(); }
    [[nodiscard]] auto find(NodeId node) const {
        return contains(node) ? begin() + place(node) : end();
    }
    [[nodiscard]] T& at(NodeId node) { return begin()[place(node)].second; }
    [[nodiscard]] const T& at(NodeId node) const { return begin()[place(node)].second; }

    T& operator[](NodeId node) {
        if (!contains(node)) add(node);
        return at(node);
    }

  private:
    [[nodiscard]] int place(NodeId node) const {
        HB_ASSERT(contains(node));
        return places_[rank(node)] - 1;
    }
    void add(NodeId node) {
        entries_.emplace(std::ranges::lower_bound(entries_, node, {}, &Entry::first), node, T());
        std::uint8_t next = 1;
        for (const Entry& entry : entries_)
            places_.at(rank(entry.first)) = next++;
    }

    std::vector<Entry> entries_;
    std::array<std::uint8_t, limits::kNodes> places_{};  // by rank, from 1; 0: it has none
};

}  // namespace hb
