#include "daemons/lib/shared/disk_layout.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "common/base/text.hpp"

namespace hb::reserve {
namespace {

namespace fs = std::filesystem;

std::string attribute(const fs::path& path) {
    constexpr std::size_t kLongest = 300;
    std::string line;
    std::getline(std::ifstream(path), line);
    return plain_text(line, kLongest);
}

std::string whole_disk(const fs::path& device) {
    return fs::exists(device / "partition") ? fs::canonical(device).parent_path().filename()
                                            : device.filename();
}

std::string why_unfit(const DiskLayout& found, const std::vector<std::string>& devices,
                      const fs::path& block) {
    // An extended partition has only the table of the logical ones.
    constexpr std::uint64_t kSectorsOfTable = 8;
    if (std::ranges::any_of(
            devices, [&](const std::string& one) { return whole_disk(block / one) != found.disk; }))
        return "the group has several disks";
    if (found.id.empty()) return fmt::format("/dev/{} has no identifier", found.disk);
    for (const fs::directory_entry& each : fs::directory_iterator(block)) {
        const fs::path& entry = each.path();
        const std::string name = entry.filename();
        if (!name.starts_with("sd")) continue;
        if (whole_disk(entry) != found.disk) {
            if (attribute(entry / "device/wwid") == found.id)
                return fmt::format("/dev/{} is a second path to /dev/{}", name, found.disk);
        } else if (!fs::is_empty(entry / "holders")) {
            return fmt::format("multipath, LVM or RAID uses /dev/{}", name);
        } else if (name != found.disk && !std::ranges::contains(devices, name) &&
                   whole_number<std::uint64_t>(attribute(entry / "size")) > kSectorsOfTable) {
            return fmt::format("/dev/{} is on the same disk, but not in the group", name);
        }
    }
    return {};
}

}  // namespace

DiskLayout layout_of(const std::vector<std::string>& devices, const fs::path& block) {
    DiskLayout found{.disk = whole_disk(block / devices.front())};
    if (!fs::exists(block / found.disk / "device/scsi_disk"))
        return {.unfit = fmt::format("/dev/{} is no SCSI disk", found.disk)};
    found.id = attribute(block / found.disk / "device/wwid");
    found.unfit = why_unfit(found, devices, block);
    return found;
}

Result<DiskLayout> find_layout(const std::vector<std::string>& paths) {
    try {
        std::vector<std::string> devices;
        for (const std::string& path : paths) {
            if (path.empty()) return DiskLayout{.unfit = "the group has LVM or RAID"};
            struct stat facts{};
            if (::stat(path.c_str(), &facts) != 0)
                return failure(fmt::format("{}: {}", path, std::strerror(errno)));
            if (!S_ISBLK(facts.st_mode)) return DiskLayout{.unfit = path + " is no block device"};
            devices.push_back(fs::canonical(fmt::format("/sys/dev/block/{}:{}",
                                                        major(facts.st_rdev), minor(facts.st_rdev)))
                                  .filename());
        }
        return layout_of(devices, "/sys/class/block");
    } catch (const fs::filesystem_error& error) {
        return failure(fmt::format("{}: {}", error.path1().string(), error.code().message()));
    }
}

}  // namespace hb::reserve
