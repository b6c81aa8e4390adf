#include "tools/hactl/host/mount_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/command_words.hpp"
#include "common/config/local_data_line.hpp"
#include "daemons/lib/shared/pulled_mounts.hpp"
#include "tools/hactl/frame/stop.hpp"

namespace hb::hactl {
namespace {

// If systemd does not answer now, the nodes ask it again when they run these groups.
std::vector<PulledMount> pulled_mounts_here(const config::Settings& settings,
                                            const std::string& config_dir) {
    return find_pulled_mounts(settings, config::agent_directories(config_dir))
        .value_or(std::vector<PulledMount>());
}

std::string advice_on(const PulledMount& one, bool is_init) {
    if (one.is_listed)
        return fmt::format(
            "{}, so its start would mount the disk beside the owner. Add it to the group, remove "
            "that dependency, or replace the mount unit with a Filesystem resource",
            one.text());
    return fmt::format(
        "{}, so two hosts could write to that disk at once. Name the mount unit before the "
        "service. If each host has a disk of its own, add this {}",
        one.text(),
        is_init ? "option: --local-data " + shell_word(one.directory)
                : "line to ha.cf: local_data " + config::local_data_word(one.directory));
}

}  // namespace

void name_pulled_mounts(const config::Settings& settings, const std::string& config_dir,
                        config::Diagnostics& to) {
    for (const PulledMount& one : pulled_mounts_here(settings, config_dir))
        to.warning(one.at, advice_on(one, /*is_init=*/false));
}

void refuse_unlisted_disks(const config::Settings& settings, const config::Settings& before,
                           const std::string& config_dir, bool is_init) {
    for (const PulledMount& one : pulled_mounts_here(settings, config_dir)) {
        const auto is_same = [&](const PulledMount& old) {
            return !old.is_listed && old.unit == one.unit && old.mount == one.mount;
        };
        if (!one.is_listed && std::ranges::none_of(pulled_mounts_here(before, config_dir), is_same))
            refuse(advice_on(one, is_init));
        // `apply` has these among the warnings of its check.
        if (is_init) fmt::print(stderr, "hactl init: warning: {}\n", advice_on(one, is_init));
    }
}

}  // namespace hb::hactl
