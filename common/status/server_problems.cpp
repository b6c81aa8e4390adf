#include "common/status/server_problems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "common/base/text.hpp"
#include "common/status/data_problems.hpp"
#include "common/status/problem_table.hpp"

namespace hb {
namespace {

constexpr Duration kUpgradeTakes = 3min;
constexpr Duration kEditOfAllNodesTakes = 10s;
// The name of a trait that stands for files begins like this (docs/interfaces/drivers.md).
constexpr std::string_view kFilesTrait = "files:";

const std::string& host_of(const ClusterStatus& status, const CopySummary& copy) {
    return status.nodes.at(rank(copy.node)).name;
}

void add_unready(const ClusterStatus& status, const DataSummary& data, const CopySummary& copy,
                 const DataReport& report, Problems& out) {
    if (report.server.unready.empty()) return;
    const std::string& node = host_of(status, copy);
    const std::string text = fmt::format(
        "{} on {} is not ready to {}, because {}", shown_name(status, data), node,
        report.role == DataRole::kPrimary ? "start again" : "take over", report.server.unready);
    ProblemsOf{out, data.group}
        .add("data-not-ready", text,
             fmt::format("repair that on {}. ha-suite notices the repair by itself", node))
        .on(copy.node);
}

void add_due_restart(const ClusterStatus& status, const DataSummary& data, const CopySummary& copy,
                     const DataServer& server, Problems& out) {
    if (server.restart_due.empty()) return;
    const std::string shown = shown_name(status, data);
    const std::string text = fmt::format("{} on {} has to be restarted, because {}", shown,
                                         host_of(status, copy), server.restart_due);
    std::string remedy = fmt::format("run 'hactl data restart {}'", shell_word(shown));
    // D26 lets the primary wait for its replica, which may need the new setting to connect.
    if (data.primary() == &copy && data.record.set.size() < 2)
        remedy += fmt::format(", or 'hactl restart {}' if the replica cannot connect until then",
                              shell_word(shown));
    ProblemsOf{out, data.group}
        .add("data-restart-due", text, remedy)
        .allow(server.restarts_unasked ? kUpgradeTakes : kStepTime);
}

void add_differences(const ClusterStatus& status, const DataSummary& data, const CopySummary& one,
                     const CopySummary& other, Problems& out) {
    if (!one.report || !other.report || one.report->lineage != other.report->lineage) return;
    const std::vector<DataTrait>& ours = one.report->server.traits;
    const std::vector<DataTrait>& theirs = other.report->server.traits;
    if (ours.empty() || theirs.empty()) return;
    std::set<std::string_view> files;
    std::set<std::string_view> others;
    for (const auto& [these, those] : {std::pair(&ours, &theirs), std::pair(&theirs, &ours)})
        for (const DataTrait& trait : *these) {
            if (std::ranges::contains(*those, trait)) continue;
            const std::string_view name = trait.name;
            if (name.starts_with(kFilesTrait))
                files.insert(name.substr(kFilesTrait.size()));
            else
                others.insert(name);
        }
    const auto add = [&](const std::set<std::string_view>& names, std::string remedy) {
        const std::string text =
            fmt::format("the settings of {} differ between {} and {}: {}", shown_name(status, data),
                        host_of(status, one), host_of(status, other), fmt::join(names, ", "));
        ProblemsOf{out, data.group}
            .add("data-settings-differ", text, std::move(remedy))
            .allow(kEditOfAllNodesTakes);
    };
    // With a `files` line, `group-files-differ` says more.
    if (!files.empty() &&
        status.nodes.at(rank(one.node)).record.group_files.find(data.group) == nullptr)
        add(files,
            "add the 'files' line that 'hactl check' suggests with 'hactl edit ha.cf'. "
            "'hactl diff' then shows each difference");
    if (!others.empty())
        add(others,
            "give both servers the same value. If ALTER SYSTEM has set it, run that on both");
}

}  // namespace

void add_server_problems(const ClusterStatus& status, const DataSummary& data, Problems& out) {
    const CopySummary* const primary = data.primary();
    for (const CopySummary& copy : data.copies) {
        if (!copy.report) continue;
        add_unready(status, data, copy, *copy.report, out);
        add_due_restart(status, data, copy, copy.report->server, out);
        if (primary != nullptr && primary != &copy)
            add_differences(status, data, *primary, copy, out);
    }
}

}  // namespace hb
