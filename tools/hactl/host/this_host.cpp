#include "tools/hactl/host/this_host.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "common/base/version.hpp"
#include "common/config/checks/boot_links.hpp"
#include "common/config/checks/check_exposure.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/lib/shared/program_files.hpp"
#include "tools/hactl/host/ask_driver.hpp"
#include "tools/hactl/host/check_agents.hpp"
#include "tools/hactl/host/check_pings.hpp"
#include "tools/hactl/host/check_rights.hpp"
#include "tools/hactl/host/drain_advice.hpp"
#include "tools/hactl/host/known_services.hpp"
#include "tools/hactl/host/mount_advice.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/web_advice.hpp"
#include "tools/hactl/host/wrapper_units.hpp"

namespace hb::hactl {
namespace {

std::string answer_about_boot(const config::Settings& settings,
                              const config::AgentDirectories& directories) {
    std::string answer;
    if (config::units_of_groups(settings, directories).empty() ||
        runtime::run_program(config::boot_question(), &answer) != 0)
        return {};
    return answer;
}

// Adds what `assess` cannot know without asking systemd.
void check_boot_starts(const config::Settings& settings, const std::string& config_dir,
                       config::Diagnostics& to) {
    const config::AgentDirectories directories = config::agent_directories(config_dir);
    const std::string answer = answer_about_boot(settings, directories);
    if (answer.empty()) return;
    config::check_triggers(settings, directories, answer, to);
    const std::vector<config::BootStart> known = config::boot_starts(settings, directories);
    for (const config::BootStart& start : config::boot_starts(settings, directories, answer))
        if (!std::ranges::contains(known, start.warning, &config::BootStart::warning))
            to.warning(start.at, start.warning);
}

}  // namespace

Result<HostFacts> facts_of_this_host(const std::string& config_dir) {
    auto interfaces = read_local_interfaces();
    if (!interfaces) return std::unexpected(interfaces.error());
    return HostFacts{config::own_node_name(config_dir), std::move(*interfaces)};
}

bool has_systemd() {
    return ::access("/run/systemd/system", F_OK) == 0;
}

// A container is paused together with the virtual machine around it, so that counts too.
bool runs_in_virtual_machine() {
    std::string word;
    const int code = runtime::run_program({"systemd-detect-virt", "--vm"}, &word);
    if (code != runtime::kNotStarted) return code == 0;
    for (std::ifstream processors("/proc/cpuinfo"); processors >> word;)
        if (word == "hypervisor") return true;
    return false;
}

std::string own_libexec_dir() {
    std::error_code error;
    const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", error);
    const std::string built = (self / "../../../daemons").lexically_normal();
    const bool is_built = self.parent_path().filename() == "hactl" &&
                          !master::find_program(built, "hb-health").empty();
    return is_built ? built : kLibexecDir;
}

Result<std::string> text_of_file(const std::string& path) {
    auto text = runtime::read_state_file(path);
    if (!text) return std::unexpected(text.error());
    if (!*text) return failure(path + ": there is no such file");
    return std::move(**text);
}

Result<void> check_writable(const std::string& path) {
    if (::access((std::filesystem::path(path).parent_path() / ".").c_str(), W_OK) == 0) return {};
    return errno_failure("cannot write " + path);
}

bool is_mount_point(const std::string& path) {
    struct statx found{};
    return ::statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, 0, &found) == 0 &&
           (found.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

void warn_of_triggers(const config::Settings& settings, const std::string& config_dir,
                      const char* command) {
    const config::AgentDirectories directories = config::agent_directories(config_dir);
    config::Diagnostics found;
    config::check_triggers(settings, directories, answer_about_boot(settings, directories), found);
    print_warnings(found, command);
}

void print_warnings(const config::Diagnostics& found, const char* command) {
    for (const config::Diagnostic& each : found.sorted())
        fmt::print(stderr, "hactl {}: warning: {}\n", command, each.text);
}

void probe_this_host(const config::Loaded& loaded, const std::string& config_dir,
                     bool asks_all_agents, config::Diagnostics& to) {
    name_absent_paths(loaded.settings, to);
    check_pings(loaded.settings, to);
    check_rights_of_checks(loaded.settings, to);
    check_drivers(loaded, config_dir, to);
    check_boot_starts(loaded.settings, config_dir, to);
    config::check_exposure(loaded, config_dir, to);
    if (!loaded.ok()) return;
    suggest_files_lines(loaded.settings, {config::agent_directories(config_dir)}, to);
    advise_on_web_servers(loaded.settings, to);
    name_pulled_mounts(loaded.settings, config_dir, to);
    warn_of_wrappers(loaded.settings, config_dir, to);
    advise_on_draining(loaded.settings, loaded.places, to);
    check_units_on_both(loaded, to);
    if (has_data_in_web_pair(loaded.settings) && runs_in_virtual_machine())
        warn_of_short_deadtime(loaded, to);
    if (loaded.self && (asks_all_agents || ::geteuid() == 0))
        check_agents(loaded.settings, *loaded.self, config_dir,
                     asks_all_agents ? WhichAgents::kAll : WhichAgents::kOfContainers, to);
}

}  // namespace hb::hactl
