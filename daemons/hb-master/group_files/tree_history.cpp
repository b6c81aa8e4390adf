#include "daemons/hb-master/group_files/tree_history.hpp"

#include <algorithm>

#include "common/base/fingerprint.hpp"
#include "daemons/hb-master/group_files/tree_rules.hpp"

namespace hb::master {

std::vector<PathState> states_of(const Tree& tree) {
    std::vector<PathState> states;
    states.reserve(tree.entries.size());
    for (const TreeEntry& entry : tree.entries)
        states.push_back({fingerprint64(entry.path), fingerprint_of(entry)});
    return states;
}

TreeHistory::TreeHistory(const std::vector<PathState>& states) {
    for (const PathState& state : states)
        paths_[state.path].push_back(state);
}

const std::vector<PathState>& TreeHistory::of(std::uint64_t path) const {
    static const std::vector<PathState> kNone;
    const auto known = paths_.find(path);
    return known == paths_.end() ? kNone : known->second;
}

// Every path begins as one that does not exist.
PathState TreeHistory::last(std::uint64_t path) const {
    const std::vector<PathState>& all = of(path);
    return all.empty() ? PathState{.path = path} : all.back();
}

void TreeHistory::advance(const std::vector<PathState>& present, std::uint64_t serial) {
    std::map<std::uint64_t, std::uint64_t> entries;
    for (const auto& [path, all] : paths_)
        entries[path] = 0;
    for (const PathState& state : present)
        entries[state.path] = state.entry;
    for (const auto& [path, entry] : entries)
        if (const PathState before = last(path); before.entry != entry)
            paths_[path].push_back({path, entry, std::max(serial, before.serial)});
}

void TreeHistory::copy_path(std::uint64_t path, const TreeHistory& from) {
    paths_[path] = from.of(path);
}

// The serial tells a node that has stayed behind from one that has gone back to an earlier state.
bool TreeHistory::has_left(const PathState& state) const {
    std::uint64_t before = 0;
    for (const PathState& next : of(state.path)) {
        if (before == state.entry && next.serial >= state.serial) return true;
        before = next.entry;
    }
    return false;
}

// Between two versions, a path may change and change back under one serial.
bool TreeHistory::is_ahead_of(const TreeHistory& other, std::uint64_t path) const {
    return has_left(other.last(path)) &&
           (!other.has_left(last(path)) || of(path).size() > other.of(path).size());
}

std::vector<PathState> TreeHistory::states() const {
    std::vector<PathState> earlier;
    std::vector<PathState> present;
    for (const auto& [path, all] : paths_)
        for (const PathState& state : all)
            (&state == &all.back() && state.entry != 0 ? present : earlier).push_back(state);
    std::ranges::stable_sort(earlier, {}, &PathState::serial);
    const auto kept = std::min(earlier.size(), TreeRecord::kMostEarlierStates);
    present.insert(present.begin(), earlier.end() - static_cast<std::ptrdiff_t>(kept),
                   earlier.end());
    return present;
}

TreeRecord with_states(TreeRecord record, const std::vector<PathState>& present) {
    TreeHistory history(record.history);
    history.advance(present, record.agreed().serial);
    record.history = history.states();
    if (record.history_from == 0) record.history_from = record.agreed().serial;
    return record;
}

}  // namespace hb::master
