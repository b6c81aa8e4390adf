#include "tools/hactl/host/not_running.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "common/base/text.hpp"
#include "common/config/checks/assess.hpp"
#include "common/runtime/program.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

std::string property_of_suite(const std::string& name) {
    std::string value;
    if (runtime::run_program(
            {"systemctl", "show", "--value", "--property", name, "ha-suite.service"}, &value) != 0)
        return {};
    return value.substr(0, value.find('\n'));
}

std::string why_files_prevent_start(const std::string& config_dir) {
    const config::Loaded loaded =
        config::assess({.purpose = config::Purpose::kStart, .config_dir = config_dir}).loaded;
    std::string errors;
    for (const config::Diagnostic& diagnostic : loaded.diagnostics)
        if (diagnostic.severity == config::Severity::kError)
            errors += fmt::format("  {}\n", config::to_string(diagnostic));
    if (errors.empty()) return {};
    // Nodes whose 'node' lines differ reject each other, so an edit on this host alone does harm.
    const bool is_unlisted =
        !loaded.settings.nodes.empty() && !loaded.settings.find_node(loaded.own_node);
    return fmt::format(
        "The suite cannot start with the files in {}:\n{}{}, and run 'systemctl start ha-suite'.\n",
        config_dir, errors,
        is_unlisted ? fmt::format("To keep the name that ha.cf has for this host instead, write "
                                  "that name into {}/nodeinfo",
                                  config_dir)
                    : "Correct them");
}

std::string last_errors_of_suite() {
    std::string lines;
    const int code =
        runtime::run_program({"journalctl", "--quiet", "--boot", "--unit=ha-suite.service",
                              "--priority=err", "--lines=3", "--output=cat"},
                             &lines);
    return code != 0 || lines.empty() ? "" : "These are the last errors in its log:\n" + lines;
}

}  // namespace

std::string why_not_running(const std::string& config_dir) {
    if (::geteuid() != 0 || !has_systemd()) return {};
    if (::access((config_dir + "/ha.cf").c_str(), F_OK) != 0)
        return fmt::format(
            "There is no {}/ha.cf. Run 'hactl init' to create a cluster, or 'hactl import' if you "
            "have a keepalived.conf.\n",
            config_dir);
    if (std::string why = why_files_prevent_start(config_dir); !why.empty()) return why;
    if (property_of_suite("LoadState") == "masked")
        return "Its unit is masked. Run 'systemctl unmask ha-suite', and then 'systemctl start "
               "ha-suite'.\n";
    const std::string state = property_of_suite("ActiveState");
    if (state == "failed" || property_of_suite("SubState") == "auto-restart")
        return fmt::format(
            "The suite has failed. {}Read 'journalctl -u ha-suite', repair the cause, and run "
            "'systemctl restart ha-suite'.\n",
            last_errors_of_suite());
    if (state == "inactive")
        return property_of_suite("UnitFileState") == "disabled"
                   ? "The suite is stopped, and does not start at boot. Run 'systemctl enable "
                     "--now ha-suite'.\n"
                   : "The suite is stopped. Run 'systemctl start ha-suite'.\n";
    // A suite that fails at every start spends most of its time starting.
    if (const std::string restarts = property_of_suite("NRestarts");
        state != "active" && whole_number<unsigned>(restarts).value_or(0) > 1)
        return fmt::format(
            "The suite is starting or stopping, and systemd has restarted it {} times.\n{}",
            restarts, last_errors_of_suite());
    return state.empty() ? "" : "The suite is starting or stopping. Ask again in a moment.\n";
}

}  // namespace hb::hactl
