#include "tools/hactl/setup/set_up.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/checks/assess.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/secret_lines.hpp"
#include "common/config/services.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/firewall.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/control/client.hpp"
#include "tools/hactl/change/node_edits.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wanted_data.hpp"
#include "tools/hactl/host/wrapper_units.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {

namespace {

namespace fs = std::filesystem;

constexpr Duration kGroupsRunWithin = 60s;     // until the groups run
constexpr Duration kProblemsPassWithin = 15s;  // after that

bool all_run(const ClusterStatus& status) {
    return std::ranges::all_of(
               status.nodes,
               [](const NodeSummary& n) { return n.status == NodeStatus::kActive; }) &&
           std::ranges::all_of(status.groups,
                               [](const GroupSummary& g) {
                                   return g.state == GroupState::kRunning || g.is_stopped;
                               }) &&
           std::ranges::all_of(status.data, [](const DataSummary& data) {
               return data.record.set.size() == 2 ||
                      std::ranges::any_of(data.copies, [](const CopySummary& copy) {
                          return copy.report && copy.report->needs_admin;
                      });
           });
}

bool awaits_consent(const DataSummary& data) {
    const auto has_caution = [](const CopySummary& copy) {
        return copy.report && !copy.report->caution.empty();
    };
    return !data.record.exists() && std::ranges::any_of(data.copies, has_caution);
}

// Other problems, such as a witness that has no key yet, are shown but are no failure of the
// set-up.
bool is_set_up(const ClusterStatus& status) {
    const Verdict verdict = judge(status);
    return std::ranges::count_if(status.nodes, &NodeSummary::in_view) > 1 &&
           !is_open(status.nodes.at(rank(status.self)).record.change_phase) &&
           std::ranges::none_of(status.data, awaits_consent) &&
           std::ranges::none_of(status.groups, [&](const GroupSummary& group) {
               return group.state != GroupState::kRunning && !group.maintenance &&
                      verdict.of(group).lacks_service();
           });
}

// Files that `hactl join` has kept go on differing until the admin decides.
Verdict judge_without_kept_files(ClusterStatus status) {
    for (NodeSummary& node : status.nodes)
        for (GroupFilesState& files : node.record.group_files.groups)
            if (!files.is_new && !files.is_on_trial && !files.differences.empty()) files.digest = 1;
    return judge(status);
}

// The other host has its own last steps: it gets the files of the groups, starts its services, and
// waits for their checks. Until then it cannot take over, which is no news to its admin.
bool may_still_pass(const Problem& problem) {
    return problem.grace > Duration::zero() || problem.harm <= Harm::kNoReserve;
}

bool has_files_of_cluster(const ClusterStatus& status) {
    const std::vector<GroupFilesState>& all = own_node(status).record.group_files.groups;
    return !all.empty() && std::ranges::none_of(all, [](const GroupFilesState& files) {
        return files.is_new || files.is_on_trial;
    });
}

// A host that joins a running cluster gets them only after the change has ended.
bool awaits_group_files(const ClusterStatus& status) {
    const auto is_stuck = [](const GroupFilesState& files) {
        return !files.unusable.empty() || !files.not_copied.empty() || !files.test_failure.empty();
    };
    return std::ranges::none_of(own_node(status).record.group_files.groups, is_stuck) &&
           std::ranges::any_of(status.groups, [&](const GroupSummary& group) {
               return group.on(status.self).has(ConditionKind::kNoFiles);
           });
}

bool awaits_witness(const ClusterStatus& status) {
    return status.witness && status.witness->heard && !status.witness->counts();
}

void disable_unit(const std::string& unit) {
    std::string unknown_unit;
    if (runtime::run_program({"systemctl", "is-enabled", "--quiet", unit}, &unknown_unit) == 0 &&
        runtime::run_program({"systemctl", "disable", "--quiet", unit}) == 0)
        fmt::print("{} will no longer start at boot; ha-suite starts it from now on\n", unit);
}

// If the driver stopped the server, systemd would keep its unit as failed until the next boot.
// Returns the databases that were empty when they were stopped.
std::set<DataName> stop_database_units(const config::Settings& settings) {
    std::set<DataName> empty;
    for (const config::DataSpec& spec : config::data_specs(settings)) {
        const std::string unit = unit_of_database(spec);
        if (unit.empty()) continue;
        // Debian starts its clusters by start.conf, which the driver changes.
        if (spec.instance.starts_with('/')) disable_unit(unit);
        // The database serves its clients until the admin has answered.
        const auto status = status_of_copy(spec, "");
        if (status && !status->caution.empty()) continue;
        if (runtime::run_program({"systemctl", "is-active", "--quiet", unit}) != 0 ||
            runtime::run_program({"systemctl", "stop", unit}) != 0)
            continue;
        fmt::print("{} has been stopped; ha-suite manages this database from now on\n", unit);
        if (status && status->is_empty) empty.insert(spec.name);
    }
    return empty;
}

// A stopped PostgreSQL no longer shows that it is empty once autovacuum has analysed its
// catalogues. The suite then waits for an admin, so this answers with what the running server has
// said. Returns whether a database still waits for that.
bool replaces_empty_database(const Session& session, const ClusterStatus& status,
                             std::set<DataName>& empty) {
    bool waits = false;
    for (const DataSummary& data : status.data) {
        const auto own = std::ranges::find(data.copies, status.self, &CopySummary::node);
        // The request would concern all data of the group.
        if (!empty.contains(data.name) || own == data.copies.end() || !own->report ||
            std::ranges::count(status.data, data.group, &DataSummary::group) > 1 ||
            own->report->state != CopyState::kForeign || !own->report->needs_admin)
            continue;
        waits = true;
        if (data.primary() == nullptr) continue;  // each refusal would be a warning in the log
        const auto answer = session.suite().request({.kind = ipc::RequestKind::kDataRebuild,
                                                     .scope = ipc::Scope::kGroup,
                                                     .group = data.group,
                                                     .force = true});
        if (answer && answer->ok) empty.erase(data.name);
    }
    return waits;
}

}  // namespace

