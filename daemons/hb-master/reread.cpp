#include "daemons/hb-master/reread.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/check_system.hpp"
#include "common/config/reload_plan.hpp"
#include "daemons/hb-master/needed_capabilities.hpp"

namespace hb::master {

namespace {

ReloadFinding finding(const config::Diagnostic& d) {
    return {.severity = d.severity, .at = to_string(d.at), .text = d.text};
}

}  // namespace

Reread reread(const Options& options, const std::string& directory, const config::Loaded& running,
              const skeleton::Accounts& accounts, log::Logger& log, bool say) {
    Reread result;
    result.loaded = config::load_directory(
        directory, directory == options.config_dir ? options.node : running.own_node);
    config::Diagnostics system;
    check_here(options, result.loaded, system);
    if (std::string missing = missing_capabilities(result.loaded.settings); !missing.empty())
        system.error({"ha.cf", 0, 0}, std::move(missing));
    // Only of a node that has a medium now: the reload would cut it off from its peers.
    config::Diagnostics before;
    config::check_any_medium(running.settings, before);
    if (!before.has_errors()) config::check_any_medium(result.loaded.settings, system);
    std::vector<config::Diagnostic> all = result.loaded.diagnostics;
    const std::vector<config::Diagnostic> more = system.sorted();
    all.insert(all.end(), more.begin(), more.end());
    if (say) log_diagnostics(all, log);
    ReloadOutcome& outcome = result.outcome;
    for (const config::Diagnostic& d : all)
        outcome.findings.push_back(finding(d));
    const auto errors =
        std::ranges::count(all, config::Severity::kError, &config::Diagnostic::severity);
    if (errors > 0 || !result.loaded.self) {
        outcome.text = fmt::format("{} in the configuration: what runs stays as it is",
                                   counted(static_cast<std::size_t>(errors), "error"));
        return result;
    }
    outcome.changes = config::plan_reload(running, result.loaded);
    const auto refused = static_cast<std::size_t>(std::ranges::count_if(
        outcome.changes, [](const ReloadChange& c) { return !c.refused.empty(); }));
    if (refused > 0) {
        outcome.text = fmt::format("{} of {} needs a restart: what runs stays as it is", refused,
                                   counted(outcome.changes.size(), "change"));
        return result;
    }
    result.clients = clients_of(options, result.loaded, accounts, log);
    outcome.ok = true;
    outcome.text =
        outcome.changes.empty() ? "nothing has changed" : counted(outcome.changes.size(), "change");
    return result;
}

}  // namespace hb::master
