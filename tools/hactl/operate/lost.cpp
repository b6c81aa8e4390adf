// `hactl lost`: makes sure that hosts are off, shows what waits for them, asks once, and goes on
// without them. Each step can be repeated, so a second call finishes an interrupted one.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/host/load.hpp"
#include "common/status/remedies.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/frame/usage.hpp"
#include "tools/hactl/operate/commands.hpp"
#include "tools/hactl/operate/lost_plan.hpp"
#include "tools/hactl/operate/sign_of_life.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

bool may_lose_data(const ipc::AdminRequest& request) {
    return request.kind == ipc::RequestKind::kDataForce;
}

class LostCommand {
  public:
    explicit LostCommand(const Session& session) : session_(session) {}

    void run() {
        prepare();
        // A host that is back leaves nothing to finish, and the command is refused from then on.
        if (!session_.dry_run && is_any_back() && unfinished(session_, note().command))
            forget_errand(session_, note().task);
        if (!session_.decide([this] { return plan(); })) return;
        take_steps();
        finish();
    }

  private:
    [[nodiscard]] config::ErrandNote note() const { return {"lost", "lost " + names()}; }
    [[nodiscard]] bool is_any_back() const {
        return std::ranges::any_of(status_.nodes, [this](const NodeSummary& node) {
            return node.in_view && std::ranges::contains(names_, node.name);
        });
    }
    [[nodiscard]] std::string names() const { return fmt::format("{}", fmt::join(names_, " ")); }
    [[nodiscard]] GroupSummary group(const GroupName& name) const {
        const auto found = std::ranges::find(status_.groups, name, &GroupSummary::name);
        return found == status_.groups.end() ? GroupSummary{.name = name} : *found;
    }
    [[nodiscard]] Duration patience() const { return session_.patience(); }
    [[nodiscard]] bool await(Duration most, const std::function<bool()>& holds) {
        const auto goal = [&](const ClusterStatus& now) {
            status_ = now;
            return holds();
        };
        return session_.await(most, goal).has_value();
    }
    [[nodiscard]] bool risks_data() const {
        return std::ranges::any_of(plan_.requests, may_lose_data) || !plan_.doubted.empty();
    }
    // The rollback of a change may give the nodes other numbers, so they are kept by name.
    [[nodiscard]] NodeSet lost() const {
        NodeSet all;
        for (std::size_t r = 0; r < status_.nodes.size(); ++r)
            if (std::ranges::contains(names_, status_.nodes[r].name)) all.insert(node_id(r));
        return all;
    }

    void prepare() {
        status_ = session_.status();
        for (const std::string& word : session_.names)
            names_.push_back(name_of(status_, must(control::find_node(status_, word))));
        loaded_ = config::load_directory(session_.config_dir, own_node(status_).name);
        if (!status_.view)
            fmt::print("This node has just started, and listens for its peers for up to {}.\n",
                       people_time(loaded_.settings.initdead));
    }

    // A plan that is made before the agents and drivers have answered would force needlessly.
    [[nodiscard]] bool has_examined_itself() const {
        const auto is_undecided = [](const GroupSummary& each) {
            return each.by_node.empty() || each.cause.kind == CauseKind::kAsking;
        };
        return status_.installed && std::ranges::none_of(status_.groups, is_undecided) &&
               has_all_reports(status_);
    }

    void look() {
        if (!await(loaded_.settings.initdead + patience(),
                   [this] { return has_examined_itself(); }))
            refuse("this node has not finished starting; see 'hactl status'");
        plan_ = plan_without(status_, lost());
        refuse_if(plan_.refusal);
        if (session_.force) return;
        const std::string sign = sign_of_life(loaded_, session_.config_dir, status_, lost());
        if (!sign.empty())
            refuse(fmt::format(
                "{0}, so {1} seems to be running. Switch it off, or start ha-suite there. If "
                "another machine answers in its place, add --force",
                sign, names()));
    }

