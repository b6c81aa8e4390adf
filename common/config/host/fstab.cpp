#include "common/config/host/fstab.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <optional>

#include "common/base/text.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {
namespace {

// The package's removal looks for this comment.
constexpr std::string_view kNoautoComment =
    "# ha-suite has added noauto to the next line, because a group mounts that disk.\n";
// A host does not come up without these, so a group that names their device has a mistake.
constexpr auto kMountsOfSystem = std::to_array<std::string_view>(
    {"/", "/boot", "/boot/efi", "/home", "/tmp", "/usr", "/var", "/var/log"});

struct FstabLine {
    unsigned number = 0;
    Mount mount;
    std::vector<std::string_view> options;

    [[nodiscard]] bool has(std::string_view option) const {
        return std::ranges::contains(options, option);
    }
    // systemd mounts it whatever noauto says.
    [[nodiscard]] std::string_view forcing_option() const {
        const auto found = std::ranges::find_if(options, [](std::string_view option) {
            return option == "x-systemd.automount" || option == "comment=systemd.automount" ||
                   option.starts_with("x-systemd.wanted-by=") ||
                   option.starts_with("x-systemd.required-by=");
        });
        return found == options.end() ? "" : *found;
    }
    [[nodiscard]] bool is_mounted_at_boot() const {
        bool is_auto = true;
        for (const std::string_view option : options)
            if (option == "auto" || option == "noauto") is_auto = option == "auto";
        return is_auto || !forcing_option().empty();
    }
};

std::vector<std::string_view> fstab_fields(std::string_view line) {
    constexpr std::string_view kBetween = " \t\r";
    std::vector<std::string_view> fields;
    while (true) {
        line.remove_prefix(std::min(line.find_first_not_of(kBetween), line.size()));
        if (line.empty() || line.starts_with('#')) return fields;
        fields.push_back(line.substr(0, line.find_first_of(kBetween)));
        line.remove_prefix(fields.back().size());
    }
}

std::vector<FstabLine> fstab_lines(std::string_view text) {
    std::vector<FstabLine> all;
    for (unsigned number = 1; !text.empty(); ++number) {
        std::vector<std::string_view> fields = fstab_fields(take_until(text, '\n'));
        if (fields.size() < 2 || !fields[1].starts_with('/')) continue;
        fields.resize(4);
        std::string device(fields[0]);
        std::erase(device, '"');  // as blkid prints a UUID
        all.push_back({number,
                       {device, plain_path(fields[1]), std::string(fields[2])},
                       split(fields[3], ',')});
    }
    return all;
}

std::optional<dev_t> block_device_at(const std::string& path) {
    struct stat found{};
    if (::stat(path.c_str(), &found) != 0 || !S_ISBLK(found.st_mode)) return std::nullopt;
    return found.st_rdev;
}

bool names_disk_of(const FstabLine& line, const Mount& mount) {
    // A mount unit is made from the line with its directory.
    if (mount.device.empty())
        return line.mount.directory == mount.directory && line.mount.is_exclusive();
    // The source of a bind mount may lie on a file system that hangs.
    if (!mount.is_exclusive() || mount.device_path().empty() || line.has("bind")) return false;
    const auto device = block_device_at(mount.device_path());
    return line.mount.device_path() == mount.device_path() ||
           (device && device == block_device_at(line.mount.device_path()));
}

std::optional<BootMount> boot_mount_by(const FstabLine& line, const Mount& mount,
                                       const std::vector<FstabLine>& all) {
    using enum BootMount::Cure;
    const std::string directory = printable(line.mount.directory);
    const bool is_at_its_place = line.mount.directory == mount.directory;
    const auto found = [&](BootMount::Cure cure, const std::string& why) {
        return BootMount{.cure = cure, .line = line.number, .why = why, .at = {}};
    };
    if (names_disk_of(line, mount)) {
        if (const std::string_view option = line.forcing_option(); !option.empty())
            return found(kByAdmin, fmt::format("its option {} mounts {}, whatever noauto says",
                                               printable(option), directory));
        if (!is_at_its_place && std::ranges::contains(kMountsOfSystem, line.mount.directory))
            return found(kByAdmin, fmt::format("it mounts the group's device on {}", directory));
        return found(kNoauto, fmt::format("it mounts {} at boot", directory));
    }
    if (is_at_its_place && mount.is_exclusive())
        return found(kByAdmin, fmt::format("it mounts {} from {}, which may be the group's disk",
                                           directory, printable(line.mount.device)));
    if (is_at_its_place) return found(kOptional, fmt::format("it mounts {} at boot", directory));
    // systemd first mounts what lies above a mount point, and above the source of a bind mount.
    for (const FstabLine& other : all)
        if ((other.mount.holds(line.mount.directory) || other.mount.holds(line.mount.device)) &&
            names_disk_of(other, mount))
            return found(kByAdmin, fmt::format("it mounts {}, for which systemd first mounts {}",
                                               directory, printable(other.mount.directory)));
    return std::nullopt;
}

}  // namespace

std::vector<BootMount> boot_mounts(const Settings& settings, std::string_view fstab) {
    const std::vector<FstabLine> lines = fstab_lines(fstab);
    std::vector<BootMount> all;
    for (const FstabLine& line : lines) {
        if (!line.is_mounted_at_boot()) continue;
        std::optional<BootMount> best;
        for (const Group& group : settings.groups)
            for (const Resource& resource : group.resources) {
                const auto mount = mount_of(resource);
                auto found = mount ? boot_mount_by(line, *mount, lines) : std::nullopt;
                if (!found || (best && best->cure <= found->cure)) continue;
                best = std::move(found);
                best->at = resource.position;
            }
        if (best) all.push_back(std::move(*best));
    }
    return all;
}

std::string with_noauto(std::string_view fstab, unsigned line) {
    std::string_view rest = fstab;
    for (unsigned number = 1; number < line; ++number)
        std::ignore = take_until(rest, '\n');
    const std::vector<std::string_view> fields = fstab_fields(rest.substr(0, rest.find('\n')));
    if (fields.size() < 2) return std::string(fstab);
    // The type and the options may be left out.
    constexpr auto kAdded = std::to_array<std::string_view>({" auto noauto", " noauto", ",noauto"});
    const std::size_t last = std::min<std::size_t>(fields.size(), 4) - 1;
    const auto end = static_cast<std::size_t>(fields[last].end() - rest.begin());
    return fmt::format("{}{}{}{}{}", fstab.substr(0, fstab.size() - rest.size()), kNoautoComment,
                       rest.substr(0, end), kAdded.at(last - 1), rest.substr(end));
}

}  // namespace hb::config
