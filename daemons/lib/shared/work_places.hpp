// Where a service works, as systemd and the kernel tell it. Only there does the suite look for its
// data. It waits for systemctl, and changes nothing.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemons/lib/shared/mount_table.hpp"

namespace hb {

using FileTime = std::chrono::sys_time<std::chrono::nanoseconds>;
[[nodiscard]] FileTime file_time_now();

// All paths in this file are those of the host, without links.
struct SearchScope {
    MountTable mounts;
    std::set<std::string> passing;  // logs, caches and temporary files
    std::set<std::string> covered;  // it moves with the group, or an admin has accepted its loss
    std::string settings;           // /etc, where admins write, so only open files count
    std::string caches;             // /var/cache
    std::set<std::string> states;   // /var/lib and /var/spool

    // Whether a file there would outlive a reboot, and stay behind in a move.
    [[nodiscard]] bool is_uncovered(const std::string& path) const;
    // The same, unless it is meant for passing things.
    [[nodiscard]] bool stays_behind(const std::string& path) const;
};
[[nodiscard]] SearchScope scope_of_host();

struct WorkPlace {
    enum class Kind : std::uint8_t {
        kStore,     // it is meant for data: a volume, or a state directory
        kWorking,   // it may also have the service's programs and settings
        kBound,     // the same for a bind mount of a container
        kOpenFile,  // for writing
    };
    std::string path;
    Kind kind = Kind::kWorking;
    bool is_state = false;        // files from before the service's start are its data too
    std::string volume = {};      // as in a `local_data` line
    std::set<uid_t> users = {};   // who work there; none: it is not known
    std::set<gid_t> groups = {};  // of those users
    bool operator==(const WorkPlace&) const = default;
};

struct ServiceAtWork {
    std::optional<FileTime> started;  // of its oldest process; none: it does not run
    std::vector<WorkPlace> places;
    std::set<std::string> passing;  // its own logs and caches
    std::set<std::string> remade;   // patterns for the names of files that it can make again
    bool operator==(const ServiceAtWork&) const = default;
};

// The processes are given as /proc/PID.
[[nodiscard]] ServiceAtWork work_of_processes(const std::vector<std::filesystem::path>& processes,
                                              const SearchScope& scope);
// This also finds the state directories of a unit that does not run. In a group that `has_disk`,
// the user's directory may only have the files that were copied to that disk.
[[nodiscard]] ServiceAtWork work_of_unit(const std::string& unit, bool has_disk,
                                         const SearchScope& scope);

// Whether it is /, a home directory, or one such as /srv in which many services have theirs.
[[nodiscard]] bool is_common_directory(const std::filesystem::path& path);
[[nodiscard]] bool is_below_any(std::string_view path, const std::set<std::string>& directories);
[[nodiscard]] std::string without_links(const std::string& path);

}  // namespace hb
