// TreeHistory: what each path of a group's files has held on one node, as far as it was applied or
// was equal on two nodes (rule S3). Pure. Any list of states is a valid history.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "common/model/file_tree.hpp"

namespace hb::master {

[[nodiscard]] std::vector<PathState> states_of(const Tree& tree);

class TreeHistory {
  public:
    // The serial of a state that only this node knows of.
    static constexpr std::uint64_t kUnapplied = UINT64_MAX;

    explicit TreeHistory(const std::vector<PathState>& states);

    // Adds what is new in `present`, which has all paths that exist.
    void advance(const std::vector<PathState>& present, std::uint64_t serial);
    void copy_path(std::uint64_t path, const TreeHistory& from);

    [[nodiscard]] PathState last(std::uint64_t path) const;
    // Whether this node has had the other one's last state of that path, and has changed it since.
    [[nodiscard]] bool is_ahead_of(const TreeHistory& other, std::uint64_t path) const;
    // For a record. It forgets the oldest states that no longer exist.
    [[nodiscard]] std::vector<PathState> states() const;

  private:
    [[nodiscard]] const std::vector<PathState>& of(std::uint64_t path) const;
    [[nodiscard]] bool has_left(const PathState& state) const;

    std::map<std::uint64_t, std::vector<PathState>> paths_;
};

// The record of a node whose agreed version has these states.
[[nodiscard]] TreeRecord with_states(TreeRecord record, const std::vector<PathState>& present);

}  // namespace hb::master
