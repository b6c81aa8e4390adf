#include "common/config/shared_disks.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "common/config/address_spec.hpp"
#include "common/config/built_in.hpp"
#include "common/config/data_spec.hpp"

namespace hb::config {
namespace {

constexpr std::array<std::string_view, 3> kOfManyHosts = {"gfs2", "ocfs2", "gfs"};

bool has_agent(const Resource& resource, std::string_view type) {
    if (resource.type != "ocf") return resource.type == type;
    return !resource.args.empty() &&
           (":" + resource.args.front()).ends_with(":" + std::string(type));
}

bool assembles_volumes(const Resource& resource) {
    return has_agent(resource, "LVM") || has_agent(resource, "LVM-activate") ||
           has_agent(resource, "Raid1");
}

Parameters mount_parameters(const Resource& resource) {
    if (resource.type != "ocf")
        return built_in_arguments(*find_built_in(resource.type), resource.args).given;
    Parameters given;
    for (const std::string& argument : resource.args)
        if (const std::size_t equals = argument.find('='); equals != std::string::npos)
            given[argument.substr(0, equals)] = argument.substr(equals + 1);
    return given;
}

std::string device_path(const std::string& device) {
    if (device.starts_with('/')) return device;
    for (const auto& [tag, directory] :
         {std::pair("UUID=", "by-uuid"), std::pair("LABEL=", "by-label"),
          std::pair("PARTUUID=", "by-partuuid"), std::pair("PARTLABEL=", "by-partlabel")})
        if (device.starts_with(tag))
            return std::string("/dev/disk/") + directory + "/" +
                   device.substr(device.find('=') + 1);
    return {};
}

}  // namespace

std::optional<std::string> exclusive_disk_of(const Resource& resource) {
    if (!has_agent(resource, "Filesystem")) return std::nullopt;
    const Parameters given = mount_parameters(resource);
    const std::string& device = value_of(given, "device");
    const bool is_disk =
        device.starts_with("/dev/") || (device.contains('=') && !device.starts_with('/'));
    if (!is_disk || std::ranges::count(kOfManyHosts, value_of(given, "fstype")) > 0)
        return std::nullopt;
    return device;
}

std::vector<SharedDisk> shared_disks(const Group& group) {
    std::vector<SharedDisk> disks;
    bool needs_group = false;
    for (const Resource& resource : group.resources) {
        const std::optional<std::string> device = exclusive_disk_of(resource);
        if (is_replicated(resource) || resource.type == "drbddisk") return {};
        if (device && !device->starts_with("/dev/drbd"))
            disks.push_back({*device, device_path(*device), needs_group, resource.position});
        else if (assembles_volumes(resource))
            disks.push_back({resource.word, "", true, resource.position});
        needs_group = needs_group || !(device || is_address_type(resource.type));
    }
    return disks;
}

bool mounts_file_system(const Group& group) {
    return std::ranges::any_of(group.resources, [](const Resource& resource) {
        return has_agent(resource, "Filesystem") || resource.word.ends_with(".mount");
    });
}

bool holds_storage(const Group& group) {
    return mounts_file_system(group) ||
           std::ranges::any_of(group.resources, [](const Resource& resource) {
               return assembles_volumes(resource) || resource.type == "drbddisk";
           });
}

}  // namespace hb::config
