// hactl check.
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "common/base/event.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/checks/assess.hpp"
#include "common/config/compare.hpp"
#include "common/config/proofs.hpp"
#include "tools/hactl/diagnose/candidate.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/host/address_in_use.hpp"
#include "tools/hactl/host/check_agents.hpp"
#include "tools/hactl/host/data_advice.hpp"
#include "tools/hactl/host/service_remarks.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {

namespace {

// Counts what it says.
class Report {
  public:
    // Without a stream it only collects, for json().
    explicit Report(std::FILE* to) : to_(to) {}

    void say(const config::Diagnostic& diagnostic, const std::string& prefix = {}) {
        if (to_ != nullptr) fmt::print(to_, "{}{}\n", prefix, config::to_string(diagnostic));
        findings_.push_back({{"file", diagnostic.at.file},
                             {"line", diagnostic.at.line},
                             {"column", diagnostic.at.column},
                             {"severity", to_string(diagnostic.severity)},
                             {"text", diagnostic.text}});
        if (diagnostic.severity == config::Severity::kError) errors_++;
        if (diagnostic.severity == config::Severity::kWarning) warnings_++;
    }
    void say(const ServiceRemark& remark) {
        if (to_ != nullptr && said_.insert(remark.coverage.text + remark.line).second)
            fmt::print(to_, "{}", remark.text());
        std::vector<std::string> blind_spots;
        for (const config::BlindSpot spot : remark.coverage.blind_spots)
            blind_spots.emplace_back(keyword_of(spot));
        services_.push_back({{"group", remark.group},
                             {"service", remark.service.name},
                             {"runs_on", remark.service.moves() ? "owner" : "all"},
                             {"checked", keyword_of(remark.coverage.how)},
                             {"blind_spots", blind_spots},
                             {"text", remark.coverage.text}});
    }
    void conclude(const std::string& of, const std::string& good, const std::string& bad) {
        const auto count = [](std::size_t n, const char* what) {
            return fmt::format("{} {}{}", n, what, n == 1 ? "" : "s");
        };
        if (to_ == nullptr) return;
        fmt::print(to_, "{}: {}, {}: {}\n", of, count(errors_, "error"),
                   count(warnings_, "warning"), errors_ == 0 ? good : bad);
        std::fflush(to_);
    }
    [[nodiscard]] bool good() const { return errors_ == 0; }
    [[nodiscard]] std::string json() const {
        return nlohmann::ordered_json{
            {"version", 1}, {"ok", good()}, {"findings", findings_}, {"services", services_}}
            .dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
    }

  private:
    std::FILE* to_;
    std::set<std::string> said_;  // many groups may have the same service
    nlohmann::ordered_json findings_ = nlohmann::ordered_json::array();
    nlohmann::ordered_json services_ = nlohmann::ordered_json::array();
    std::size_t errors_ = 0;
    std::size_t warnings_ = 0;
};

// A shared disk is left to the checks of the configuration, so that `apply` names it too.
void say_what_is_not_covered(const config::Loaded& loaded, Report& report) {
    if (!loaded.self) return;
    const config::Proofs proofs = config::configured_proofs(loaded.settings);
    for (const config::Group& group : loaded.settings.groups) {
        const config::GroupKind kind = config::kind_of(group);
        if (kind != config::GroupKind::kWithoutAddress || proofs.show_host_off()) continue;
        const bool is_cut = !config::suffice(proofs, kind);
        if (is_cut && !config::routed_addresses(group).empty())
            report.say({.at = group.position,
                        .severity = config::Severity::kWarning,
                        .text = fmt::format(
                            "if the nodes lose contact with each other, both may run {}. A node "
                            "cannot detect that the group's routed address is already in use. To "
                            "keep the group on one node, add a witness ('hactl witness add HOST'), "
                            "fencing, or a third node with quorum",
                            group.shown())});
        else if (loaded.settings.nodes.size() == 2)
            report.say(
                {.at = group.position,
                 .severity = config::Severity::kNote,
                 .text = fmt::format(
                     "this two-node cluster has no {}. If {}, both nodes may run {} at the same "
                     "time. To prevent this, {}",
                     is_cut ? "witness and no fencing" : "fencing, and does not rely on watchdogs",
                     is_cut ? "the nodes lose contact"
                            : "a node freezes or all its processes are killed",
                     group.name,
                     is_cut ? "run 'hactl witness add HOST'"
                            : "add 'stonith_host' to ha.cf, or 'watchdog' and 'watchdog_evidence "
                              "on'")});
    }
}

// `with`: "NODE=DIRECTORY".
ExitCode compare_with(const std::string& with, const config::Loaded& here, std::FILE* to) {
    const std::size_t equals = with.find('=');
    if (equals == 0 || equals == std::string::npos || equals + 1 == with.size())
        fail(ExitCode::kUsage, "--peer takes NODE=DIRECTORY");
    const std::string node = with.substr(0, equals);
    const std::string directory = with.substr(equals + 1);
    const config::Loaded there = config::load_directory(directory, node);
    Report own(to);
    for (const config::Diagnostic& diagnostic : there.diagnostics)
        own.say(diagnostic, directory + "/");
    own.conclude(directory, "ha-suite would start with the node name " + there.own_node,
                 "ha-suite would not start with these files, so they were not compared");
    if (!own.good()) return ExitCode::kBadConfig;
    Report report(to);
    for (const config::Diagnostic& diagnostic :
         config::compare({here.own_node, here.settings, here.keys},
                         {there.own_node, there.settings, there.keys}))
        report.say(diagnostic);
    report.conclude(fmt::format("{} and {}", here.own_node, there.own_node),
                    "the nodes can work together", "the nodes cannot work together");
    return report.good() ? ExitCode::kDone : ExitCode::kBadConfig;
}

// One of the three files beside an ha.cf stands for its directory, as it always has.
bool is_candidate(const Options& options) {
    const std::filesystem::path path(options.path);
    if (path.empty() || std::filesystem::is_directory(path)) return false;
    const bool has_own_name =
        std::ranges::count(config::kSharedFiles, path.filename().string()) > 0;
    return !options.as.empty() || !has_own_name ||
           !std::filesystem::exists(path.parent_path() / "ha.cf") ||
           !std::filesystem::exists(path.parent_path() / "haresources");
}

// As in a CI job, which has the files from git.
bool is_checkout(const Options& options) {
    if (options.node.empty() || options.agents || !options.peer.empty() ||
        options.print == "authkeys" || !std::filesystem::is_directory(options.path))
        return false;
    const config::Loaded here = config::load_directory(options.path, {}, {.is_checkout = true});
    return !here.settings.nodes.empty() && !here.self;
}

// Of another node, only the agents can be asked here.
void probe_for_check(const Options& options, const config::Loaded& loaded,
                     config::Diagnostics& to) {
    if (options.node.empty()) {
        probe_this_host(loaded, options.config_dir, options.agents, to);
        if (!loaded.ok()) return;
        check_new_addresses(loaded.settings, options.config_dir, options.run_dir, to);
        if (::geteuid() != 0) return;
        const config::Settings before =
            config::settings_before({.run_dir = options.run_dir}, loaded.settings);
        name_data_left_behind(loaded.settings, options.config_dir, to);
        name_hidden_data(loaded.settings, before, to);
    } else if (options.agents && loaded.ok() && loaded.self) {
        check_agents(loaded.settings, *loaded.self, options.config_dir, WhichAgents::kAll, to);
    }
}

}  // namespace

