#include "tools/hactl/setup/completion.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "common/base/text.hpp"
#include "common/config/check_target.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/load.hpp"
#include "common/config/parser.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"
#include "common/status/verdict.hpp"
#include "tools/hactl/change/group_files.hpp"
#include "tools/hactl/change/on_both_edits.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/host/known_services.hpp"
#include "tools/hactl/host/service_remarks.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wanted_data.hpp"
#include "tools/hactl/setup/first_services.hpp"
#include "tools/hactl/setup/other_files.hpp"
#include "tools/hactl/setup/set_up.hpp"
#include "tools/hactl/setup/wanted_checks.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kUnitsPreparedWithin = 30s;
constexpr Duration kFilesSeenWithin = 10s;

class Completion {
  public:
    Completion(const Session& session, Wanted wanted)
        : session_(session),
          wanted_(std::move(wanted)),
          local_data_(must(local_data_lines(session.local_data), ExitCode::kUsage)) {
        if (!adds_group())
            groups_ = must(groups_to_complete(wanted_, settings_), ExitCode::kBadConfig);
    }

    [[nodiscard]] Plan plan() {
        expect_able_nodes(session_.status());
        if (files_on_disk() != old_)
            refuse("someone else has changed the files meanwhile, so nothing was changed");
        adds_group() ? look_at_new_group() : look_at_services();
        const CompletedFiles fresh = edited_files();
        Plan planned{.consent = Consent::kOnTerminal};
        std::string changes;
        proposal_.reset();
        if (fresh.ha_cf != old_.ha_cf || fresh.haresources != old_.haresources) {
            planned = proposal_.emplace(session_, proposed(fresh)).try_out();
            for (const ReloadChange& change : proposal_->outcome().changes)
                changes += in_words(change) + "\n";
        }
        said_ = fresh.said;
        planned.consequences += changes;
        if (adds_group()) planned.consequences += name_restarts();
        if (!wanted_.on_both.empty())
            planned.consequences += fmt::format(
                "{} will be enabled and started on all nodes, and gets a drop-in for systemd.\n",
                fmt::join(wanted_.on_both, ", "));
        return planned;
    }

    [[nodiscard]] ExitCode carry_out() {
        if (adds_group()) turn_on_tls(only_new_group());
        if (proposal_) proposal_->carry_out();
        const bool has_sent_all = !adds_group() || send_files_of_new_group();
        if (has_sent_all) await_rest(session_);
        prepare_units();
        fmt::print("{}", said_);
        const config::Settings now = config::load_directory(session_.config_dir).settings;
        for (const ServiceRemark& remark :
             service_remarks(now, session_.config_dir, UnitPorts::kTried))
            if (adds_group() ? remark.group == now.groups.back().shown()
                             : std::ranges::contains(wanted_.on_both, remark.service.unit))
                fmt::print("{}", remark.text());
        name_groups_without_check(now);
        if (const std::string why = why_renewal_would_fail(now); !why.empty())
            fmt::print("Warning: {}.\n", why);
        if (has_sent_all) return report(now);
        fmt::print("All nodes have the group {}, but its files still differ.\n",
                   now.groups.back().shown());
        return ExitCode::kNotYet;
    }

  private:
    [[nodiscard]] bool adds_group() const { return !wanted_.address.empty(); }

    [[nodiscard]] config::Settings settings_of(const CompletedFiles& texts) const {
        const Files files{{"ha.cf", {texts.ha_cf, true}},
                          {"haresources", {texts.haresources, true}}};
        return check_files(files, session_.config_dir).settings;
    }

    [[nodiscard]] CompletedFiles with_group() const {
        return with_new_group(old_, settings_, wanted_, own_node(session_.status()).name);
    }

    [[nodiscard]] config::Settings only_new_group() const {
        config::Settings settings = settings_of(with_group());
        std::erase_if(settings.groups, [&](const config::Group& group) {
            return std::ranges::contains(settings_.groups, group.name, &config::Group::name);
        });
        return settings;
    }

    // The suite stops what it finds of a group, and then starts the whole group in order.
    [[nodiscard]] std::string name_restarts() const {
        std::string said;
        for (const config::Service& service : config::moving_services(only_new_group()))
            if (!service.unit.empty() && unit_runs(service.unit))
                said += fmt::format(
                    "{} will be restarted on this host, and stopped on the other nodes.\n",
                    service.unit);
        return said;
    }

    static void expect_none(const std::vector<std::string>& problems) {
        if (!problems.empty())
            fail(ExitCode::kBadConfig, fmt::to_string(fmt::join(problems, "\n")));
    }

