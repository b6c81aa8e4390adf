#include "daemons/hb-resource/known_groups.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "common/config/groups_file.hpp"

namespace hb::resource {

namespace {

// None: the peer does not name its resources.
std::optional<config::Layout> reported_layout(const Report& report) {
    config::Layout layout;
    for (const auto& [name, group] : report.groups) {
        if (group.resources.empty()) return std::nullopt;
        for (const std::uint64_t resource : group.resources)
            layout[resource].insert(name);
    }
    return layout;
}

}  // namespace

Result<Memory> read_memory(const StateFiles& host, const std::vector<std::string>& nodes) {
    const auto text = host.read(StateFile::kMaintenance);
    if (!text) return std::unexpected(text.error());
    Result<Memory> memory = *text ? parse_memory(**text, nodes) : Memory{};
    if (memory) return memory;
    return failure(fmt::format(
        "cannot parse {} ({}): this node no longer knows which groups were in maintenance",
        host.path(StateFile::kMaintenance), memory.error().text));
}

Result<std::vector<config::Group>> read_groups(const StateFiles& host,
                                               const std::vector<std::string>& nodes) {
    const auto text = host.read(StateFile::kGroups);
    if (!text) return std::unexpected(text.error());
    auto groups = *text ? config::parse_groups(**text, nodes) : std::vector<config::Group>{};
    if (groups) return groups;
    return failure(
        fmt::format("cannot parse {}: {}. As a result, ha-suite will not notice if a resource "
                    "that was removed from haresources is still running",
                    host.path(StateFile::kGroups), groups.error().text));
}

Result<LeftBehind> left_behind(const StateFiles& host, const config::Settings& now,
                               const Memory& memory) {
    auto groups = read_groups(host, now.nodes);
    if (!groups) return std::unexpected(groups.error());
    config::Settings last;
    last.groups = std::move(*groups);
    std::vector<config::Group> left = config::left_behind(last, now);
    // A part of a group that is there is known to that group, which may be in maintenance itself.
    const auto in_maintenance = [&](const config::Group& group) {
        const auto it = memory.find(group.name);
        return it != memory.end() && it->second.maintenance.on;
    };
    LeftBehind result;
    for (config::Group& group : left)
        (in_maintenance(group) ? result.left_alone : result.to_stop).push_back(std::move(group));
    return result;
}

Memory memory_for(const StateFiles& host, const config::Settings& now) {
    Memory memory = read_memory(host, now.nodes).value_or(Memory{});
    if (memory.empty()) return memory;
    config::Settings last;
    last.groups = read_groups(host, now.nodes).value_or(std::vector<config::Group>{});
    for (const config::Group& group : last.groups)
        if (const config::Group* const renamed = config::under_other_name(group, last, now))
            if (auto entry = memory.extract(group.name)) memory[renamed->name] = entry.mapped();
    return memory;
}

KnownGroups::KnownGroups(StateFiles& host, const config::Settings& now)
    : host_(host), nodes_(now.nodes) {
    auto left = left_behind(host, now, read_memory(host, now.nodes).value_or(Memory{}));
    if (!left) problem_ = left.error().text;
    if (left) {
        for (config::Group& group : left->to_stop)
            retired_.emplace(group.name, std::move(group));
        left_alone_ = std::move(left->left_alone);
    }
    enforce(now);
}

void KnownGroups::enforce(const config::Settings& settings) {
    in_force_ = settings.groups;
    had_[config::groups_fingerprint(settings)] = config::layout_of(settings);
}

std::vector<config::Group> KnownGroups::retired() const {
    std::vector<config::Group> all;
    for (const auto& [name, group] : retired_)
        all.push_back(group);
    return all;
}

Result<void> KnownGroups::write() const {
    std::vector<config::Group> all = in_force_;
    for (const auto& [name, group] : retired_)
        all.push_back(group);
    all.insert(all.end(), left_alone_.begin(), left_alone_.end());
    return host_.write(StateFile::kGroups, all.empty() ? "" : groups_text(all, nodes_));
}

void KnownGroups::change(const config::Settings& to, const config::Regrouping& how) {
    enforce(to);
    for (const config::Group& group : how.retired)
        retired_.insert_or_assign(group.name, group);
}

void KnownGroups::released(const GroupName& group) {
    retired_.erase(group);
}

Result<void> KnownGroups::forget() const {
    return host_.write(StateFile::kGroups, "");
}

std::string KnownGroups::conflict(const Report& peer, const config::Settings& fresh) const {
    if (peer.haresources == config::groups_fingerprint(fresh)) return {};
    const auto known = had_.find(peer.haresources);
    const std::optional<config::Layout> there =
        known != had_.end() ? known->second : reported_layout(peer);
    if (!there)
        return "its haresources is different. Make the file the same on all nodes before you add "
               "resources";
    const config::Layout wanted = config::layout_of(fresh);
    for (const config::Group& group : fresh.groups)
        if (const auto moved = config::moved_into(group, *there, wanted))
            return fmt::format(
                "it might still be running {} in group {}. Reload its configuration first",
                moved->word, moved->from);
    return {};
}

}  // namespace hb::resource
