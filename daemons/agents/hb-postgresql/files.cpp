#include "daemons/agents/hb-postgresql/files.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <tuple>

#include "common/runtime/system_clock.hpp"
#include "daemons/agents/hb-postgresql/deadline.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

// The condition is asked at the last moment, after the slow part.
bool replace_file_if(const Path& file, std::string_view text, Lasting lasting,
                     const std::function<bool()>& condition) {
    // An admin's link to a configuration file stays a link.
    const auto target = std::filesystem::weakly_canonical(file);
    // A base backup skips names that begin like this.
    const auto draft = target.parent_path() / ("pgsql_tmp." + target.filename().string());
    const runtime::UniqueFd fd(
        ::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
    bool good = static_cast<bool>(fd);
    if (struct stat old{}; good && ::stat(target.c_str(), &old) == 0)
        good = ::fchmod(fd.get(), old.st_mode & 0777U) == 0;
    while (good && !text.empty()) {
        const auto written = ::write(fd.get(), text.data(), text.size());
        good = written > 0;
        if (good) text.remove_prefix(static_cast<std::size_t>(written));
    }
    if (good && lasting == Lasting::kOnDisk) good = ::fsync(fd.get()) == 0;
    if (good && !condition()) {
        ::unlink(draft.c_str());
        return false;
    }
    if (!good || ::rename(draft.c_str(), target.c_str()) != 0) {
        const int refused = errno;
        ::unlink(draft.c_str());
        errno = refused;
        fail_with_errno("write", file);
    }
    if (lasting == Lasting::kOnDisk) sync_directory(target.parent_path());
    return true;
}

}  // namespace

