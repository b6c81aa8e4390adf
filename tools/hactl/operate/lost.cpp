#include "tools/hactl/operate/lost.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "common/config/host/load.hpp"
#include "common/status/remedies.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/change/change_run.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/frame/uninterrupted.hpp"
#include "tools/hactl/frame/usage.hpp"
#include "tools/hactl/operate/lost_plan.hpp"
#include "tools/hactl/operate/sign_of_life.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

using control::ExitCode;
using control::Outcome;
using control::Trouble;

bool may_lose_data(const ipc::AdminRequest& request) {
    return request.kind == ipc::RequestKind::kDataForce;
}

class LostCommand {
  public:
    explicit LostCommand(const LostOptions& options) : options_(options) {}

    [[nodiscard]] Outcome<void> run() {
        if (auto ready = prepare(); !ready) return ready;
        if (auto seen = look(); !seen) return seen;
        if (auto shown = show_plan(); !shown) return shown;
        if (risks_data() && !options_.accepts_data_loss)
            return refusal(fmt::format(
                "acknowledged writes may be lost, so nothing was changed. Bring {0} back if you "
                "can. Otherwise run 'hactl lost {0}{1} --accept-data-loss'",
                names(), options_.force ? " --force" : ""));
        if (options_.dry_run) return {};
        if (auto agreed = ask_admin(options_.is_sure); !agreed) return agreed;
        // The host may have come back while the admin was thinking.
        const LostPlan agreed = plan_;
        if (auto seen = look_again(agreed); !seen) return seen;
        if (plan_.cancels_change)
            if (auto cancelled = cancel(agreed); !cancelled) return cancelled;
        // Forced data without the declaration would not start, yet outrank that of the lost node.
        auto done = may_lose_data(plan_.requests.front())
                        ? uninterrupted([this] { return carry_out(); })
                        : carry_out();
        if (!done) return done;
        return finish();
    }

  private:
    [[nodiscard]] std::string names() const { return fmt::format("{}", fmt::join(names_, " ")); }
    [[nodiscard]] GroupSummary group(const GroupName& name) const {
        const auto found = std::ranges::find(status_.groups, name, &GroupSummary::name);
        return found == status_.groups.end() ? GroupSummary{.name = name} : *found;
    }
    [[nodiscard]] Duration patience() const { return std::chrono::seconds(options_.timeout); }
    [[nodiscard]] bool await(Duration most, const std::function<bool()>& holds) {
        return await_status(options_.run_dir, most, [&](const ClusterStatus& now) {
            status_ = now;
            return holds();
        });
    }
    [[nodiscard]] bool risks_data() const {
        return std::ranges::any_of(plan_.requests, may_lose_data) || !plan_.doubted.empty();
    }
    // The rollback of a change may give the nodes other numbers, so they are kept by name.
    [[nodiscard]] NodeSet lost() const {
        NodeSet all;
        for (std::size_t r = 0; r < status_.nodes.size(); ++r)
            if (std::ranges::count(names_, status_.nodes[r].name) > 0) all.insert(node_id(r));
        return all;
    }

    [[nodiscard]] Outcome<void> prepare() {
        if (::geteuid() != 0) return refusal("this command must be run as root");
        auto client = control::Client::connect(options_.run_dir);
        const auto status = client ? client->status() : std::unexpected(client.error());
        if (!status) return std::unexpected(status.error());
        for (const std::string& word : options_.nodes) {
            const auto node = control::find_node(*status, word);
            if (!node) return refusal(node.error());
            names_.push_back(name_of(*status, *node));
        }
        loaded_ = config::load_directory(options_.config_dir, name_of(*status, status->self));
        if (!status->view)
            fmt::print("This node has just started, and listens for its peers for up to {}.\n",
                       people_time(loaded_.settings.initdead));
        return {};
    }

    // A plan that is made before the agents and drivers have answered would force needlessly.
    [[nodiscard]] bool has_examined_itself() const {
        const auto is_undecided = [](const GroupSummary& each) {
            return each.by_node.empty() || each.cause.kind == CauseKind::kAsking;
        };
        const auto is_unread = [this](const DataSummary& data) {
            return std::ranges::any_of(data.copies, [this](const CopySummary& copy) {
                return status_.nodes.at(rank(copy.node)).in_view &&
                       (!copy.report || (copy.report->state == CopyState::kUnknown &&
                                         copy.report->problem.empty()));
            });
        };
        return status_.installed && std::ranges::none_of(status_.groups, is_undecided) &&
               std::ranges::none_of(status_.data, is_unread);
    }