    // The plan may change while the admin thinks, but it must not come to risk more data.
    void expect_no_new_risk() const {
        const auto is_agreed = [&](const ipc::AdminRequest& request) {
            return !may_lose_data(request) || std::ranges::contains(shown_->requests, request);
        };
        if (!std::ranges::all_of(plan_.requests, is_agreed) ||
            plan_.doubted.size() > shown_->doubted.size())
            refuse("the state of the data has changed in the meantime; run the command again");
    }

    [[nodiscard]] Plan plan() {
        look();
        if (shown_) {
            expect_no_new_risk();
            return {.terms = names()};
        }
        shown_ = plan_;
        const std::string steps = steps_in_words();
        if (risks_data() && !session_.accepts_data_loss) {
            fmt::print("{}", steps);
            refuse(
                fmt::format("acknowledged writes may be lost, so nothing was changed. Bring {0} "
                            "back if you can. Otherwise run 'hactl lost {0}{1} --accept-data-loss'",
                            names(), session_.force ? " --force" : ""));
        }
        return {.consequences = steps,
                .consent = risks_data() ? Consent::kDataAtStake : Consent::kNeeded,
                .terms = names()};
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
    [[nodiscard]] std::string steps_in_words() const {
        if (plan_.waiting.empty() && !plan_.without_data.empty()) refuse(lack_of_data());
        std::vector<std::string> steps;
        if (plan_.cancels_change)
            steps.emplace_back("The unfinished change of the configuration is rolled back.");
        if (plan_.lacks_quorum) steps.emplace_back("The groups run without a majority of nodes.");
        if (plan_.lacks_vote) steps.emplace_back("The groups do not wait for the witness's vote.");
        for (ipc::AdminRequest request : plan_.requests) {
            request.dry_run = true;
            const std::string answer = session_.request(request);
            if (request.kind == ipc::RequestKind::kActive)
                steps.emplace_back("The standby of this node ends.");
            else if (request.kind == ipc::RequestKind::kMaintenanceOff)
                steps.push_back("The maintenance of " + group(request.group).shown() + " ends.");
            else if (may_lose_data(request) || request.node == status_.self)
                steps.push_back(answer);
        }
        for (const GroupName& name : plan_.waiting)
            steps.push_back(group(name).shown() + " goes back into service.");
        if (!plan_.without_data.empty()) steps.push_back(lack_of_data() + ".");
        for (const GroupName& name : plan_.doubted)
            steps.push_back(
                fmt::format("If the copy of {} becomes usable again, it may start without the "
                            "newest writes of {}.",
                            group(name).shown(), names()));
        std::string text = fmt::format("To go on without {}:\n", names());
        for (const std::string& step : steps)
            text += wrapped(step, "    ").replace(2, 1, "*");
        return text +
               fmt::format("If {} is only cut off, two hosts may then run the same service.\n",
                           names());
    }

    void take_steps() {
        Errand errand(session_, note());
        const auto stop = stop_of([this] {
            if (plan_.cancels_change) cancel();
            // Forced data without the declaration would not start, yet outrank that of the lost
            // node.
            std::optional<Uninterrupted> together;
            if (may_lose_data(plan_.requests.front())) together.emplace();
            carry_out();
        });
        if (!stop) return;
        if (!has_begun_ && stop->code == ExitCode::kRefused) throw Stop(*stop);
        errand.must_finish();
        fail_half_done(*stop, "not all steps to go on without " + names() + " were taken");
    }

    void cancel() {
        const auto own = [this] { return own_node(status_).record; };
        cancel_change(session_, own().change);
        has_begun_ = true;
        if (!await(loaded_.settings.initdead + patience(),
                   [&] { return !is_open(own().change_phase) && status_.view; }))
            fail(ExitCode::kNotYet, "the change is not rolled back yet; run the command again");
        look();
        expect_no_new_risk();
    }

    // The witness may have voted since the plan was made.
    [[nodiscard]] bool needs_force(const GroupName& group) const {
        const LostPlan now = plan_without(status_, lost());
        return now.lacks_vote || std::ranges::any_of(now.requests, [&](const auto& request) {
                   return may_lose_data(request) && request.group == group;
               });
    }

    // A node refuses this while it writes a vote to its disk.
    void force(ipc::AdminRequest request) {
        request.force = true;
        const ClusterStatus before = status_;
        bool is_needed = false;
        std::optional<Stop> refused;
        const bool is_settled = await(std::min<Duration>(patience(), 30s), [&] {
            is_needed = needs_force(request.group);
            refused = is_needed ? stop_of([&] { session_.request(request); }) : std::nullopt;
            return !refused;
        });
        if (refused) throw Stop(*refused);
        has_begun_ = has_begun_ || is_needed;
        const auto is_saved = [&] {
            return !is_needed || is_forced(before, status_, request.group, request.node);
        };
        if (is_settled && await(patience(), is_saved)) return;
        fail(ExitCode::kNotYet,
             "the decision about the data is not saved yet; run the command again");
    }

    void carry_out() {
        const auto are_off = [this] {
            return std::ranges::all_of(status_.nodes, [this](const NodeSummary& node) {
                return node.is_lost || !std::ranges::contains(names_, node.name);
            });
        };
        bool has_declared = false;
        for (const ipc::AdminRequest& request : plan_.requests) {
            if (!may_lose_data(request)) {
                session_.request(request);
                has_begun_ = true;
                has_declared = has_declared || request.kind == ipc::RequestKind::kLost;
                continue;
            }
            if (has_declared && !await(patience(), are_off))
                fail(ExitCode::kNotYet,
                     names() + " is not confirmed to be off; see 'hactl status'");
            force(request);
        }
    }

    // Q14. A witness that has just started listens for the lost node for a deadtime.
    void say_what_holds_it_back() {
        const auto is_barred = [this] { return status_.witness && status_.witness->bars_peer; };
        if (status_.witness && status_.witness->heard)
            std::ignore =
                await(std::min(patience(), 2s + 2 * loaded_.settings.deadtime), is_barred);
        if (is_barred())
            return fmt::print(
                "The witness keeps {0} from starting alone, provided that {0} can reach it.\n",
                names());
        if (status_.witness)
            fmt::print("The witness has not recorded the loss; {}.\n",
                       how_to_record_loss(*status_.witness));
        if (plan_.lacks_quorum || plan_.lacks_vote)
            fmt::print("After a restart of ha-suite or of this host, run this command again.\n");
        if (plan_.lacks_quorum || status_.witness || risks_data())
            fmt::print(
                "Switch {0} on only while it can reach this node. Otherwise it may start "
                "alone, and serve its old data or mount a shared disk.\n",
                names());
    }

    void finish() {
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
                fmt::print("{0} stays stopped until you run 'hactl start {1}'.\n", each.shown(),
                           shell_word(each.shown()));
            else if (!std::ranges::contains(plan_.without_data, each.name))
                left.push_back(each.shown() + " is not in service yet: " + each.reason);
        if (!plan_.without_data.empty()) left.push_back(lack_of_data());
        say_what_holds_it_back();
        for (const std::string& name : names_)
            fmt::print("If {0} is gone for good, run 'hactl node replace {0}'.\n", name);
        if (left.empty()) return;
        fail(ExitCode::kNotYet, fmt::format("{}", fmt::join(left, "\n")));
    }

    const Session& session_;
    std::vector<std::string> names_;
    config::Loaded loaded_;
    ClusterStatus status_;
    LostPlan plan_;
    std::optional<LostPlan> shown_;  // to the admin
    bool has_begun_ = false;
};

}  // namespace

ExitCode run_lost(const Session& session) {
    LostCommand(session).run();
    return ExitCode::kDone;
}

}  // namespace hb::hactl
