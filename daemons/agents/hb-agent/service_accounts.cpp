#include "daemons/agents/hb-agent/service_accounts.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <deque>
#include <filesystem>
#include <fstream>

#include "common/base/text.hpp"
#include "daemons/lib/shared/unit_processes.hpp"

namespace hb::agent {
namespace {

// The limit for each directory keeps a large one from hiding its neighbours.
constexpr int kDirectoriesToRead = 50;
constexpr int kEntriesToRead = 50;

// A server that starts as root leaves the writing to workers with another account.
std::set<uid_t> accounts_of_unit(const std::string& unit) {
    UnitProperties said = properties_of_unit(unit, "ControlGroup,ExecStartPre,StateDirectory");
    std::set<uid_t> all;
    // Such a unit takes its files over at each start.
    if (said["ExecStartPre"].contains("chown") || !said["StateDirectory"].empty()) return all;
    for (const std::filesystem::path& process : processes_in_cgroup(said["ControlGroup"])) {
        std::ifstream status(process / "status");
        for (std::string line; std::getline(status, line);)
            if (line.starts_with("Uid:"))  // the last of its numbers is the one for files
                all.insert(whole_number<uid_t>(split(line, '\t').back()).value_or(0));
    }
    all.erase(0);
    return all;
}

}  // namespace

std::set<uid_t> owners_near_top(const std::string& directory) {
    namespace fs = std::filesystem;
    struct stat top{};
    if (::stat(directory.c_str(), &top) != 0) return {};
    std::set<uid_t> owners = {top.st_uid};
    std::deque<fs::path> open = {directory};
    for (int read = 0; read < kDirectoriesToRead && !open.empty(); ++read, open.pop_front()) {
        std::error_code gone;
        int entries = 0;
        for (fs::directory_iterator at(open.front(), gone), end;
             at != end && entries < kEntriesToRead; at.increment(gone), ++entries) {
            struct stat found{};
            if (::lstat(at->path().c_str(), &found) != 0 || found.st_dev != top.st_dev) continue;
            owners.insert(found.st_uid);
            if (S_ISDIR(found.st_mode)) open.push_back(at->path());
        }
    }
    return owners;
}

Answer print_accounts(const std::string& directory, std::span<const std::string> units) {
    std::set<uid_t> accounts;
    for (const std::string& unit : units)
        accounts.merge(accounts_of_unit(unit));
    if (accounts.empty()) return {};
    const std::set<uid_t> owners = owners_near_top(directory);
    for (const uid_t account : accounts)
        fmt::print("{}{}\n", account, owners.contains(account) ? " files" : "");
    return {};
}

}  // namespace hb::agent
