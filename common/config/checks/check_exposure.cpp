#include "common/config/checks/check_exposure.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <mntent.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "common/config/checks/roots_paths.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/lexer.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/resolved.hpp"
#include "common/config/secret_lines.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/trusted_path.hpp"

namespace hb::config {

namespace {

bool is_mounted(const std::filesystem::path& directory) {
    std::FILE* const table = ::setmntent("/proc/self/mounts", "re");
    if (table == nullptr) return false;
    const std::filesystem::path wanted = (directory / "").lexically_normal();
    bool is_found = false;
    while (const mntent* const entry = ::getmntent(table))
        is_found = is_found || std::filesystem::path(entry->mnt_dir) / "" == wanted;
    ::endmntent(table);
    return is_found;
}

// Otherwise a mount point of this kind would show only at the next failover.
void warn_of_refused_links(const Settings& settings, Diagnostics& diagnostics) {
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            // Only the suite's own agent refuses such links.
            const std::optional<Mount> mount = mount_of(resource);
            if (!mount || !agent_of(resource).is_own()) continue;
            const std::string& directory = mount->directory;
            // The kernel's table has paths without links, and the file system there may hang.
            if (is_mounted(directory)) continue;
            const auto opened = runtime::open_trusted(directory, O_PATH | O_DIRECTORY);
            if (!opened && errno == ELOOP)
                diagnostics.warning(resource.position,
                                    fmt::format("{} cannot be used as a mount point: {}",
                                                printable(directory), opened.error().text));
        }
}

void warn_of_open_secrets(const FileSet& texts, const std::string& config_dir,
                          Diagnostics& diagnostics) {
    for (const SharedFile& file : texts.files) {
        const std::string path = fmt::format("{}/{}", config_dir, file.name);
        struct stat status{};
        if (::stat(path.c_str(), &status) != 0 || (status.st_mode & S_IROTH) == 0) continue;
        // The suite closes the file when it writes another text into it.
        if (runtime::read_state_file(path) != file.text) continue;
        if (const auto place = secret_in(file.name, file.text))
            diagnostics.warning(
                *place, fmt::format("any user can read what may be a secret on this line. Run: "
                                    "chmod 600 {}",
                                    path));
    }
}

void warn_of_open_keys(const Loaded& loaded, Diagnostics& diagnostics) {
    const Position whole{kAuthkeysFile, 0, 0};
    for (const auto& [index, key] : loaded.keys.keys) {
        // The parser has warned of crc.
        if (const std::string_view why = why_public(key);
            !why.empty() && key.method != AuthMethod::kCrc)
            diagnostics.warning(
                whole, fmt::format("key {} {}. To fix this, {}", index, why, kHowToGetAKey));
    }
    const SharedFile* const file = loaded.texts.find(kAuthkeysFile);
    if (file != nullptr && file->text.contains(kRotationMark))
        diagnostics.warning(whole,
                            "'hactl key rotate' was interrupted, and the old key is still "
                            "accepted: run the command again");
}

}  // namespace

void check_exposure(const Loaded& loaded, const std::string& config_dir, Diagnostics& diagnostics) {
    warn_of_open_keys(loaded, diagnostics);
    warn_of_refused_links(loaded.settings, diagnostics);
    std::error_code ignored;
    const std::string absolute = std::filesystem::absolute(config_dir, ignored);
    check_roots_paths(loaded, absolute, agent_directories(absolute), diagnostics);
    warn_of_open_secrets(loaded.texts, config_dir, diagnostics);
}

}  // namespace hb::config
