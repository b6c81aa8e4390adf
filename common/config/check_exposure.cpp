#include "common/config/check_exposure.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include "common/config/command_words.hpp"
#include "common/config/public_keys.hpp"

namespace hb::config {

namespace {

void warn_if_all_can_write(const std::string& path, const Position& at, Diagnostics& diagnostics) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode) ||
        (status.st_mode & S_IWOTH) == 0)
        return;
    diagnostics.warning(at, fmt::format("{0} is world-writable, so any user can make ha-suite run "
                                        "arbitrary commands. Run: chmod o-w {0}",
                                        path));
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
    for (const char* name : {"ha.cf", "haresources"})
        warn_if_all_can_write(config_dir + "/" + name, {name, 0, 0}, diagnostics);
    for (const NotifyLine& line : loaded.settings.notify)
        warn_if_all_can_write(first_program(line.command), line.position, diagnostics);
    for (const HealthCheck& check : loaded.settings.health)
        if (check.runs_program())
            warn_if_all_can_write(first_program(check.target), check.position, diagnostics);
}

}  // namespace hb::config
