#include "tools/hactl/frame/session.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <iostream>
#include <set>
#include <thread>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/values.hpp"
#include "common/net/local_interfaces.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/data_problems.hpp"
#include "common/status/incident.hpp"
#include "tools/control/subscription.hpp"
#include "tools/hactl/frame/terminal.hpp"

namespace hb::hactl {
namespace {

bool admin_agrees(Consent consent) {
    std::fflush(stdout);
    fmt::print(stderr, "Type yes to continue{}: ",
               consent == Consent::kDataAtStake ? " (in full, because data may be lost)" : "");
    std::string answer;
    std::getline(std::cin, answer);
    return is_consent(answer, consent);
}

// A database may need longer than any default limit, so that limit counts the time without
// progress. The admin sees now and then how far the work is.
control::HasAdvanced watch_databases(const Options& options) {
    static constexpr Duration kBetweenLines = 10s;
    return [&options, seen = std::vector<DataWork>(),
            next_line = runtime::now() + 2s](const ClusterStatus& now) mutable {
        std::vector<DataWork> all;
        std::string lines;
        for (const DataSummary& data : now.data)
            for (const CopySummary& copy : data.copies) {
                // No command waits for a new copy.
                if (!copy.report || copy.report->work.phase.empty() ||
                    copy.report->state == CopyState::kRebuilding)
                    continue;
                all.push_back(copy.report->work);
                lines += fmt::format("{} on {}: {}\n", shown_name(now, data),
                                     now.nodes.at(rank(copy.node)).name, describe(all.back()));
            }
        if (!all.empty() && !options.json && runtime::now() >= next_line) {
            std::fputs(lines.c_str(), stderr);
            next_line = runtime::now() + kBetweenLines;
        }
        return std::exchange(seen, all) != all && !options.is_timeout_given;
    };
}

// A drain has a deadline of its own, so its beginning and its end count as progress too.
control::HasAdvanced watch_progress(const Options& options, const control::Wish& wish) {
    return [&options, &wish, databases = watch_databases(options),
            seen = std::set<std::string>()](const ClusterStatus& now) mutable {
        std::set<std::string> draining;
        for (const GroupSummary& group : now.groups)
            if (wish.awaits_drain(group)) draining.insert(group.shown());
        const std::set<std::string> before = std::exchange(seen, draining);
        const bool is_news = before != draining;
        std::erase_if(draining, [&](const std::string& group) { return before.contains(group); });
        if (!options.json && !draining.empty())
            fmt::print(stderr, "Waiting until the open connections of {} have finished.\n{}",
                       fmt::join(draining, ", "), note_on_drained_login());
        return databases(now) || (is_news && !options.is_timeout_given);
    };
}

}  // namespace

bool Session::decide(const std::function<Plan()>& make_plan) const {
    const Plan plan = make_plan();
    bool asks = plan.consent != Consent::kNone && !is_sure;
    if (plan.consent == Consent::kOnTerminal) {
        asks = is_attended() && !plan.consequences.empty();
        if (asks || (dry_run && !json)) fmt::print(stderr, "{}", plan.consequences);
    } else {
        fmt::print("{}", plan.consequences);
    }
    if (dry_run && !plan.would.empty())
        fmt::print("Dry run: {}. Nothing has changed.\n", plan.would);
    std::fflush(stdout);
    if (dry_run || !asks) return !dry_run;
    expect_admin();
    if (!admin_agrees(plan.consent)) fail(ExitCode::kRefused, "nothing was changed");
    if (const Plan now = make_plan();
        now.terms.value_or(now.consequences) != plan.terms.value_or(plan.consequences))
        refuse("the cluster or its files have changed in the meantime; run the command again");
    return true;
}

bool Session::wants(const std::string& offer, Consent consent) const {
    if (!is_attended()) return false;
    std::fflush(stdout);
    fmt::print(stderr, "{}\n", offer);
    return admin_agrees(consent);
}

bool Session::is_attended() const {
    return !is_sure && !json && has_terminal();
}

void Session::expect_admin() const {
    if (!is_sure && !dry_run && ::isatty(STDIN_FILENO) != 1)
        fail(ExitCode::kRefused,
             "nothing was changed, because this command needs your confirmation; run it again "
             "with --yes");
}

control::Client Session::suite() const {
    return must(control::Client::connect(run_dir));
}

ClusterStatus Session::status() const {
    return must(suite().status());
}

std::optional<ClusterStatus> Session::status_if_running() const {
    auto client = control::Client::connect(run_dir);
    if (!client && client.error().code == ExitCode::kNotRunning && !client.error().denied)
        return std::nullopt;
    return must(must(std::move(client)).status());
}

ClusterStatus Session::reported_status() const {
    if (ClusterStatus now = status(); has_all_reports(now)) return now;
    fmt::print(stderr, "Waiting for the nodes to report their state.\n");
    std::optional<ClusterStatus> reported = await(patience(), has_all_reports);
    if (!reported) refuse("not all nodes have reported their state yet; see 'hactl status'");
    return std::move(*reported);
}

std::string Session::request(const ipc::AdminRequest& wanted) const {
    const ipc::AdminAnswer answer = must(suite().request(wanted));
    if (!answer.ok) refuse(answer.text);
    return answer.text;
}

std::optional<ClusterStatus> Session::await(Duration most, const Goal& goal) const {
    std::optional<ClusterStatus> now;
    const auto is_reached = [&] {
        now = control::present_status(run_dir);
        return now && goal(*now);
    };
    if (!poll_until(most, is_reached)) now.reset();
    return now;
}

bool Session::await_database(const Goal& goal) const {
    const control::HasAdvanced has_advanced = watch_databases(*this);
    bool is_reached = false;
    const auto has_news = [&](const ClusterStatus& now) {
        is_reached = goal(now);
        return is_reached || has_advanced(now);
    };
    while (!is_reached && await(patience(), has_news)) {
    }
    return is_reached;
}

void Session::await_wish(const ipc::AdminRequest& wanted, const ClusterStatus& before,
                         Duration most) const {
    std::fflush(stdout);
    const control::Wish wish(wanted, before, waits_drained);
    const control::Waited waited =
        must(control::wait_for(run_dir, wish, most, watch_progress(*this, wish)));
    if (waited.missing.empty()) return;
    if (!waited.failed.empty()) fail(ExitCode::kNotYet, waited.failed);
    fail(ExitCode::kNotYet,
         fmt::format("the request was accepted, but did not complete within {}. The current state "
                     "is:\n  {}\nRun 'hactl status' to see whether the request completes later.",
                     people_time(most), fmt::join(waited.missing, "\n  ")));
}

bool poll_until(Duration most, const std::function<bool()>& holds, Duration pause) {
    std::fflush(stdout);
    for (const MonoTime end = runtime::now() + most; !holds(); std::this_thread::sleep_for(pause))
        if (runtime::now() >= end) return false;
    return true;
}

std::string note_on_drained_login() {
    const char* const login = std::getenv("SSH_CONNECTION");  // CLIENT PORT SERVER PORT
    const std::vector<std::string_view> words = split(login == nullptr ? "" : login, ' ');
    const auto address = words.size() > 2 ? IpAddress::parse(words[2]) : std::nullopt;
    if (!address) return {};
    for (const LocalInterface& one :
         read_local_interfaces().value_or(std::vector<LocalInterface>()))
        if (one.name.starts_with(kDrainInterface) &&
            std::ranges::contains(one.addresses, *address, &LocalAddress::address))
            return fmt::format(
                "This SSH session is one of those connections, and will be cut at the deadline. "
                "Log out, and log in to this host's own address instead of {}.\n",
                address->to_string());
    return {};
}

void expect_root() {
    if (::geteuid() != 0) refuse("this command must be run as root");
}

void expect_no_change(const ClusterStatus& status) {
    if (is_open(own_node(status).record.change_phase))
        refuse("a cluster-wide configuration change is still in progress");
}

bool is_consent(const std::string& answer, Consent consent) {
    const std::string word = config::to_lower(answer.substr(0, answer.find_last_not_of(" \r") + 1));
    return word == "yes" || (word == "y" && consent != Consent::kDataAtStake);
}

bool has_all_reports(const ClusterStatus& status) {
    const auto is_unread = [&](const CopySummary& copy) {
        return status.nodes.at(rank(copy.node)).in_view &&
               (!copy.report ||
                (copy.report->state == CopyState::kUnknown && copy.report->problem.empty()));
    };
    return status.view && std::ranges::none_of(status.data, [&](const DataSummary& data) {
               return std::ranges::any_of(data.copies, is_unread);
           });
}

}  // namespace hb::hactl
