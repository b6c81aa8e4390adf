// Which disk is behind the devices of a group, and whether it may be reserved (G19). A reservation
// covers the whole disk, and belongs to one path.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "common/base/result.hpp"

namespace hb::reserve {

struct DiskLayout {
    std::string disk;  // "sdb"; empty if it is no SCSI disk
    std::string id;
    std::string unfit;
};

// `devices` are the kernel's names, such as "sdb5". `block` is /sys/class/block.
[[nodiscard]] DiskLayout layout_of(const std::vector<std::string>& devices,
                                   const std::filesystem::path& block);
// The same for paths below /dev.
[[nodiscard]] Result<DiskLayout> find_layout(const std::vector<std::string>& paths);

}  // namespace hb::reserve
