// hactl keygen.
#include <fcntl.h>
#include <fmt/format.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>

#include "common/runtime/unique_fd.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {

namespace {

constexpr std::size_t kKeyBytes = 32;

}  // namespace

std::string new_key() {
    if (::sodium_init() < 0) refuse("cannot initialise the cryptography library libsodium");
    std::array<unsigned char, kKeyBytes> key{};
    std::array<char, 2 * kKeyBytes + 1> hex{};
    ::randombytes_buf(key.data(), key.size());
    ::sodium_bin2hex(hex.data(), hex.size(), key.data(), key.size());
    return hex.data();
}

std::string new_authkeys(const std::string& method, unsigned id) {
    return fmt::format("auth {0}\n{0} {1} {2}\n", id, method, new_key());
}

// A file that is there is never touched: the other nodes may have its key.
ExitCode run_keygen(const Session& session) {
    const std::string& path = session.path;
    const std::string text = new_authkeys(session.method, session.key_id);
    if (path.empty()) {
        fmt::print("{}", text);
        return ExitCode::kDone;
    }
    const auto plan = [&] {
        if (struct stat there{}; ::lstat(path.c_str(), &there) == 0)
            refuse(fmt::format("cannot create {}: File exists", path));
        must(check_writable(path));
        return Plan{.would = "a new key would be written to " + path};
    };
    if (!session.decide(plan)) return ExitCode::kDone;
    const runtime::UniqueFd file(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (!file || ::write(file.get(), text.data(), text.size()) != std::ssize(text) ||
        ::fsync(file.get()) != 0) {
        const std::string why = errno_failure("cannot write " + path).error().text;
        if (file) ::unlink(path.c_str());
        refuse(why);
    }
    fmt::print(
        "a new key was written to {}. Copy this file to every node, with owner root and mode 600\n",
        path);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
