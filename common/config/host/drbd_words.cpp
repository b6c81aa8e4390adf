#include "common/config/host/drbd_words.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/command_words.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {
namespace {

bool is_drbd_word(const Resource& resource) {
    return resource.is_drbd || role_of(resource) == ResourceRole::kDrbdScript;
}

// Every release of drbd-utils has had these two phrases in the head of its script.
bool is_stock_script(const std::string& path) {
    const std::string text = script_text(path);
    return text.contains("to be used as resource script by heartbeat") &&
           text.contains("LINBIT Information Technologies");
}

// Returns the empty text if the built-in driver can run the resource.
std::string why_plain_script(const Resource& resource, const Settings& settings,
                             const AgentDirectories& directories) {
    if (const auto path = find_script(resource.type, directories); path && !is_stock_script(*path))
        return fmt::format(
            "{} is not the standard script from drbd-utils. Remove that script to use the driver",
            *path);
    if (settings.nodes.size() != 2) return "the cluster does not have exactly two nodes";
    return resource.args.size() > 1 ? "the resource has more than one argument" : "";
}

}  // namespace

void choose_built_in_drbd(Settings& settings, const AgentDirectories& directories) {
    for (Group& group : settings.groups)
        for (Resource& resource : group.resources)
            resource.is_drbd =
                is_drbd_word(resource) && why_plain_script(resource, settings, directories).empty();
}

void check_drbd_words(const Settings& settings, const AgentDirectories& directories,
                      Diagnostics& diagnostics) {
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (const auto path = find_script(resource.type, directories); resource.is_drbd && path)
                diagnostics.note(
                    resource.position,
                    fmt::format(
                        "{} is built into ha-suite, so the script {} from drbd-utils is not run",
                        resource.type, *path));
            else if (is_drbd_word(resource) && !resource.is_drbd)
                diagnostics.warning(
                    resource.position,
                    fmt::format("{} cannot use the built-in DRBD driver, because {}. Without the "
                                "driver, the group might start with outdated data, and "
                                "drbd-peer-outdater will block any takeover from a dead node",
                                resource.type, why_plain_script(resource, settings, directories)));
    if (std::ranges::any_of(data_specs(settings), &DataSpec::is_mirror)) return;
    for (const RespawnLine& line : settings.respawn)
        if (is_dopd(line.command))
            diagnostics.warning(line.position,
                                "dopd is not started, because ha-suite replaces it with a built-in "
                                "DRBD driver. However, no resource uses that driver yet. To use "
                                "the driver, write drbddisk::RESOURCE in haresources");
}

}  // namespace hb::config
