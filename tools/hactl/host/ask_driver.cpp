#include "tools/hactl/host/ask_driver.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/lib/shared/data/data_file.hpp"
#include "daemons/lib/shared/data/driver.hpp"

namespace hb::hactl {

Result<std::string> ask_driver(const char* action, const config::DataSpec& spec,
                               const std::string& config_dir) {
    runtime::EventLoop loop;
    runtime::ChildSpec child;
    child.argv = {config::driver_path(spec.driver, config::agent_directories(config_dir)), action,
                  spec.instance};
    child.environment = resource::driver_environment(spec, "");
    child.timeout = spec.times.status;
    std::string lines;
    std::string last;
    runtime::ExitStatus end;
    const auto process =
        runtime::ChildProcess::start(loop, child,
                                     {.before_exec = nullptr,
                                      .on_line =
                                          [&](std::string_view line) noexcept {
                                              last = line;
                                              lines.append(line).push_back('\n');
                                          },
                                      .on_exit =
                                          [&](const runtime::ExitStatus& status) noexcept {
                                              end = status;
                                              loop.stop();
                                          }});
    if (!process) return std::unexpected(process.error());
    loop.run();
    if (!end.ok())
        return failure(last.empty() ? fmt::format("the replication driver {}{}",
                                                  end.signalled ? "was " : "", end.to_string())
                                    : last);
    return lines;
}

bool run_driver(std::vector<std::string> words, const config::DataSpec& spec) {
    words.insert(words.begin() + 1, spec.instance);
    words.insert(words.begin(), config::driver_path(spec.driver, {}));
    const auto show = [](std::string_view line) {
        fmt::print("{}\n", line);
        std::fflush(stdout);
        return true;
    };
    return runtime::follow_program(
               {std::move(words), runtime::Invocation::Bond::kDiesWithCaller,
                resource::driver_environment(spec, config::own_node_name(kConfigDir))},
               show) == 0;
}

void check_drivers(const config::Loaded& loaded, const std::string& config_dir,
                   config::Diagnostics& diagnostics) {
    if (!loaded.self) return;
    const NodeId self = *loaded.self;
    const config::Settings& settings = loaded.settings;
    // Only this host's records can show that a database is new.
    const auto may_have_run = [&](const config::DataSpec& spec) {
        const auto text = runtime::read_state_file(state_path(kStateDir, StateFile::kData));
        if (!text || !spec.nodes.contains(self)) return true;
        if (!*text) return false;
        const auto file = master::parse_data_text(**text, settings.nodes);
        return !file || find_entry(file->entries, spec.name) != nullptr;
    };
    if (loaded.ok()) config::check_data_key(loaded, may_have_run, diagnostics);
    for (const config::Group& group : settings.groups)
        for (const config::Resource& resource : group.resources) {
            if (!config::is_replicated(resource)) continue;
            const Result<config::DataSpec> spec = config::parse_data_spec(resource, settings);
            if (!spec || !spec->row().is_built_in() || !spec->nodes.contains(self)) continue;
            const Result<std::string> found = ask_driver("check", *spec, config_dir);
            if (!found && ::geteuid() == 0)  // a driver may refuse other users
                diagnostics.warning(resource.position,
                                    fmt::format("{} cannot start on this host: {}",
                                                spec->row().product, found.error().text));
            const std::string lines = found.value_or("");
            for (const std::string_view line : split(lines, '\n'))
                if (!line.empty()) diagnostics.warning(resource.position, std::string(line));
        }
}

}  // namespace hb::hactl
