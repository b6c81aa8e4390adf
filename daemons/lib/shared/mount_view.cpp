#include "daemons/lib/shared/mount_view.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "common/config/files_lines.hpp"
#include "common/config/local_data_line.hpp"
#include "common/config/resolved.hpp"

namespace hb {
namespace {

std::string moved_path(std::string_view path, const std::string& from, const std::string& to) {
    return config::plain_path(to + "/" + std::string(path.substr(from.size())));
}

bool is_same_mount(const MountEntry& one, const MountEntry& other) {
    return one.device == other.device && one.root == other.root && one.target == other.target;
}

// Docker and Podman both keep a volume in .../volumes/NAME/_data.
std::string volume_at(const std::vector<std::string>& paths, const std::string& mount_point) {
    constexpr std::string_view kData = "/_data";
    for (std::string_view path : paths) {
        if (!path.ends_with(kData)) continue;
        path.remove_suffix(kData.size());
        const std::size_t slash = path.rfind('/');
        if (path.substr(0, slash).ends_with("/volumes"))
            return config::name_of_volume(std::string(path.substr(slash + 1)), mount_point);
    }
    return {};
}

}  // namespace

const MountEntry* mount_with(const MountTable& table, std::string_view path) {
    const MountEntry* found = nullptr;
    for (const MountEntry& mount : table)
        if (config::is_below(path, mount.target) &&
            (found == nullptr || mount.target.size() >= found->target.size()))
            found = &mount;
    return found;
}

std::vector<std::string> paths_on_host(const MountTable& host, const MountEntry& mount,
                                       std::string_view path) {
    const std::string inside = moved_path(path, mount.target, mount.root);
    std::multimap<std::size_t, std::string> ranked;
    for (const MountEntry& other : host)
        if (other.device == mount.device && config::is_below(inside, other.root)) {
            std::string there = moved_path(inside, other.root, other.target);
            const std::size_t rank = there == path ? 0 : other.root.size();
            ranked.emplace(rank, std::move(there));
        }
    std::vector<std::string> all;
    for (auto& [rank, there] : ranked)
        all.push_back(std::move(there));
    return all;
}

MountView::MountView(const MountTable& host, MountTable own, std::string root)
    : host_(host), own_(std::move(own)), root_(std::move(root)) {
    const MountEntry* const top = mount_with(own_, "/");
    const MountEntry* const of_host = mount_with(host_, "/");
    is_container_ =
        root_ == "/" && top != nullptr && of_host != nullptr && !is_same_mount(*top, *of_host);
}

std::optional<std::string> MountView::on_host(std::string_view path) const {
    if (!config::is_below(path, root_)) return std::string(path);  // opened before a chroot
    const std::string inside = moved_path(path, root_, "/");
    const MountEntry* const mount = mount_with(own_, inside);
    if (mount == nullptr) return std::string(path);
    if (is_container_ && mount->target == "/") return std::nullopt;
    std::vector<std::string> paths = paths_on_host(host_, *mount, inside);
    if (paths.empty()) return std::nullopt;
    return std::move(paths.front());
}

std::vector<MountView::Given> MountView::given_mounts() const {
    // The engine writes these for each container.
    constexpr std::array kOfEngine = {"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"};
    std::vector<Given> all;
    for (const MountEntry& mount : own_) {
        const auto is_same = [&](const MountEntry& other) { return is_same_mount(mount, other); };
        if (mount.target == "/" || !mount.mount_options.starts_with("rw") ||
            mount_with(own_, mount.target) != &mount ||
            std::ranges::contains(kOfEngine, mount.target) ||
            (!is_container_ && std::ranges::any_of(host_, is_same)))
            continue;
        if (const auto paths = paths_on_host(host_, mount, mount.target); !paths.empty())
            all.push_back({paths.front(), volume_at(paths, mount.target)});
    }
    return all;
}

}  // namespace hb
