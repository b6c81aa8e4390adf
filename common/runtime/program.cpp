#include "common/runtime/program.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::runtime {

std::string find_in_path(const std::string& name) {
    const char* const path = std::getenv("PATH");
    const std::string directories =
        std::string(path != nullptr ? path : "") + ":/usr/sbin:/sbin:/usr/bin:/bin:/usr/lib";
    for (const std::string_view directory : split(directories, ':')) {
        std::string file = std::string(directory) + "/" + name;
        if (directory.starts_with('/') && ::access(file.c_str(), X_OK) == 0) return file;
    }
    return {};
}

int run_program(std::vector<std::string> words, std::string* output) {
    std::vector<char*> argv;
    for (std::string& word : words)
        argv.push_back(word.data());
    argv.push_back(nullptr);
    std::array ends = {-1, -1};
    if (output != nullptr && ::pipe2(ends.data(), O_CLOEXEC) != 0) return kNotStarted;
    const UniqueFd reader(ends[0]);
    UniqueFd writer(ends[1]);

    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    for (const int stream : {STDOUT_FILENO, STDERR_FILENO})
        if (writer) ::posix_spawn_file_actions_adddup2(&actions, writer.get(), stream);
    std::array<char*, 1> no_environment{};
    pid_t pid = -1;
    const int error = ::posix_spawnp(&pid, argv[0], &actions, nullptr, argv.data(),
                                     writer ? no_environment.data() : environ);
    ::posix_spawn_file_actions_destroy(&actions);
    writer.reset();
    if (error != 0) return kNotStarted;

    std::array<char, 4096> bytes;
    while (output != nullptr) {
        const ssize_t size = ::read(reader.get(), bytes.data(), bytes.size());
        if (size == 0 || (size < 0 && errno != EINTR)) break;
        if (size > 0) output->append(bytes.data(), static_cast<std::size_t>(size));
    }
    int status = -1;
    while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : kEndedBySignal;
}

}  // namespace hb::runtime
