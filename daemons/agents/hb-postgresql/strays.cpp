#include "daemons/agents/hb-postgresql/strays.hpp"

#include <algorithm>
#include <csignal>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {
namespace {

Path of_process(int pid, const char* entry) {
    return fmt::format("/proc/{}/{}", pid, entry);
}

bool is_same_file(const Path& one, const Path& other) {
    std::error_code hidden;
    return std::filesystem::equivalent(one, other, hidden);
}

// The same path means another directory in a container.
bool was_started_in(int pid, const Path& data) {
    const auto command = read_text(of_process(pid, "cmdline")).value_or("");
    const auto words = split(command, '\0');
    return words.size() > 2 && words[1] == "-D" && words[2] == data.native() &&
           is_same_file(of_process(pid, "root"), "/") &&
           is_same_file(of_process(pid, "ns/net"), "/proc/self/ns/net");
}

}  // namespace

std::vector<Stray> find_strays(const Instance& instance) {
    std::vector<Stray> strays;
    for (const int pid : server_processes()) {
        const auto directory = of_process(pid, "cwd");
        if (!was_started_in(pid, instance.data) || is_same_file(directory, instance.data)) continue;
        try {
            // A server that has only just been started has not entered its directory yet.
            const auto file = parse_pid_file(read_text(directory / "postmaster.pid").value_or(""));
            if (!file || file->pid != pid) continue;
            const auto control = Instance{.data = directory}.control();
            strays.push_back({pid, !control || control->state == ClusterState::kInProduction});
        } catch (const Failure&) {
            // Its disk cannot be read, unless it has ended meanwhile.
            if (was_started_in(pid, instance.data)) strays.push_back({pid, true});
        }
    }
    return strays;
}

void stop_strays(const Instance& instance) {
    for (const Stray& stray : find_strays(instance)) {
        std::map<int, std::string> ending{{stray.pid, process_identity(stray.pid)}};
        for (const int pid : server_processes())
            if (is_same_file(of_process(pid, "cwd"), of_process(stray.pid, "cwd")))
                ending[pid] = process_identity(pid);
        const auto have_ended = [&] {
            std::erase_if(ending, [](const auto& process) {
                return process.second.empty() || process_identity(process.first) != process.second;
            });
            return ending.empty();
        };
        ::kill(stray.pid, SIGQUIT);
        ::kill(stray.pid, SIGCONT);
        while (!wait_until(500ms, have_ended))
            for (const auto& [pid, identity] : ending)
                ::kill(pid, SIGKILL);
    }
}

}  // namespace hb::postgresql
