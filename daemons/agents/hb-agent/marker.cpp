#include "daemons/agents/hb-agent/marker.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace hb::agent {

namespace {

constexpr const char* kDirectory = "/run/resource-agents";

}  // namespace

std::string marker_path(std::string_view type, const Call& call) {
    return fmt::format("{}/{}-{}", kDirectory, type, call.instance);
}

bool make_marker_directory() {
    return ::mkdir(kDirectory, 0755) == 0 || errno == EEXIST;
}

Marker::Marker(std::string_view type, const Call& call) : path_(marker_path(type, call)) {}

bool Marker::is_set() const {
    return ::access(path_.c_str(), F_OK) == 0;
}

Answer Marker::set() const {
    if (!make_marker_directory()) return errno_answer(path_);
    const int fd = ::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0) return errno_answer(path_);
    ::close(fd);
    return {};
}

Answer Marker::clear() const {
    if (::unlink(path_.c_str()) == 0 || errno == ENOENT) return {};
    return errno_answer(path_);
}

}  // namespace hb::agent
