#include "common/config/data_guards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "common/config/public_keys.hpp"

namespace hb::config {
namespace {

bool lists_data(const std::vector<DataSpec>& specs, const DataName& name) {
    return std::ranges::contains(specs, name, &DataSpec::name);
}

// A group may be named after the very resource that changes.
bool is_same_service(const Group& one, const Group& other) {
    return (!one.label.empty() && one.label == other.label) ||
           std::ranges::find_first_of(one.resources, other.resources, {}, &Resource::word,
                                      &Resource::word) != one.resources.end();
}

}  // namespace

void check_instances(const Settings& running, const Settings& fresh, Diagnostics& diagnostics) {
    const std::vector<DataSpec> before = data_specs(running);
    const std::vector<DataSpec> after = data_specs(fresh);
    for (const DataSpec& gone : before)
        for (const DataSpec& come : after) {
            if (lists_data(after, gone.name) || lists_data(before, come.name)) continue;
            const Group& was = *std::ranges::find(running.groups, gone.group, &Group::name);
            const Group& is = *std::ranges::find(fresh.groups, come.group, &Group::name);
            if (!is_same_service(was, is) && !come.name.starts_with(gone.name + ":")) continue;
            diagnostics.error(
                is.position,
                fmt::format(
                    "this line would stop {} and put {} in its place, which is other data. "
                    "To add an option, write two colons before it. To replace the data, "
                    "remove the old resource and run 'hactl apply' before you add the new one",
                    gone.name, come.name));
        }
}

bool is_weak_for_data(const AuthKeys& keys) {
    const auto key = keys.keys.find(keys.sign_with);
    return key != keys.keys.end() && !why_public(key->second).empty();
}

void check_data_key(const Loaded& loaded, const std::function<bool(const DataSpec&)>& has_used_it,
                    Diagnostics& diagnostics) {
    if (!is_weak_for_data(loaded.keys)) return;
    for (const DataSpec& spec : data_specs(loaded.settings)) {
        if (!spec.row().needs_strong_key) continue;
        const std::string text = fmt::format(
            "key {} is too weak for {}, whose replication password is derived from it. To fix "
            "this, {}",
            loaded.keys.sign_with, spec.name, kHowToGetAKey);
        if (has_used_it(spec))
            diagnostics.warning({"authkeys", 0, 0}, text);
        else
            diagnostics.error({"authkeys", 0, 0}, text);
    }
}

void check_data_changes(const Loaded& running, const Loaded& fresh, Diagnostics& diagnostics) {
    if (!fresh.ok()) return;
    check_instances(running.settings, fresh.settings, diagnostics);
    const auto has_used_it = [&](const DataSpec& spec) {
        return running.keys.keys.contains(running.keys.sign_with) &&
               running.keys.keys.at(running.keys.sign_with).key ==
                   fresh.keys.keys.at(fresh.keys.sign_with).key &&
               lists_data(data_specs(running.settings), spec.name);
    };
    check_data_key(fresh, has_used_it, diagnostics);
}

std::string why_copies_must_stay(const ClusterStatus& status, const Settings& fresh) {
    const auto node_of = [&](NodeId node) -> const NodeSummary& {
        return status.nodes.at(rank(node));
    };
    for (const DataSpec& spec : data_specs(fresh)) {
        const auto data = std::ranges::find(status.data, spec.name, &DataSummary::name);
        if (data == status.data.end() || !data->record.exists()) continue;
        const auto stays = [&](const DataMember& member) {
            const auto node = fresh.find_node(node_of(member.node).name);
            return node && spec.nodes.contains(*node);
        };
        const CopySummary* const primary = data->primary();
        for (const DataMember& member : data->record.set) {
            if (stays(member)) continue;
            const NodeSummary& node = node_of(member.node);
            if (std::ranges::none_of(data->record.set, stays))
                return fmt::format(
                    "this change would remove the last in-sync copy of {}, which is on {}. "
                    "Keep that node until 'hactl data' shows an in-sync copy on a node that stays",
                    spec.name, node.name);
            if (primary != nullptr && primary->node == member.node)
                return fmt::format(
                    "this change would remove the primary of {}, which is on {}. Move its group "
                    "to a node that stays with 'hactl move' first",
                    spec.name, node.name);
            if (primary == nullptr)
                return fmt::format(
                    "{} has no primary, so the copy on {} may be the only good one. Start its "
                    "group on a node that stays first",
                    spec.name, node.name);
            if (spec.needs_two && spec.nodes.size() < 2)
                return fmt::format(
                    "{} would accept no writes without the copy on {}. Remove copies=2 from "
                    "haresources first",
                    spec.name, node.name);
            // A mirror says no ends, and does not give its copy up by itself.
            const auto copy = std::ranges::find(data->copies, member.node, &CopySummary::node);
            if (copy != data->copies.end() && (!copy->report || copy->report->ends.hosts.empty()))
                return fmt::format(
                    "{0} holds an in-sync copy of {1}, and cannot give it up by itself. Stop "
                    "ha-suite on {0}, and wait until "
                    "'hactl data' no longer shows that copy as in sync. Then run this command "
                    "again",
                    node.name, spec.name);
        }
    }
    return {};
}

}  // namespace hb::config