    [[nodiscard]] Outcome<void> look() {
        if (!await(loaded_.settings.initdead + patience(),
                   [this] { return has_examined_itself(); }))
            return refusal("this node has not finished starting; see 'hactl status'");
        plan_ = plan_without(status_, lost());
        if (!plan_.refusal.empty()) return refusal(plan_.refusal);
        if (options_.force) return {};
        const std::string sign = sign_of_life(loaded_, options_.config_dir, status_, lost());
        if (!sign.empty())
            return refusal(fmt::format(
                "{0}, so {1} seems to be running. Switch it off, or start ha-suite there. If "
                "another machine answers in its place, add --force",
                sign, names()));
        return {};
    }

    [[nodiscard]] Outcome<void> look_again(const LostPlan& agreed) {
        if (auto seen = look(); !seen) return seen;
        const auto is_agreed = [&](const ipc::AdminRequest& request) {
            return !may_lose_data(request) || std::ranges::count(agreed.requests, request) > 0;
        };
        if (std::ranges::all_of(plan_.requests, is_agreed) &&
            (options_.accepts_data_loss || !risks_data()))
            return {};
        return refusal("the state of the data has changed in the meantime; run the command again");
    }

    [[nodiscard]] std::string lack_of_data() const {
        std::vector<std::string> shown;
        shown.reserve(plan_.without_data.size());
        for (const GroupName& name : plan_.without_data)
            shown.push_back(group(name).shown());
        return fmt::format(
            "{} stays down, because the remaining copy of its data is empty or unusable. Bring {} "
            "back, or restore a backup (for PostgreSQL, see 'hactl help data restore')",
            fmt::join(shown, ", "), names());
    }

    // The nodes themselves say whether they would take each step, and what is at stake.
    [[nodiscard]] Outcome<void> show_plan() const {
        if (plan_.waiting.empty() && !plan_.without_data.empty()) return refusal(lack_of_data());
        std::vector<std::string> steps;
        if (plan_.cancels_change)
            steps.emplace_back("The unfinished change of the configuration is rolled back.");
        if (plan_.lacks_quorum) steps.emplace_back("The groups run without a majority of nodes.");
        if (plan_.lacks_vote) steps.emplace_back("The groups do not wait for the witness's vote.");
        for (ipc::AdminRequest request : plan_.requests) {
            request.dry_run = true;
            const auto answer = ask_suite(options_.run_dir, request);
            if (!answer) return std::unexpected(answer.error());
            if (request.kind == ipc::RequestKind::kActive)
                steps.emplace_back("The standby of this node ends.");
            else if (request.kind == ipc::RequestKind::kMaintenanceOff)
                steps.push_back("The maintenance of " + group(request.group).shown() + " ends.");
            else if (may_lose_data(request) || request.node == status_.self)
                steps.push_back(*answer);
        }
        for (const GroupName& name : plan_.waiting)
            steps.push_back(group(name).shown() + " goes back into service.");
        if (!plan_.without_data.empty()) steps.push_back(lack_of_data() + ".");
        for (const GroupName& name : plan_.doubted)
            steps.push_back(
                fmt::format("If the copy of {} becomes usable again, it may start without the "
                            "newest writes of {}.",
                            group(name).shown(), names()));
        fmt::print("To go on without {}:\n", names());
        for (const std::string& step : steps)
            fmt::print("{}", wrapped(step, "    ").replace(2, 1, "*"));
        fmt::print("If {} is only cut off, two hosts may then run the same service.\n", names());
        return {};
    }

    [[nodiscard]] Outcome<void> cancel(const LostPlan& agreed) {
        const auto own = [this] { return status_.nodes.at(rank(status_.self)).record; };
        if (auto asked = ask_to_cancel(options_.run_dir, own().change); !asked) return asked;
        if (!await(loaded_.settings.initdead + patience(),
                   [&] { return !is_open(own().change_phase) && status_.view; }))
            return std::unexpected(Trouble{
                ExitCode::kNotYet, "the change is not rolled back yet; run the command again"});
        return look_again(agreed);
    }

    // The witness may have voted since the plan was made.
    [[nodiscard]] bool needs_force(const GroupName& group) const {
        const LostPlan now = plan_without(status_, lost());
        return now.lacks_vote || std::ranges::any_of(now.requests, [&](const auto& request) {
                   return may_lose_data(request) && request.group == group;
               });
    }