Checked check_files(const Files& files, const std::string& config_dir, const std::string& run_dir) {
    config::FileSet texts;
    for (const auto& [name, file] : files)
        texts.put({.name = name, .text = file.text});
    config::Loaded loaded = config::assess({.purpose = config::Purpose::kCheck,
                                            .config_dir = config_dir,
                                            .run_dir = run_dir,
                                            .texts = {&texts}})
                                .loaded;
    Checked checked;
    for (const config::Diagnostic& d : loaded.diagnostics)
        if (d.severity == config::Severity::kError) checked.problems.push_back(to_string(d));
    checked.settings = std::move(loaded.settings);
    return checked;
}

Files read_files(const std::string& config_dir) {
    Files files;
    for (const std::string_view name : kGivenFiles) {
        const std::string path = fmt::format("{}/{}", config_dir, name);
        const bool is_open = runtime::mode_for_copy(path) == runtime::kOpenFile;
        if (const auto text = runtime::read_state_file(path); text && *text)
            files.emplace(name, GivenFile{**text, is_open});
    }
    return files;
}

std::vector<std::string> write_problems(const Files& files, const std::string& config_dir,
                                        const std::string& run_dir) {
    std::vector<std::string> problems;
    std::error_code error;
    fs::path nearest = fs::absolute(config_dir, error);
    while (!fs::exists(nearest, error) && nearest.has_relative_path())
        nearest = nearest.parent_path();
    if (::access((nearest / ".").c_str(), W_OK) != 0)
        problems.push_back(
            fmt::format("cannot write to {}: {}. The configuration directory must be writable",
                        nearest.string(), std::strerror(errno)));
    const Files there = read_files(config_dir);
    const auto is_there = [&](const Files::value_type& file) {
        const auto found = there.find(file.first);
        return found != there.end() && found->second.text == file.second.text;
    };
    if (!std::ranges::all_of(files, is_there) && !run_dir.empty() &&
        control::Client::connect(run_dir))
        problems.emplace_back(
            "ha-suite is already running on this host with a different configuration: run "
            "'systemctl stop ha-suite' first");
    return problems;
}

Result<void> write_files(const Files& files, const std::string& config_dir) {
    std::error_code error;
    // Who can write to the directory can run commands as root.
    const mode_t mask = ::umask(S_IRWXG | S_IRWXO);
    ::umask(mask | S_IWGRP | S_IWOTH);
    fs::create_directories(config_dir, error);
    ::umask(mask);
    if (error) return failure("cannot create the directory " + config_dir + ": " + error.message());
    // ha.cf comes last, because a host without it counts as not set up.
    const Uninterrupted all_files;
    std::vector<std::pair<std::string, GivenFile>> in_order(files.begin(), files.end());
    std::ranges::stable_partition(in_order, [](const auto& one) { return one.first != "ha.cf"; });
    for (const auto& [name, file] : in_order) {
        const std::string path = fmt::format("{}/{}", config_dir, name);
        const auto before = runtime::read_state_file(path);
        const bool has_secret = config::secret_in(name, file.text).has_value();
        const mode_t mode = file.is_open && !has_secret ? runtime::kOpenFile : runtime::kClosedFile;
        if (auto done = runtime::replace_keeping(path, file.text, ".before-join", mode); !done)
            return done;
        if (before && *before && **before != file.text)
            fmt::print("the previous {0} has been saved as {0}.before-join\n", path);
    }
    return {};
}

