// hactl keygen.
#include <fcntl.h>
#include <fmt/format.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "common/runtime/unique_fd.hpp"
#include "tools/hactl/files.hpp"

namespace hb::hactl {

namespace {

constexpr std::size_t kKeyBytes = 32;

ExitCode cannot(const std::string& what) {
    fmt::print(stderr, "hactl keygen: {}: {}\n", what, std::strerror(errno));
    return ExitCode::kRefused;
}

ExitCode try_key_file(const std::string& path) {
    const std::filesystem::path directory = std::filesystem::path(path).parent_path() / ".";
    struct stat there{};
    if (::lstat(path.c_str(), &there) == 0) errno = EEXIST;
    if (errno != ENOENT || ::access(directory.c_str(), W_OK) != 0)
        return cannot("cannot create " + path);
    fmt::print("Dry run: a new key would be written to {}. Nothing has changed.\n", path);
    return ExitCode::kDone;
}

}  // namespace

std::string new_key() {
    if (::sodium_init() < 0) return {};
    std::array<unsigned char, kKeyBytes> key{};
    std::array<char, 2 * kKeyBytes + 1> hex{};
    ::randombytes_buf(key.data(), key.size());
    ::sodium_bin2hex(hex.data(), hex.size(), key.data(), key.size());
    return hex.data();
}

std::string new_authkeys(const std::string& method, unsigned id) {
    const std::string key = new_key();
    if (key.empty()) return {};
    return fmt::format("auth {0}\n{0} {1} {2}\n", id, method, key);
}

// A file that is there is never touched: the other nodes may have its key.
ExitCode run_keygen(const KeygenOptions& options) {
    const std::string text = new_authkeys(options.method, options.id);
    if (text.empty()) return cannot("cannot initialise the cryptography library libsodium");
    if (options.output.empty()) {
        fmt::print("{}", text);
        return ExitCode::kDone;
    }
    if (options.dry_run) return try_key_file(options.output);
    const runtime::UniqueFd file(
        ::open(options.output.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (!file) return cannot("cannot create " + options.output);
    if (::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
        ::fsync(file.get()) != 0)
        return cannot("cannot write " + options.output);
    fmt::print(
        "a new key was written to {}. Copy this file to every node, with owner root and mode 600\n",
        options.output);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
