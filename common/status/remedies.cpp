#include "common/status/remedies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "common/compat/releases.hpp"

namespace hb {

std::string command_for(const ClusterStatus& status, NodeId node, std::string_view words) {
    const NodeSummary& there = status.nodes.at(rank(node));
    return there.in_view && !is_too_old(there.release)
               ? fmt::format("'hactl {} --node {}'", words, there.name)
               : fmt::format("'hactl {}' on {}", words, there.name);
}

std::string why_too_old(const NodeSummary& node) {
    return is_too_old(node.release)
               ? fmt::format("{} runs ha-suite {}, and this version works only beside {} or later",
                             node.name, node.release.version, kOldestRelease)
               : "";
}

bool has_open_change(const ClusterStatus& status) {
    return std::ranges::any_of(
        status.nodes, [](const NodeSummary& node) { return is_open(node.record.change_phase); });
}

std::vector<NodeId> unheard_nodes(const ClusterStatus& status) {
    std::vector<NodeId> unheard;
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const NodeSummary& node = status.nodes[r];
        const bool is_unseen = node.status == NodeStatus::kInit && !node.heard_ago;
        if (node_id(r) != status.self && (is_unseen || node.status == NodeStatus::kDead))
            unheard.push_back(node_id(r));
    }
    return unheard;
}

std::string listed_nodes(const ClusterStatus& status, const std::vector<NodeId>& nodes) {
    std::string text;
    for (const NodeId node : nodes) {
        if (!text.empty()) text += node == nodes.back() ? " and " : ", ";
        text += status.nodes.at(rank(node)).name;
    }
    return text;
}

std::string lost_command(const ClusterStatus& status) {
    std::string command = "hactl lost";
    for (const NodeId node : unheard_nodes(status))
        command += " " + status.nodes.at(rank(node)).name;
    return command;
}

bool is_only_cut_off(const ClusterStatus& status) {
    return status.witness && status.witness->hears_both && !unheard_nodes(status).empty();
}

bool is_doubted_by_witness(const ClusterStatus& status) {
    if (!status.witness || status.witness->word.step() == WitnessWord::Step::kWithout) return false;
    if (unheard_nodes(status).empty()) return false;
    return status.witness->word.step() == WitnessWord::Step::kNone ||
           status.witness->vote.value_or(status.self) != status.self;
}

std::string how_to_record_loss(const WitnessSummary& witness) {
    if (!witness.heard) return "make the witness reachable";
    if (witness.cannot_write) return "repair the witness's disk";
    return "upgrade the witness";
}

std::string start_or_give_up(const ClusterStatus& status) {
    const std::vector<NodeId> unheard = unheard_nodes(status);
    if (unheard.empty() || is_only_cut_off(status))
        return "run 'hactl net' to see why the nodes are not connected";
    return fmt::format(
        "start {}. If {}, run '{}'", listed_nodes(status, unheard),
        unheard.size() == 1 ? "it is off and stays off" : "they are off and stay off",
        lost_command(status));
}

std::string first_wait_text(const ClusterStatus& status) {
    const std::string whom = listed_nodes(status, unheard_nodes(status));
    if (!status.first_wait) return "is waiting for " + whom;
    const auto left = std::max(std::chrono::ceil<std::chrono::seconds>(*status.first_wait), 1s);
    return fmt::format("waits another {} s for {}", left.count(), whom);
}

}  // namespace hb