    // A node refuses this while it writes a vote to its disk.
    [[nodiscard]] Outcome<void> force(ipc::AdminRequest request) {
        request.force = true;
        const ClusterStatus before = status_;
        std::optional<Outcome<std::string>> answer;
        const bool is_settled = await(std::min<Duration>(patience(), 30s), [&] {
            answer.reset();
            if (needs_force(request.group)) answer = ask_suite(options_.run_dir, request);
            return !answer || answer->has_value();
        });
        if (answer && !answer->has_value()) return std::unexpected(answer->error());
        const auto is_saved = [&] {
            return !answer || is_forced(before, status_, request.group, request.node);
        };
        if (is_settled && await(patience(), is_saved)) return {};
        return std::unexpected(
            Trouble{ExitCode::kNotYet,
                    "the decision about the data is not saved yet; run the command again"});
    }

    [[nodiscard]] Outcome<void> carry_out() {
        const auto are_off = [this] {
            return std::ranges::all_of(status_.nodes, [this](const NodeSummary& node) {
                return node.is_lost || std::ranges::count(names_, node.name) == 0;
            });
        };
        bool has_declared = false;
        for (const ipc::AdminRequest& request : plan_.requests) {
            if (!may_lose_data(request)) {
                if (const auto done = ask_suite(options_.run_dir, request); !done)
                    return std::unexpected(done.error());
                has_declared = has_declared || request.kind == ipc::RequestKind::kLost;
                continue;
            }
            if (has_declared && !await(patience(), are_off))
                return std::unexpected(
                    Trouble{ExitCode::kNotYet,
                            names() + " is not confirmed to be off; see 'hactl status'"});
            if (auto forced = force(request); !forced) return forced;
        }
        return {};
    }

    // Q14. A witness that has just started listens for the lost node for a deadtime.
    void say_what_holds_it_back() {
        const auto is_barred = [this] { return status_.witness && status_.witness->bars_peer; };
        if (status_.witness && status_.witness->heard)
            std::ignore =
                await(std::min(patience(), 2s + 2 * loaded_.settings.deadtime), is_barred);
        if (is_barred())
            return fmt::print(
                "The witness keeps {0} from starting alone, provided that {0} can reach it and "
                "runs ha-suite 0.3.0 or later.\n",
                names());
        if (status_.witness)
            fmt::print("The witness has not recorded the loss; {}.\n",
                       how_to_record_loss(*status_.witness));
        if (plan_.lacks_quorum || plan_.lacks_vote)
            fmt::print("After a restart of ha-suite or of this host, run this command again.\n");
        if (plan_.lacks_quorum || status_.witness || risks_data())
            fmt::print(
                "Switch {0} on only while it can reach this node. Otherwise it may start "
                "alone, and serve its old data.\n",
                names());
    }

    [[nodiscard]] Outcome<void> finish() {
        const auto is_decided = [this](const GroupName& name) {
            return goes_on(status_, name) || group(name).state == GroupState::kFailed;
        };
        std::ignore =
            await(patience(), [&] { return std::ranges::all_of(plan_.waiting, is_decided); });
        std::vector<std::string> left;
        for (const GroupSummary& each : status_.groups)
            if (goes_on(status_, each.name) && each.owner)
                fmt::print("{} runs on {}.\n", each.shown(), name_of(status_, *each.owner));
            else if (each.is_stopped)
                fmt::print("{0} stays stopped until you run 'hactl start {0}'.\n", each.shown());
            else if (std::ranges::count(plan_.without_data, each.name) == 0)
                left.push_back(each.shown() + " is not in service yet: " + each.reason);
        if (!plan_.without_data.empty()) left.push_back(lack_of_data());
        say_what_holds_it_back();
        for (const std::string& name : names_)
            fmt::print("If {0} is gone for good, run 'hactl node replace {0}'.\n", name);
        if (left.empty()) return {};
        return std::unexpected(
            Trouble{ExitCode::kNotYet, fmt::format("{}", fmt::join(left, "\n"))});
    }

    const LostOptions& options_;
    std::vector<std::string> names_;
    config::Loaded loaded_;
    ClusterStatus status_;
    LostPlan plan_;
};

}  // namespace

ExitCode run_lost(const LostOptions& options) {
    const Outcome<void> done = LostCommand(options).run();
    if (done) return ExitCode::kDone;
    std::fflush(stdout);
    fmt::print(stderr, "hactl lost: {}\n", done.error().text);
    return done.error().code;
}

}  // namespace hb::hactl
