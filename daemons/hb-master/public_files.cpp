#include "daemons/hb-master/public_files.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "common/config/group_signs.hpp"
#include "common/config/secret_lines.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-master/change/file_store.hpp"

namespace hb::master {

static void close_if_secret(const char* name, const std::string& path,
                            std::vector<std::string>& said) {
    if (runtime::mode_for_copy(path) != runtime::kOpenFile) return;
    const std::string text = runtime::read_state_file(path).value_or(std::nullopt).value_or("");
    if (!config::secret_in(name, text)) return;
    if (::chmod(path.c_str(), runtime::kClosedFile) == 0)
        said.push_back(fmt::format("{} may have a secret, so it now has the mode 600", path));
    else
        said.push_back(fmt::format("{} may have a secret, but cannot be closed to other users: {}",
                                   path, std::strerror(errno)));
}

Result<std::vector<std::string>> publish_groups(const Options& options) {
    std::vector<std::string> said;
    const auto haresources = runtime::read_state_file(options.config_dir + "/haresources");
    if (!haresources) return std::unexpected(haresources.error());
    const std::optional<std::string>& lines = *haresources;
    if (!lines) return said;
    const std::string text = config::signs_text(config::signs_of_groups(*lines));
    const auto publish = [&](const std::string& path) {
        return runtime::read_state_file(path) == text
                   ? Result<void>()
                   : runtime::replace_durably(path, text, runtime::kOpenFile);
    };
    if (const auto done = publish(state_path(options.run_dir, StateFile::kHere)); !done)
        return std::unexpected(done.error());
    const std::string kept = state_path(options.state_dir, StateFile::kHere);
    if (::access(kept.c_str(), F_OK) != 0)
        for (const char* name : {"ha.cf", "haresources"}) {
            const std::string path = fmt::format("{}/{}", options.config_dir, name);
            close_if_secret(name, path, said);
            for (const char* suffix : kCopySuffixes)
                close_if_secret(name, path + suffix, said);
        }
    if (const auto done = publish(kept); !done && said.empty())
        return std::unexpected(done.error());
    return said;
}

}  // namespace hb::master