    // The proposal checks the rest, as it does for an edit.
    void look_at_new_group() {
        if (std::exchange(has_tried_, true)) return;
        expect_none(word_problems(wanted_));
        if (std::ranges::contains(settings_.groups, group_word(wanted_), &config::Group::label))
            fail(ExitCode::kUsage,
                 fmt::format("there is a group {} already: give the new one a name with --name",
                             group_word(wanted_)));
        const IpAddress address = config::parse_address_spec(wanted_.address)->address;
        wanted_.replicated = must(with_instance(session_.replicated), ExitCode::kBadConfig);
        wanted_.before_address = resources_before_address(wanted_, address);
        expect_none(missing_units(wanted_.on_both, session_.config_dir));
        expect_none(binding_problems(wanted_, address));
        expect_none(moving_and_on_both(wanted_, settings_of(with_group())));
        expect_none(
            data_problems_here(only_new_group(), session_.config_dir, /*is_first_host=*/true));
        must(try_services(wanted_, address, /*may_start=*/!session_.dry_run), ExitCode::kBadConfig);
    }

    // Without --name, the command has chosen the groups that check the units already.
    void name_groups_without_check(const config::Settings& now) const {
        if (adds_group() || !wanted_.label.empty()) return;
        for (const config::Group& group : now.groups)
            if (std::ranges::all_of(group.resources, config::is_address) &&
                std::ranges::none_of(now.health, [&](const config::HealthCheck& check) {
                    return config::is_check_of(check, group);
                }))
                fmt::print(
                    "Warning: the group {0} still has no check. If it needs one, run: hactl init "
                    "--on-both {1} --name {2}\n",
                    group.shown(), fmt::join(wanted_.on_both, " --on-both "),
                    shell_word(group.shown()));
    }

    [[nodiscard]] CompletedFiles files_on_disk() const {
        return {must(text_of_file(session_.config_dir + "/ha.cf")),
                must(text_of_file(session_.config_dir + "/haresources"))};
    }

    static void expect_able_nodes(const ClusterStatus& status) {
        expect_no_old_node(status);
        for (const NodeSummary& node : status.nodes)
            if (!node.in_view)
                refuse(node.name + " is not up, and this change has to prepare all nodes");
    }

    // The suite would stop a unit of a group that is started on another node than its owner.
    void look_at_services() {
        const IpAddress address =
            config::address_of(*std::ranges::find_if(groups_.front().resources, config::is_address))
                ->address;
        std::vector<std::string> problems = missing_units(wanted_.on_both, session_.config_dir);
        if (problems.empty()) problems = binding_problems(wanted_, address);
        for (const config::Service& service : config::moving_services(settings_))
            if (std::ranges::contains(wanted_.on_both, service.unit) && !unit_runs(service.unit))
                problems.push_back(fmt::format(
                    "{} does not run here. Give this command on the node that runs its group",
                    service.unit));
        expect_none(problems);
        if (!std::exchange(has_tried_, true))
            must(try_services(wanted_, address, /*may_start=*/!session_.dry_run),
                 ExitCode::kBadConfig);
    }

    [[nodiscard]] CompletedFiles edited_files() {
        CompletedFiles fresh =
            adds_group() ? with_group() : completed(old_, settings_, groups_, wanted_);
        const config::Settings after = settings_of(fresh);
        const FirstFilesLines more =
            first_files_lines(after, {config::agent_directories(session_.config_dir)});
        // A line that would not work is a comment, which a second run must not add again.
        if (!fresh.ha_cf.contains(more.ha_cf)) fresh.ha_cf += more.ha_cf;
        fresh.said += more.said;
        // The plan is made again after the admin's answer, who is asked this only once.
        if (!other_files_) {
            const config::Settings known = settings_of(fresh);
            const auto group = std::ranges::find_if(known.groups, [&](const config::Group& one) {
                const bool is_old =
                    std::ranges::contains(settings_.groups, one.name, &config::Group::name);
                return adds_group() ? !is_old : !is_old || one.name == groups_.front().name;
            });
            other_files_ =
                group == known.groups.end() ? "" : other_files_lines(session_, known, *group);
        }
        fresh.ha_cf += *other_files_ + local_data_;
        return fresh;
    }

    [[nodiscard]] Proposed proposed(const CompletedFiles& fresh) const {
        Proposed wanted{.names = {"ha.cf"},
                        .may_restart = true,
                        .if_wrong = ExitCode::kBadConfig,
                        .shows_warnings = false};
        wanted.texts.put({.name = "ha.cf", .text = fresh.ha_cf});
        if (fresh.haresources != old_.haresources) {
            wanted.names.emplace_back("haresources");
            wanted.texts.put({.name = "haresources", .text = fresh.haresources});
        }
        return wanted;
    }

    // The first group's files arrive with `hactl join`. Returns whether all files have arrived.
    [[nodiscard]] bool send_files_of_new_group() const {
        const config::Settings now = config::load_directory(session_.config_dir).settings;
        if (now.files.size() == settings_.files.size()) return true;
        Session about_it = session_;
        about_it.group = now.groups.back().shown();
        session_.await(kFilesSeenWithin, [&](const ClusterStatus& status) {
            return own_node(status).record.group_files.find(now.groups.back().name) != nullptr;
        });
        ReloadOutcome sent = apply_group_files(about_it, {});
        about_it.resolve = !sent.ok && only_settings_of_empty_copies_differ(now);
        if (about_it.resolve) sent = apply_group_files(about_it, {});
        fmt::print("{}\n", sent.text);
        for (const ReloadFinding& finding : sent.findings)
            fmt::print("{}: {}\n", finding.at, finding.text);
        return sent.ok;
    }

