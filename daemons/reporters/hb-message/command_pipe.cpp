#include "daemons/reporters/hb-message/command_pipe.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "common/runtime/unique_fd.hpp"

namespace hb::message {

Result<void> write_to_pipe(const std::string& path, std::string_view command) {
    const runtime::UniqueFd pipe(
        ::open(path.c_str(), O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
    if (!pipe && errno == ENXIO) return failure("no process reads the command file");
    struct stat file{};
    if (!pipe || ::fstat(pipe.get(), &file) != 0) return errno_failure("the command file");
    if (!S_ISFIFO(file.st_mode)) return failure("the command file is not a pipe");
    const ssize_t written = ::write(pipe.get(), command.data(), command.size());
    if (written < 0 && errno != EAGAIN) return errno_failure("the command file");
    if (std::cmp_not_equal(written, command.size())) return failure("the command file is full");
    return {};
}

}  // namespace hb::message