// The kernel refuses a lease on such a file. It tells that only to the owner of the file.
bool is_open_for_writing(const Path& file) {
    const runtime::UniqueFd fd(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    // A writer that comes during the lease would end this process with SIGIO. SIGURG is ignored.
    return fd && ::fcntl(fd.get(), F_SETSIG, SIGURG) == 0 &&
           ::fcntl(fd.get(), F_SETLEASE, F_RDLCK) != 0 && errno == EAGAIN;
}

std::optional<std::string> read_text(const Path& file, std::uint64_t from, std::size_t most) {
    const runtime::UniqueFd fd(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!fd && (errno == ENOENT || errno == ESRCH)) return std::nullopt;
    if (!fd) fail_with_errno("read", file);
    if (from > 0) ::lseek(fd.get(), static_cast<off_t>(from), SEEK_SET);
    std::string text;
    std::array<char, 16384> buffer{};
    while (text.size() < most) {
        const auto got =
            ::read(fd.get(), buffer.data(), std::min(buffer.size(), most - text.size()));
        if (got < 0 && errno == ESRCH) return std::nullopt;  // the process in /proc has ended
        if (got < 0) fail_with_errno("read", file);
        if (got == 0) break;
        text.append(buffer.data(), static_cast<std::size_t>(got));
    }
    return text;
}

bool write_text(const Path& file, std::string_view text, Lasting lasting) {
    return read_text(file) != text && replace_file_if(file, text, lasting, [] { return true; });
}

bool edit_text(const Path& file, const std::function<std::string(std::string_view)>& edit) {
    for (;;) {
        const auto old = read_text(file);
        const auto edited = edit(old.value_or(""));
        if (edited == old.value_or("")) return false;
        bool was_closed = false;
        const auto is_unchanged = [&] {
            // The limit is short, because a promotion may be waiting.
            was_closed = wait_until(1s, [&] { return !is_open_for_writing(file); });
            return read_text(file) == old;
        };
        if (!replace_file_if(file, edited, Lasting::kOnDisk, is_unchanged)) continue;
        if (!was_closed)
            fmt::print(
                "{} had to be replaced while another program had it open. What that program "
                "writes from now on is lost\n",
                file.string());
        return true;
    }
}

// No block is freed or asked for, so no other writer can take it away. The old file becomes the
// next reserve.
bool write_with_reserve(const Path& file, std::string_view text, Lasting lasting) {
    const auto reserve = file.parent_path() / ("pgsql_tmp.reserve." + file.filename().string());
    try {
        const bool changed = write_text(file, text, lasting);
        if (size_of(reserve) > 0) return changed;
        const runtime::UniqueFd fd(
            ::open(reserve.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
        const std::string block(4096, '\n');
        std::ignore = ::write(fd.get(), block.data(), block.size());  // or else at the next call
        return changed;
    } catch (const DiskFull&) {
        const runtime::UniqueFd fd(::open(reserve.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
        if (!fd || ::write(fd.get(), text.data(), text.size()) != std::ssize(text) ||
            ::ftruncate(fd.get(), std::ssize(text)) != 0 || ::fsync(fd.get()) != 0 ||
            ::renameat2(AT_FDCWD, reserve.c_str(), AT_FDCWD, file.c_str(), RENAME_EXCHANGE) != 0)
            throw;
        if (lasting == Lasting::kOnDisk) sync_directory(file.parent_path());
        return true;
    }
}

void duplicate(const Path& file, const Path& twin, Twin how) {
    const auto draft = twin.parent_path() / ("pgsql_tmp." + twin.filename().string());
    ::unlink(draft.c_str());
    std::error_code error;
    if (std::filesystem::is_symlink(file)) {
        std::filesystem::copy_symlink(file, draft, error);
    } else if (how == Twin::kCopy || ::link(file.c_str(), draft.c_str()) != 0) {
        std::filesystem::copy_file(file, draft, error);
        const runtime::UniqueFd fd(::open(draft.c_str(), O_RDONLY | O_CLOEXEC));
        if (!error && (!fd || ::fsync(fd.get()) != 0)) error.assign(errno, std::generic_category());
    }
    if (!error) std::filesystem::rename(draft, twin, error);
    ::unlink(draft.c_str());  // a rename between two names of one file leaves both
    if (error) fail("cannot copy {} to {}: {}", file.string(), twin.string(), error.message());
    sync_directory(twin.parent_path());
}

void copy_into(const Path& directory, const Path& file) {
    duplicate(file, directory / file.filename(), Twin::kCopy);
}

void remove_file(const Path& file) {
    if (::unlink(file.c_str()) == 0)
        sync_directory(file.parent_path());
    else if (errno != ENOENT)
        fail_with_errno("remove", file);
}

void make_directory(const Path& directory) {
    if (is_present(directory)) return;
    if (::mkdir(directory.c_str(), 0700) != 0) fail_with_errno("make the directory", directory);
    sync_directory(directory.parent_path());
}

void sync_directory(const Path& directory) {
    const runtime::UniqueFd fd(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!fd || ::fsync(fd.get()) != 0) fail_with_errno("sync", directory);
}

bool is_present(const Path& path) {
    struct stat found{};
    return ::lstat(path.c_str(), &found) == 0;
}

std::vector<std::string> names_in(const Path& directory) {
    std::vector<std::string> names;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(directory, error))
        names.push_back(entry.path().filename());
    if (error && error != std::errc::no_such_file_or_directory)
        fail("cannot list {}: {}", directory.string(), error.message());
    std::ranges::sort(names);
    return names;
}

std::uint64_t free_bytes(const Path& path) {
    std::error_code unknown;  // the result is then the largest number
    return std::filesystem::space(path, unknown).available;
}

std::uint64_t size_of(const Path& file) {
    std::error_code missing;
    const auto size = std::filesystem::file_size(file, missing);
    return missing ? 0 : size;
}

std::uint64_t bytes_below(const Path& directory) {
    std::uint64_t sum = 0;
    std::error_code gone;
    for (std::filesystem::recursive_directory_iterator at(directory, gone), end; at != end;
         at.increment(gone))
        if (struct stat found{}; ::lstat(at->path().c_str(), &found) == 0 && S_ISREG(found.st_mode))
            sum += static_cast<std::uint64_t>(found.st_size);
    return sum;
}

std::chrono::seconds age_of(const Path& file) {
    struct stat found{};
    if (::stat(file.c_str(), &found) != 0) return std::chrono::seconds::max();
    // The clock may have been set back.
    return std::chrono::seconds(std::abs(runtime::wall_time().seconds - found.st_mtime));
}

Lock::Lock(const Path& path) : file_(::open(path.c_str(), O_RDONLY | O_CLOEXEC)) {
    if (!file_) file_.reset(::open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0600));
    if (!file_ || ::flock(file_.get(), LOCK_EX) != 0) fail_with_errno("lock", path);
}

std::string identity_of(const Path& path) {
    struct statx found{};
    if (::statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &found) != 0) return "";
    return fmt::format("{}/{}.{}", found.stx_ino, found.stx_btime.tv_sec, found.stx_btime.tv_nsec);
}

bool on_one_mount(const Path& one, const Path& other) {
    struct statx first{};
    struct statx second{};
    return ::statx(AT_FDCWD, one.c_str(), 0, STATX_MNT_ID, &first) == 0 &&
           ::statx(AT_FDCWD, other.c_str(), 0, STATX_MNT_ID, &second) == 0 &&
           first.stx_mnt_id == second.stx_mnt_id;
}

}  // namespace hb::postgresql