    // No package owns them, but they go with their database, as on a host that joins. The suite
    // replaces a copy unasked only if it is empty, and waits for these files to do so (D9).
    [[nodiscard]] bool only_settings_of_empty_copies_differ(const config::Settings& now) const {
        const config::Group& group = now.groups.back();
        const auto is_replaced = [](const CopySummary& copy) {
            if (!copy.report) return false;
            using enum CopyState;
            const CopyState state = copy.report->state;
            return state == kGood || state == kRebuilding || state == kMissing ||
                   copy.report->is_empty == true;
        };
        const auto is_source = [&](const ClusterStatus& status) {
            const auto data = std::ranges::find(status.data, group.name, &DataSummary::group);
            return data != status.data.end() && data->primary() != nullptr &&
                   data->primary()->node == status.self &&
                   std::ranges::all_of(data->copies, is_replaced);
        };
        if (wanted_.replicated.empty() || !session_.await(kFilesSeenWithin, is_source))
            return false;
        const GroupDifferences found = compare_group_files(session_);
        for (const config::FilesLine& line : config::files_of(now, group))
            for (const std::string& root : line.paths)
                for (const PathDifference& one : found.paths)
                    if (config::is_below(one.path, root) && !config::is_driver_file(line, one.path))
                        return false;
        return found.failures.empty();
    }

    void prepare_units() const {
        const config::Settings now = config::load_directory(session_.config_dir).settings;
        for (const config::Group& group : now.groups) {
            const auto is_wanted = [&](const config::Service& service) {
                return std::ranges::contains(wanted_.on_both, service.unit);
            };
            if (std::ranges::none_of(config::services_of(now, group), is_wanted)) continue;
            for (std::size_t node = 0; node < now.nodes.size(); node++)
                session_.request({.kind = ipc::RequestKind::kPrepare,
                                  .scope = ipc::Scope::kGroup,
                                  .group = group.name,
                                  .node = node_id(node)});
        }
    }

    // The other nodes have begun at the same time, and report a failure as a problem.
    [[nodiscard]] ExitCode report(const config::Settings& now) const {
        const auto is_prepared_here = [&] {
            return std::ranges::all_of(config::units_on_all_hosts(now), [&](const auto& unit) {
                return !std::ranges::contains(wanted_.on_both, unit) || is_held_at_shutdown(unit);
            });
        };
        const auto well = session_.await(kUnitsPreparedWithin, [&](const ClusterStatus& status) {
            const Verdict verdict = judge(status);
            return verdict.problems.empty() && verdict.in_progress.empty() && is_prepared_here();
        });
        const ClusterStatus last = well ? *well : session_.status();
        if (adds_group())
            fmt::print("All nodes have the group {}.\n", now.groups.back().shown());
        else
            fmt::print("All nodes have the lines for {}, and have been told to run it.\n",
                       fmt::join(wanted_.on_both, ", "));
        fmt::print("{}", show_verdict(last, judge(last)));
        return is_prepared_here() ? ExitCode::kDone : ExitCode::kNotYet;
    }

    const Session& session_;
    Wanted wanted_;
    CompletedFiles old_ = files_on_disk();
    config::Settings settings_ = config::load_directory(session_.config_dir).settings;
    std::string local_data_;  // lines of ha.cf
    std::optional<std::string> other_files_;
    std::vector<config::Group> groups_;  // to be completed
    bool has_tried_ = false;
    std::optional<Proposal> proposal_;
    std::string said_;
};

}  // namespace

bool is_completion(const Session& session, const Wanted& wanted) {
    if (!session.peer.empty() || session.no_start || session.sets_up_certbot ||
        !wanted.heartbeats.empty() || !wanted.witness.empty())
        return false;
    const bool only_completes =
        !wanted.on_both.empty() && wanted.resources.empty() && session.replicated.empty();
    if (wanted.address.empty() && !only_completes) return false;
    const std::optional<ClusterStatus> status = session.status_if_running();
    if (!status) return false;
    const config::Settings settings = config::load_directory(session.config_dir).settings;
    if (!wanted.address.empty())
        return !not_configured({.address = wanted.address}, settings).empty();
    const std::vector<std::string> known = config::units_on_all_hosts(settings);
    return std::ranges::all_of(status->nodes, &NodeSummary::in_view) ||
           std::ranges::any_of(wanted.on_both, [&](const std::string& unit) {
               return !std::ranges::contains(known, unit);
           });
}

ExitCode complete_groups(const Session& session, Wanted wanted) {
    Completion completion(session, std::move(wanted));
    if (!session.decide([&] { return completion.plan(); })) return ExitCode::kDone;
    return completion.carry_out();
}

}  // namespace hb::hactl
