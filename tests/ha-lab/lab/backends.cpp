#include "tests/ha-lab/lab/backends.hpp"

#include <fmt/format.h>

#include <fstream>

#include "tests/ha-lab/lab/lab.hpp"

namespace hb::lab {

bool kill_backend(Node& node) {
    for (const RunningProcess& process : node.processes()) {
        if (process.name != "postgres") continue;
        std::ifstream words(
            fmt::format("/proc/{}/root/proc/{}/cmdline", node.init_pid(), process.pid));
        std::string title;  // it has the client's address and port
        std::getline(words, title, '\0');
        if (title.contains(fmt::format(" {}(", Lab::kClientAddress)) &&
            node.run({"sh", "-c", fmt::format("kill -KILL {}", process.pid)}).exit_code == 0)
            return true;
    }
    return false;
}

}  // namespace hb::lab