ExitCode run_check(Options options) {
    const bool has_candidate = is_candidate(options);
    if (!options.path.empty() && !has_candidate) {
        const std::filesystem::path path(options.path);
        const bool is_directory = std::filesystem::is_directory(path);
        options.config_dir = is_directory             ? path
                             : path.has_parent_path() ? path.parent_path()
                                                      : ".";
    }
    const config::Inquiry inquiry{.purpose = options.node.empty()
                                                 ? config::Purpose::kCheck
                                                 : config::Purpose::kCheckForOtherNode,
                                  .config_dir = options.config_dir,
                                  .node = options.node,
                                  .run_dir = options.run_dir,
                                  .texts = {.lacks_haresources = has_candidate && options.alone,
                                            .is_checkout = is_checkout(options)},
                                  .probe = std::bind_front(probe_for_check, options)};
    const config::Loaded loaded =
        has_candidate
            ? must(assess_candidate(inquiry, options.path, options.as), ExitCode::kBadConfig)
            : config::assess(inquiry).loaded;
    std::FILE* to = options.json ? nullptr : options.print.empty() ? stdout : stderr;
    Report report(to);
    for (const config::Diagnostic& diagnostic : loaded.diagnostics)
        report.say(diagnostic);
    say_what_is_not_covered(loaded, report);
    if (loaded.ok())
        for (const ServiceRemark& remark :
             service_remarks(loaded.settings, options.config_dir,
                             options.node.empty() ? UnitPorts::kSuggested : UnitPorts::kUnknown))
            report.say(remark);
    report.conclude(
        has_candidate ? options.path : options.config_dir,
        has_candidate
            ? "the file is consistent with the rest of the configuration in " + options.config_dir
        : inquiry.texts.is_checkout ? "the files are consistent"
                                    : "ha-suite would start with the node name " + loaded.own_node,
        "correct the errors before you start ha-suite or apply this configuration");
    if (options.json) fmt::print("{}\n", report.json());
    if (!options.print.empty() && loaded.ok())
        fmt::print("{}", options.print == "ha.cf" ? config::print_ha_cf(loaded.settings)
                         : options.print == "haresources"
                             ? config::print_haresources(loaded.settings)
                             : config::print_authkeys(loaded.keys));
    if (!options.peer.empty() && loaded.ok()) {
        const ExitCode compared = compare_with(options.peer, loaded, to);
        if (compared != ExitCode::kDone) return compared;
    }
    return report.good() ? ExitCode::kDone : ExitCode::kBadConfig;
}

}  // namespace hb::hactl
