#include "common/config/host/agent_needs.hpp"

#include <fmt/format.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <fstream>

#include "common/config/agents/descriptions.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/host/interpreter.hpp"
#include "common/config/lexer.hpp"

namespace hb::config {
namespace {

bool kernel_knows(const std::string& fstype) {
    std::ifstream file("/proc/filesystems");
    for (std::string line; std::getline(file, line);)
        if (line.substr(line.find('\t') + 1) == fstype) return true;
    return false;
}

// Something in the lists of depmod names it.
bool has_kernel_module(const std::string& fstype) {
    struct utsname kernel{};
    if (::uname(&kernel) != 0) return false;
    const std::string directory = fmt::format("/lib/modules/{}/", kernel.release);
    for (const auto& [list, text] : {std::pair("modules.dep", "/" + fstype + ".ko"),
                                     std::pair("modules.builtin", "/" + fstype + ".ko"),
                                     std::pair("modules.alias", "alias fs-" + fstype + " ")}) {
        std::ifstream file(directory + list);
        for (std::string line; std::getline(file, line);)
            if (line.substr(0, line.find(": ")).find(text) != std::string::npos) return true;
    }
    return false;
}

void check_fstype_known(const Parameters& given, ParameterProblems& problems) {
    const std::string fstype(value_of(given, "fstype"));
    if (fstype.empty() || fstype == "none" || fstype == "auto") return;
    if (kernel_knows(fstype) || has_kernel_module(fstype)) return;
    const std::string helper = "/sbin/mount." + fstype.substr(0, fstype.find('.'));
    if (::access(helper.c_str(), X_OK) == 0) return;
    problems.push_back(
        {"fstype",
         fmt::format("file system type '{}' is not known: it is not in /proc/filesystems, it has "
                     "no kernel module, and {} is not installed",
                     printable(fstype), helper),
         false});
}

// These are no errors, because the service does not depend on them.
void check_provider_programs(const Parameters& given, ParameterProblems& problems) {
    for (const auto& [name, path] : given) {
        const std::string why = is_executable_file(path) ? interpreter_of(path).problem
                                                         : "it is missing or not executable";
        if (!why.empty())
            problems.push_back(
                {name, fmt::format("{}: the program {} cannot be run: {}", name, path, why),
                 false});
    }
}

}  // namespace

ParameterProblems problems_on_host(const BuiltInAgent& agent, const Parameters& given) {
    ParameterProblems problems;
    if (&agent == &kFilesystemAgent) check_fstype_known(given, problems);
    if (&agent == &kProviderAddressAgent) check_provider_programs(given, problems);
    return problems;
}

}  // namespace hb::config
