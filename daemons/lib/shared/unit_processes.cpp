#include "daemons/lib/shared/unit_processes.hpp"

#include <fstream>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"

namespace hb {

UnitProperties properties_of_unit(const std::string& unit, const std::string& names) {
    std::string said;
    UnitProperties all;
    if (runtime::run_program({"systemctl", "show", "--property=" + names, "--", unit}, &said) != 0)
        return all;
    for (std::string_view line : split(said, '\n')) {
        const std::string name(take_until(line, '='));
        all[name] += line;
    }
    return all;
}

std::vector<std::filesystem::path> processes_in_cgroup(const std::string& cgroup) {
    namespace fs = std::filesystem;
    std::vector<fs::path> all;
    if (cgroup.empty()) return all;
    std::error_code gone;
    for (fs::directory_iterator at("/proc", gone), end; at != end; at.increment(gone)) {
        if (!whole_number<unsigned>(at->path().filename().native())) continue;
        std::ifstream lines(at->path() / "cgroup");
        for (std::string line; std::getline(lines, line);)
            if (line.ends_with(":" + cgroup) || line.contains(":" + cgroup + "/")) {
                all.push_back(at->path());
                break;
            }
    }
    return all;
}

std::vector<std::filesystem::path> processes_beside(const std::string& number) {
    namespace fs = std::filesystem;
    std::vector<fs::path> all;
    std::error_code gone;
    const fs::path mounts = fs::read_symlink("/proc/" + number + "/ns/mnt", gone);
    if (mounts.empty()) return all;
    for (fs::directory_iterator at("/proc", gone), end; at != end; at.increment(gone))
        if (whole_number<unsigned>(at->path().filename().native()) &&
            fs::read_symlink(at->path() / "ns/mnt", gone) == mounts)
            all.push_back(at->path());
    return all;
}

}  // namespace hb
