#include "daemons/lib/shared/program_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <map>

#include "common/runtime/unique_fd.hpp"

namespace hb::master {

std::string find_program(const std::string& dir, const std::string& name) {
    const std::string installed = dir + "/" + name;
    const std::string built = installed + "/" + name;
    for (const std::string& path : {installed, built}) {
        struct stat there{};
        if (::stat(path.c_str(), &there) == 0 && S_ISREG(there.st_mode) &&
            ::access(path.c_str(), X_OK) == 0)
            return path;
    }
    return {};
}

const char* program_file(const std::string& path) {
    constexpr int kAboveThoseOfChildren = 20;
    static std::map<std::string, std::string> held;
    const auto [at, is_first] = held.try_emplace(path);
    if (is_first) {
        const runtime::UniqueFd file(::open(path.c_str(), O_PATH | O_CLOEXEC));
        const int fd = ::fcntl(file.get(), F_DUPFD_CLOEXEC, kAboveThoseOfChildren);
        if (fd >= 0) at->second = fmt::format("/proc/self/fd/{}", fd);
    }
    return at->second.empty() ? nullptr : at->second.c_str();
}

}  // namespace hb::master
