// How mounts lie upon each other: which one a path leads to, and which ones the kernel unmounts
// together. Plain functions of mount tables; the parents in them say it, not the order of lines.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemons/lib/shared/mount_table.hpp"

namespace hb::agent {

// `path` is inside `directory`, and not the directory itself.
[[nodiscard]] bool is_below(std::string_view path, std::string_view directory);

// The mount that a path leads to. Null: none.
[[nodiscard]] const MountEntry* mount_of(const MountTable& table, std::string_view path);

// What is seen at a mount point. Null: nothing is mounted there, or it is hidden.
[[nodiscard]] const MountEntry* find_mount(const MountTable& table, std::string_view target);

// `entry` is mounted on `lower`, or on what is mounted there.
[[nodiscard]] bool is_upon(const MountEntry& entry, const MountEntry& lower,
                           const MountTable& table);

// On which file system a path of a mount is, and where on it; as bind mounts show it.
[[nodiscard]] std::pair<std::uint64_t, std::string> place_on(const MountEntry& mount,
                                                             std::string_view path);

// The ids of the mount and of the copies that go with it. A mount on a shared one is copied to all
// that it is shared with, in other mount namespaces too, and unmounting it unmounts those: a
// process that holds one of them holds the mount. `tables`: one of each mount namespace.
[[nodiscard]] std::set<int> unmounted_with(const MountEntry& mount,
                                           const std::vector<MountTable>& tables);

// An overlay with a layer in the directory: it goes on using that file system when it is unmounted.
[[nodiscard]] bool has_layer_in(const MountEntry& entry, std::string_view directory);

// The mounts in one namespace of which `is_meant` is true and what is mounted on them, the upper
// ones first. Only the root when it is among them: that namespace cannot be without it.
[[nodiscard]] std::vector<MountEntry> mounts_with(
    const MountTable& table, const std::function<bool(const MountEntry&)>& is_meant);

}  // namespace hb::agent
