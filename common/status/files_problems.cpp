#include "common/status/files_problems.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "common/status/problem_table.hpp"

namespace hb {
namespace {

// An admin needs a moment between an edit and `hactl apply`.
constexpr Duration kEditTime = 60s;

class FilesSearch {
  public:
    FilesSearch(const ClusterStatus& status, const GroupSummary& group, Problems& out)
        : status_(status), group_(group), shown_(group.shown()), out_{out, group.name} {}

    void run() {
        std::vector<Side> sides;
        std::vector<const NodeSummary*> without;
        for (std::size_t r = 0; r < status_.nodes.size(); ++r) {
            const NodeSummary& node = status_.nodes[r];
            if (const GroupFilesState* const state = node.record.group_files.find(group_.name))
                sides.push_back({node_id(r), node.name, *state});
            else if (node.in_view && !node.leaving)
                without.push_back(&node);
        }
        if (sides.empty()) return;
        for (const NodeSummary* node : without)
            lacks_line(*node);
        const auto owner = std::ranges::find(sides, group_.owner, &Side::node);
        const Side& first = owner != sides.end() ? *owner : sides.front();
        for (const Side& side : sides) {
            look_at(side);
            if (side.state.digest != 0 && first.state.digest != 0 &&
                side.state.digest != first.state.digest)
                differ(first, side);
        }
    }

  private:
    struct Side {
        NodeId node{};
        const std::string& name;
        const GroupFilesState& state;
        [[nodiscard]] bool has_edit() const { return state.digest != state.agreed.digest; }
    };

    [[nodiscard]] std::string checking(const std::string& node) const {
        return fmt::format("{} is checking the files of {}", node, shown_);
    }

    void lacks_line(const NodeSummary& node) {
        out_.add("group-files-unchecked",
                 fmt::format("{} does not compare or test the files of {}", node.name, shown_),
                 "run 'hactl diff', and give all nodes the same files lines in ha.cf")
            .allow(kLongCall, checking(node.name));
    }

    void look_at(const Side& side) {
        if (!side.state.unusable.empty()) {
            out_.add("group-files-unusable",
                     fmt::format("{} cannot use the files of {}: {}", side.name, shown_,
                                 side.state.unusable),
                     fmt::format("repair the cause on {}", side.name));
            return;
        }
        if (side.state.digest == 0) {
            out_.add("group-files-unchecked",
                     fmt::format("{} has not read the files of {} yet", side.name, shown_),
                     fmt::format("run 'journalctl -u ha-suite' on {}", side.name))
                .allow(kLongCall, checking(side.name));
            return;
        }
        if (!side.state.test_failure.empty() && !side.state.is_on_trial)
            out_.add("group-files-test-fails",
                     fmt::format(
                         "{} would fail to start on {}, because the test of its files fails: {}",
                         shown_, side.name, side.state.test_failure),
                     fmt::format("repair the cause on {}; 'hactl diff' shows how its files differ",
                                 side.name))
                .on(side.node);
    }

    // As `side` would report it, from the node that has compared the present files.
    [[nodiscard]] static std::optional<TreeDifference> comparison(const Side& side,
                                                                  const Side& other) {
        for (const auto& [one, peer] : {std::pair(&side, &other), std::pair(&other, &side)})
            for (TreeDifference found : one->state.differences) {
                if (found.node != peer->node || found.digest != peer->state.digest ||
                    found.count == 0)
                    continue;
                if (one != &side)
                    found.own_changes = found.count - found.conflicts - found.own_changes;
                return found;
            }
        return std::nullopt;
    }

    void differ(const Side& first, const Side& second) {
        std::string text = fmt::format("the files of {} differ between {} and {}", shown_,
                                       first.name, second.name);
        if (const std::optional<TreeDifference> found = comparison(first, second)) {
            text += (found->conflicts > 0 ? ": both have changed " : ": ") + found->text;
            if (const std::uint32_t count = found->conflicts > 0 ? found->conflicts : found->count;
                count > 1)
                text += " and " + counted(count - 1, "other path");
        }
        const std::string progress = text;
        Duration grace = kEditTime;
        for (const Side* side : {&first, &second})
            if (!side->state.not_copied.empty()) {
                text += fmt::format(". {} reports: {}", side->name, side->state.not_copied);
                grace = {};
            }
        out_.add("group-files-differ", std::move(text), remedy_for(first, second))
            .allow(grace, progress);
    }

    [[nodiscard]] std::string remedy_for(const Side& first, const Side& second) const {
        const std::string apply = "hactl apply --files " + shell_word(shown_);
        const auto run_on = [&](const Side& side) {
            return fmt::format("run '{}' on {}", apply, side.name);
        };
        if (first.state.is_new || second.state.is_new)
            return fmt::format(
                "{}. With --force, it also replaces the files that 'hactl join' has kept",
                run_on(second.state.is_new ? first : second));
        const std::optional<TreeDifference> found = comparison(first, second);
        if (!found) {
            // `hactl diff` would only say the same, or be refused.
            const auto failed =
                std::ranges::find(first.state.differences, second.node, &TreeDifference::node);
            if (failed == first.state.differences.end() || failed->digest != second.state.digest)
                return "run 'hactl diff'";
            return "copy the files with another tool, or repair this first: " + failed->text;
        }
        const bool is_mutual = found->own_changes > 0 && found->own_changes < found->count;
        if (first.state.is_all_or_none && second.state.is_all_or_none &&
            (is_mutual || found->conflicts > 0))
            return fmt::format(
                "run 'hactl diff', then '{} --force' on the node whose files should stay. The "
                "other "
                "node loses its changes",
                apply);
        if (found->conflicts > 0)
            return fmt::format(
                "run 'hactl diff', then '{} --resolve' on the node whose change should stay",
                apply);
        return fmt::format("{}{}, or leave out what belongs to one host with except= in ha.cf",
                           run_on(found->own_changes > 0 ? first : second),
                           is_mutual ? " and on " + second.name : "");
    }

    const ClusterStatus& status_;
    const GroupSummary& group_;
    const std::string& shown_;
    ProblemsOf out_;
};

}  // namespace

void add_files_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out) {
    FilesSearch(status, group, out).run();
}

std::vector<std::string> paths_that_no_node_has(const ClusterStatus& status) {
    std::vector<std::string> sentences;
    for (const GroupSummary& group : status.groups) {
        const GroupFilesState* const own =
            status.nodes.at(rank(status.self)).record.group_files.find(group.name);
        if (own == nullptr) continue;
        for (const std::string& path : own->missing) {
            const auto lacks = [&](const NodeSummary& node) {
                const GroupFilesState* const there = node.record.group_files.find(group.name);
                return there == nullptr || there->digest == own->digest ||
                       std::ranges::contains(there->missing, path);
            };
            if (std::ranges::all_of(status.nodes, lacks))
                sentences.push_back(fmt::format(
                    "the files line of {} names '{}', which exists on no node that is up. Check "
                    "its spelling in ha.cf{}",
                    group.shown(), path,
                    path.contains(',') ? ", and separate paths with spaces" : ""));
        }
    }
    return sentences;
}

}  // namespace hb
