#include "daemons/agents/hb-agent/mount_tree.hpp"

#include <algorithm>
#include <ranges>

namespace hb::agent {
namespace {

const MountEntry* with_id(const MountTable& table, int id) {
    const auto found = std::ranges::find(table, id, &MountEntry::id);
    return found == table.end() ? nullptr : &*found;
}

const MountEntry* parent_in(const MountTable& table, const MountEntry& entry) {
    return entry.parent == entry.id ? nullptr : with_id(table, entry.parent);
}

bool leads_to(std::string_view path, std::string_view target) {
    return target == "/" || path == target || is_below(path, target);
}

// The numbers of all peers that are told of what is mounted on those of `peers`.
std::set<int> told_by(int peers, const std::vector<MountTable>& tables) {
    std::set<int> groups = {peers};
    for (std::size_t known = 0; known != groups.size();) {
        known = groups.size();
        for (const MountTable& table : tables)
            for (const MountEntry& entry : table)
                if (entry.peers != 0 && groups.contains(entry.master)) groups.insert(entry.peers);
    }
    return groups;
}

}  // namespace

bool is_below(std::string_view path, std::string_view directory) {
    if (directory == "/") return path.size() > 1;
    return path.size() > directory.size() && path.starts_with(directory) &&
           path[directory.size()] == '/';
}

const MountEntry* mount_of(const MountTable& table, std::string_view path) {
    const MountEntry* here = nullptr;
    // As the kernel walks: the first mount point on the way from here, until there is none.
    for (std::size_t step = 0; step <= table.size(); step++) {
        const MountEntry* next = nullptr;
        for (const MountEntry& entry : table) {
            const MountEntry* parent = parent_in(table, entry);
            if (parent == here && &entry != here && leads_to(path, entry.target) &&
                (next == nullptr || entry.target.size() <= next->target.size()))
                next = &entry;
        }
        if (next == nullptr) break;
        here = next;
    }
    return here;
}

const MountEntry* find_mount(const MountTable& table, std::string_view target) {
    const MountEntry* entry = mount_of(table, target);
    return entry != nullptr && entry->target == target ? entry : nullptr;
}

bool is_upon(const MountEntry& entry, const MountEntry& lower, const MountTable& table) {
    const MountEntry* parent = parent_in(table, entry);
    for (std::size_t step = 0; parent != nullptr && step < table.size(); step++) {
        if (parent->id == lower.id) return true;
        parent = parent_in(table, *parent);
    }
    return false;
}

std::pair<std::uint64_t, std::string> place_on(const MountEntry& mount, std::string_view path) {
    const std::string_view rest = path.substr(mount.target == "/" ? 0 : mount.target.size());
    std::string place = (mount.root == "/" ? "" : mount.root) + std::string(rest);
    while (place.size() > 1 && place.ends_with('/'))
        place.pop_back();
    return {mount.device, place.empty() ? "/" : place};
}

std::set<int> unmounted_with(const MountEntry& mount, const std::vector<MountTable>& tables) {
    std::set<int> ids = {mount.id};
    const MountEntry* below = nullptr;
    for (const MountTable& table : tables)
        if (below == nullptr && with_id(table, mount.id) != nullptr)
            below = parent_in(table, mount);
    if (below == nullptr || below->peers == 0) return ids;
    const std::set<int> groups = told_by(below->peers, tables);
    const auto place = place_on(*below, mount.target);
    for (const MountTable& table : tables)
        for (const MountEntry& entry : table) {
            const MountEntry* parent = parent_in(table, entry);
            if (parent != nullptr && entry.device == mount.device && entry.root == mount.root &&
                (groups.contains(parent->peers) || groups.contains(parent->master)) &&
                place_on(*parent, entry.target) == place)
                ids.insert(entry.id);
        }
    return ids;
}

bool has_layer_in(const MountEntry& entry, std::string_view directory) {
    if (entry.fstype != "overlay") return false;
    // "lowerdir=/a:/b,upperdir=/c,workdir=/d"
    for (const auto option : entry.super_options | std::views::split(',')) {
        const std::string_view text(option.begin(), option.end());
        const std::size_t value = text.find('=');
        if (value == text.npos || text.substr(0, value).find("dir") == text.npos) continue;
        for (const auto layer : text.substr(value + 1) | std::views::split(':')) {
            const std::string_view path(layer.begin(), layer.end());
            if (path == directory || is_below(path, directory)) return true;
        }
    }
    return false;
}

std::vector<MountEntry> mounts_with(const MountTable& table,
                                    const std::function<bool(const MountEntry&)>& is_meant) {
    std::vector<const MountEntry*> meant;
    for (const MountEntry& entry : table)
        if (is_meant(entry)) meant.push_back(&entry);
    std::vector<MountEntry> result;
    for (const MountEntry& entry : std::views::reverse(table)) {
        if (std::ranges::none_of(meant, [&](const MountEntry* lower) {
                return &entry == lower || is_upon(entry, *lower, table);
            }))
            continue;
        if (entry.target == "/") return {entry};
        result.push_back(entry);
    }
    return result;
}

}  // namespace hb::agent