void print_firewall_advice(const config::Settings& settings, unsigned set_up_port) {
    std::set<std::string> openings;
    const auto open = [&](unsigned port, const char* protocol) {
        openings.insert(port == kSetUpPort ? "ha-suite" : fmt::format("{}/{}", port, protocol));
    };
    open(set_up_port, "tcp");
    for (const config::Medium& medium : settings.media)
        if (medium.kind != config::MediumKind::kSerial) open(medium.port, "udp");
    fmt::print("{}", runtime::firewall_advice(runtime::active_firewall(), openings));
}

void accept_verdict(const LinkVerdict& verdict, const Trial& trial, const char* command,
                    Files& files) {
    if (!verdict.working.empty())
        fmt::print("Heartbeats get through in both directions on these links: {}\n",
                   fmt::join(verdict.working, ", "));
    for (const std::string& fault : verdict.faults)
        fmt::print(stderr, "hactl {}: warning: {}\n", command, fault);
    if (!trial.drops_silent || verdict.silent.empty()) return;
    files["ha.cf"].text = ha_cf_without_links(files["ha.cf"].text, verdict.silent);
    fmt::print("These links do not work, and are commented out in ha.cf: {}\n",
               fmt::join(verdict.silent, ", "));
}

std::vector<std::string> moving_units(const config::Settings& settings) {
    std::vector<std::string> units;
    for (const config::Service& service : config::moving_services(settings))
        if (service.name == service.unit && service.unit.ends_with(".service") &&
            !std::ranges::contains(units, service.unit))
            units.push_back(service.unit);
    return units;
}

void stop_units(const config::Settings& settings) {
    if (!has_systemd()) return;
    for (const std::string& unit : moving_units(settings))
        if (runtime::run_program({"systemctl", "is-active", "--quiet", unit}) == 0 &&
            runtime::run_program({"systemctl", "stop", unit}) == 0)
            fmt::print("{} has been stopped on this host; the cluster now decides where it runs\n",
                       unit);
}

ExitCode start_suite(const Session& session, const config::Settings& settings,
                     std::vector<std::string> late_units) {
    if (!has_systemd()) {
        fmt::print(
            "systemd is not running on this host: start ha-suite with this host's service "
            "manager\n");
        return ExitCode::kDone;
    }
    // A service that moves is the suite's to start, on one host.
    for (const std::string& unit : moving_units(settings))
        disable_unit(unit);
    for (const std::string& wrapper : wrappers_around(moving_units(settings)))
        disable_unit(wrapper);
    std::set<DataName> empty = stop_database_units(settings);
    if (runtime::run_program({"systemctl", "enable", "--now", "--quiet", "ha-suite"}) != 0)
        fail(ExitCode::kNotRunning, "ha-suite did not start: see journalctl -u ha-suite");
    std::optional<ClusterStatus> last;
    MonoTime patient_until = kForever;
    session.await(kGroupsRunWithin, [&](const ClusterStatus& now) {
        last = now;
        if (has_files_of_cluster(now)) keep_units_running(std::exchange(late_units, {}));
        if (std::ranges::any_of(now.data, awaits_consent)) return true;
        if (replaces_empty_database(session, now, empty)) return false;
        const Verdict found = judge_without_kept_files(now);
        if (!all_run(now) || !found.in_progress.empty() || awaits_group_files(now) ||
            awaits_witness(now))
            return false;
        patient_until = std::min(patient_until, runtime::now() + kProblemsPassWithin);
        return std::ranges::none_of(found.problems, may_still_pass) ||
               runtime::now() >= patient_until;
    });
    if (!last) fail(ExitCode::kLost, "ha-suite does not answer: see journalctl -u ha-suite");
    const Verdict verdict = judge(*last);
    fmt::print("{}", show_verdict(*last, verdict));
    for (const GroupSummary& group : last->groups)
        if (group.state == GroupState::kRunning && group.owner)
            fmt::print(
                "{} is running on {}. To try moving it to another node, run: hactl move {} NODE\n",
                group.shown(), name_of(*last, *group.owner), shell_word(group.shown()));
    if (last->witness && !last->witness->heard)
        fmt::print(
            "If 'hactl init' printed an 'hb-witness add' command, run that command on the witness "
            "now.\n");
    return verdict.problems.empty() || is_set_up(*last) ? ExitCode::kDone : ExitCode::kNotYet;
}

}  // namespace hb::hactl
