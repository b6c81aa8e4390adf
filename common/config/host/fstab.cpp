#include "common/config/host/fstab.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "common/base/text.hpp"
#include "common/config/host/mount_units.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {
namespace {

// The package's removal looks for these comments.
constexpr std::string_view kCommentedOut = "# ha-suite mounts this disk: ";
constexpr std::string_view kNoautoComment =
    "# ha-suite has added noauto to the next line, because a group mounts that disk.\n";

struct FstabLine {
    unsigned number = 0;
    Mount mount;
    std::string_view source;
    std::vector<std::string_view> options;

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
        all.push_back(
            {number,
             mount_from(std::string(fields[0]), fields[1], std::string(fields[2]), fields[3]),
             fields[0], split(fields[3], ',')});
    }
    return all;
}

std::optional<BootMount> boot_mount_by(const FstabLine& line, const Resource& resource,
                                       const Mount& mount) {
    using enum BootMount::Cure;
    const std::string directory = printable(line.mount.directory);
    const auto found = [&](BootMount::Cure cure, const std::string& why) {
        return BootMount{.cure = cure, .line = line.number, .why = why, .at = resource.position};
    };
    const bool is_of_filesystem = mount.is_exclusive() && !is_mount_unit(resource);
    if (line.mount.directory != mount.directory) {
        if (is_same_disk(mount, line.mount))
            return found(kByAdmin, fmt::format("it mounts the group's device on {}", directory));
        if (is_of_filesystem && line.is_mounted_at_boot() &&
            (mount.holds(line.mount.directory) || mount.holds(line.source)))
            return found(kByAdmin, fmt::format("it mounts {} at boot, before the group mounts {}",
                                               directory, printable(mount.directory)));
        return std::nullopt;
    }
    if (is_of_filesystem && is_same_disk(mount, line.mount))
        return found(kComment, fmt::format("it lets systemd mount {}", directory));
    if (is_of_filesystem)
        return found(kByAdmin, fmt::format("it mounts {} from {}, which may be the group's disk",
                                           directory, printable(line.source)));
    if (!line.is_mounted_at_boot()) return std::nullopt;
    const bool is_disk = is_mount_unit(resource) && line.mount.is_exclusive();
    if (const std::string_view option = line.forcing_option(); is_disk && !option.empty())
        return found(kByAdmin, fmt::format("its option {} mounts {}, whatever noauto says",
                                           printable(option), directory));
    return found(is_disk ? kNoauto : kOptional, fmt::format("it mounts {} at boot", directory));
}

}  // namespace

std::vector<BootMount> boot_mounts(const Settings& settings, std::string_view fstab) {
    std::vector<std::pair<const Resource*, Mount>> mounts;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (auto mount = mount_of(resource)) mounts.emplace_back(&resource, std::move(*mount));
    std::vector<BootMount> all;
    for (const FstabLine& line : fstab_lines(fstab)) {
        // Two subvolumes of Btrfs share a device, and each has its own line.
        const auto has_its_place = [&](const auto& one) {
            return one.second.directory == line.mount.directory;
        };
        const bool is_at_a_place = std::ranges::any_of(mounts, has_its_place);
        std::optional<BootMount> best;
        for (const auto& one : mounts) {
            if (is_at_a_place && !has_its_place(one)) continue;
            auto found = boot_mount_by(line, *one.first, one.second);
            if (found && (!best || found->cure < best->cure)) best = std::move(found);
        }
        if (best) all.push_back(std::move(*best));
    }
    return all;
}

bool has_line_for(std::string_view fstab, const std::string& directory) {
    return std::ranges::any_of(fstab_lines(fstab), [&](const FstabLine& line) {
        return line.mount.directory == directory;
    });
}

std::string with_cure(std::string_view fstab, const BootMount& mount) {
    std::string_view rest = fstab;
    for (unsigned number = 1; number < mount.line; ++number)
        std::ignore = take_until(rest, '\n');
    const std::string_view before = fstab.substr(0, fstab.size() - rest.size());
    if (mount.cure == BootMount::Cure::kComment)
        return fmt::format("{}{}{}", before, kCommentedOut, rest);
    if (mount.cure != BootMount::Cure::kNoauto) return std::string(fstab);
    const std::vector<std::string_view> fields = fstab_fields(rest.substr(0, rest.find('\n')));
    if (fields.size() < 2) return std::string(fstab);
    // The type and the options may be left out.
    constexpr auto kAdded = std::to_array<std::string_view>({" auto noauto", " noauto", ",noauto"});
    const std::size_t last = std::min<std::size_t>(fields.size(), 4) - 1;
    const auto end = static_cast<std::size_t>(fields[last].end() - rest.begin());
    return fmt::format("{}{}{}{}{}", before, kNoautoComment, rest.substr(0, end),
                       kAdded.at(last - 1), rest.substr(end));
}

}  // namespace hb::config
