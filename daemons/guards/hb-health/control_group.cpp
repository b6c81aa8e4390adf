#include "daemons/guards/hb-health/control_group.hpp"

#include <fstream>
#include <string_view>

namespace hb::health {
namespace {

bool has_event(const std::string& path, std::string_view event) {
    std::ifstream events("/sys/fs/cgroup" + path + "/cgroup.events");
    for (std::string line; std::getline(events, line);)
        if (line == event) return true;
    return false;
}

// `list` is the file with the group's processes or threads. A state is a letter, as ps shows it.
bool has_state(const std::string& path, const char* list, auto is_sought) {
    std::ifstream tasks("/sys/fs/cgroup" + path + list);
    for (std::string task, stat; tasks >> task;) {
        std::ifstream file("/proc/" + task + "/stat");
        if (!std::getline(file, stat, '\0')) continue;
        if (const std::size_t at = stat.rfind(')') + 2; at < stat.size() && is_sought(stat[at]))
            return true;
    }
    return false;
}

}  // namespace

// The instances of a template share a slice, in whose name a dash would begin another level.
std::string usual_control_group(const std::string& unit) {
    if (!unit.contains('@')) return "/system.slice/" + unit;
    std::string path = "/system.slice/system-";
    for (const char letter : unit.substr(0, unit.find('@')))
        path += letter == '-' ? std::string("\\x2d") : std::string(1, letter);
    return path + ".slice/" + unit;
}

bool has_process(const std::string& path) {
    return !path.empty() && !has_event(path, "populated 0");
}

bool waits_for_disk(const std::string& path) {
    return has_state(path, "/cgroup.threads", [](char state) { return state == 'D'; });
}

bool is_any_stopped(const std::string& path) {
    return has_event(path, "frozen 1") ||
           has_state(path, "/cgroup.procs", [](char state) { return state == 'T'; });
}

bool are_all_stopped(const std::string& path) {
    return has_event(path, "frozen 1") || (!has_state(path, "/cgroup.procs", [](char state) {
               return state != 'T';
           }) && is_any_stopped(path));
}

}  // namespace hb::health
