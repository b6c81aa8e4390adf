#include "tests/ha-lab/chaos/campaign.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <stdexcept>

#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/coverage.hpp"
#include "tests/ha-lab/chaos/known_faults.hpp"
#include "tests/ha-lab/chaos/shares.hpp"
#include "tests/ha-lab/chaos/storage.hpp"
#include "tests/ha-lab/chaos/story.hpp"
#include "tests/ha-lab/chaos/workers.hpp"
#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::chaos {
namespace {

// A campaign of this length has to play every kind of step.
constexpr unsigned kMinutesOfLongRun = 10;

struct NamedTheme {
    std::string_view name;
    Theme theme;
};
constexpr std::array kThemes = {
    NamedTheme{"any", Theme::kAny},         NamedTheme{"plain", Theme::kPlain},
    NamedTheme{"cut", Theme::kCut},         NamedTheme{"rollback", Theme::kRollback},
    NamedTheme{"rescue", Theme::kRescue},   NamedTheme{"strain", Theme::kStrain},
    NamedTheme{"fencing", Theme::kFencing}, NamedTheme{"planned", Theme::kPlanned}};

// Returns why the workload cannot run here, or nothing.
std::string cannot_run(const Workload& workload, const CampaignOptions& options,
                       const Programs& programs) {
    if ((workload.has_disk && !programs.are_at_least(kVersionWithSelfTests)) ||
        (workload.has_drains && !programs.are_at_least(kVersionWithDrains)))
        return options.programs + " is too old for it";
    if (!workload.has_database || options.only_plan) return {};
    if (!programs.are_at_least(kVersionWithData)) return options.programs + " has no hb-postgresql";
    return lab::ReplicatedPostgresql::cannot_run(lab::Arbiter::kNone);
}

std::string_view workload_of(const Profile& profile) {
    const auto is_its = [&](const Workload& workload) {
        return workload.suits(profile) && workload.has_database == profile.has_database &&
               workload.has_drains == profile.has_drains;
    };
    return std::ranges::find_if(kWorkloads, is_its)->name;
}

// The plans that the options ask for: each seed with each profile and each workload.
class Agenda {
  public:
    // Throws std::invalid_argument, with words for the user.
    explicit Agenda(const CampaignOptions& options)
        : options_(options), programs_(options.programs), left_out_(options.without) {
        const std::string_view seeds = options.seeds;
        const std::size_t dots = seeds.find("..");
        seed_ = number(seeds.substr(0, dots));
        last_ = dots == std::string_view::npos ? seed_ : number(seeds.substr(dots + 2));
        if (last_ < seed_) throw std::invalid_argument("the last seed is less than the first");
        theme_ = named(kThemes, options.theme, "theme").theme;
        for (const std::string& name : options.without)
            named(kinds(), name, "kind of step");
        for (const std::string& name : options.first)
            named(kinds(), name, "kind of step");
        for (const Kind& kind : kinds())
            if (!programs_.are_at_least(kind.since) ||
                (kind.has(kHangsPath) && !options.only_plan && !Storage::can_hang()))
                left_out_.emplace_back(kind.name);
        for (const Workload& workload : chosen(kWorkloads, options.workloads, "workload")) {
            if (const std::string why = cannot_run(workload, options, programs_); !why.empty()) {
                if (!options.workloads.empty()) throw std::invalid_argument(why);
                fmt::print(stderr, "The workload {} is left out: {}\n", workload.name, why);
                continue;
            }
            for (const Profile& profile : chosen(kProfiles, options.profiles, "profile"))
                if (workload.suits(profile) &&
                    (!options.profiles.empty() || programs_.are_at_least(kVersionWithData) ||
                     !(profile.changes_nodes || profile.is_routed)))
                    profiles_.push_back(workload.on(profile));
        }
        if (profiles_.empty()) throw std::invalid_argument("no workload suits these profiles");
    }

    [[nodiscard]] bool is_done() const { return seed_ > last_; }

    [[nodiscard]] const Profile& next_profile() const { return profiles_[turn_]; }
    [[nodiscard]] Coverage coverage() const { return {profiles_, left_out_}; }

    // The history begins with a round for each of these kinds.
    Job take(std::vector<std::string> first = {}) {
        first.insert(first.end(), options_.first.begin(), options_.first.end());
        const Profile& profile = next_profile();
        Job job{fmt::format("{}-{}-{}", profile.name, workload_of(profile), seed_),
                without(beginning_with(make_plan(profile, seed_, options_.rounds, theme_), first),
                        left_out_),
                programs_, command_for(profile, first)};
        turn_ = (turn_ + 1) % profiles_.size();
        if (turn_ == 0) ++seed_;
        return job;
    }

  private:
    [[nodiscard]] std::string command_for(const Profile& profile,
                                          const std::vector<std::string>& first) const {
        std::string command =
            fmt::format("ha-lab chaos --profile {} --workload {} --seeds {} --rounds {}",
                        profile.name, workload_of(profile), seed_, options_.rounds);
        if (theme_ != Theme::kAny) command += " --theme " + options_.theme;
        if (!options_.programs.empty()) command += " --programs " + options_.programs;
        if (!first.empty()) command += fmt::format(" --first {}", fmt::join(first, " "));
        if (!options_.without.empty())
            command += fmt::format(" --without {}", fmt::join(options_.without, " "));
        return command;
    }

    static std::uint32_t number(std::string_view text) {
        std::uint32_t value = 0;
        const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
        if (error != std::errc() || end != text.end())
            throw std::invalid_argument("--seeds wants a number, or two such as 1..100");
        return value;
    }

    template <typename Rows>
    static Rows::value_type named(const Rows& rows, const std::string& name, const char* what) {
        std::vector<std::string_view> names;
        for (const auto& row : rows) {
            if (row.name == name) return row;
            names.push_back(row.name);
        }
        throw std::invalid_argument(
            fmt::format("there is no {} '{}'; there are: {}", what, name, fmt::join(names, ", ")));
    }

    template <typename Rows>
    static std::vector<typename Rows::value_type> chosen(const Rows& rows,
                                                         const std::vector<std::string>& names,
                                                         const char* what) {
        std::vector<typename Rows::value_type> found;
        for (const std::string& name : names)
            found.push_back(named(rows, name, what));
        if (names.empty()) found.assign(rows.begin(), rows.end());
        return found;
    }

    const CampaignOptions& options_;
    Programs programs_;
    std::vector<std::string> left_out_;
    Theme theme_ = Theme::kAny;
    std::vector<Profile> profiles_;
    std::uint64_t seed_ = 0;
    std::uint64_t last_ = 0;
    std::size_t turn_ = 0;
};

using RoundsByWorkload = std::map<std::string_view, unsigned>;

unsigned sum_of(const RoundsByWorkload& all) {
    unsigned sum = 0;
    for (const auto& [workload, rounds] : all)
        sum += rounds;
    return sum;
}

class Campaign {
  public:
    Campaign(Agenda& agenda, const CampaignOptions& options)
        : agenda_(agenda), options_(options), coverage_(agenda.coverage()) {}

    int run() {
        while (has_more() || workers_.busy() > 0) {
            if (!has_more() || workers_.busy() >= options_.jobs)
                count(workers_.collect());
            else if (is_long() && 3 * clock_.now() > std::chrono::minutes(options_.minutes))
                workers_.start(agenda_.take(coverage_.take_turn(agenda_.next_profile())));
            else
                workers_.start(agenda_.take());
        }
        return conclude();
    }

  private:
    [[nodiscard]] bool is_long() const {
        return options_.minutes >= kMinutesOfLongRun && options_.theme == kThemes.front().name;
    }

    [[nodiscard]] bool has_more() const {
        return !agenda_.is_done() &&
               (options_.histories == 0 ||
                histories_.passed + histories_.failed + not_played_ + workers_.busy() <
                    options_.histories) &&
               (options_.minutes == 0 || clock_.now() < std::chrono::minutes(options_.minutes));
    }

    void count(const Outcome& outcome) {
        const Tally& one = outcome.rounds;
        rounds_ = {rounds_.passed + one.passed, rounds_.failed + one.failed,
                   rounds_.not_judged + one.not_judged};
        coverage_.note(outcome.kinds);
        const std::string_view workload = workload_of(outcome.job.plan.profile);
        rounds_played_[workload] += one.all();
        for (const auto& [name, rounds] : outcome.limits)
            limits_[name][workload] += rounds;
        const auto say = [&](unsigned& counter, std::string_view word) {
            ++counter;
            fmt::print("{}: {}: {}\n", word, outcome.job.name, outcome.summary);
        };
        if (!outcome.is_played)
            say(not_played_, "not played");
        else if (one.failed > 0)
            say(histories_.failed, "failed");
        else if (one.not_judged > 0)
            say(histories_.not_judged, "not judged");
        else
            say(histories_.passed, "passed");
        if (!outcome.is_played || one.failed > 0 || options_.all_stories)
            outcome.tell(options_.logs);
    }

    [[nodiscard]] std::vector<std::string> shortcomings() const {
        std::vector<std::string> all;
        if (!rounds_.has_judged(options_.least_judged))
            all.push_back(fmt::format("fewer than {} % of the rounds were judged; lower --jobs",
                                      options_.least_judged));
        if (histories_.passed + histories_.failed < options_.histories)
            all.push_back(
                fmt::format("fewer than {} histories were judged; give more seeds or time",
                            options_.histories));
        if (const std::vector<std::string> missing = coverage_.missing();
            is_long() && !missing.empty())
            all.push_back(
                fmt::format("these kinds of step were never played: {}", fmt::join(missing, " ")));
        for (const auto& [name, by_workload] : limits_)
            if (const unsigned rounds = sum_of(by_workload); rounds > ceiling_of(name))
                all.push_back(
                    fmt::format("the limit '{}' was met in {} rounds, and its ceiling is {}", name,
                                rounds, ceiling_of(name)));
        return all;
    }

    // The shares are those of a whole workload, so a choice of steps or clusters has no ceiling.
    [[nodiscard]] std::uint64_t ceiling_of(const std::string& name) const {
        if (options_.theme != kThemes.front().name || !options_.profiles.empty() ||
            !options_.first.empty() || !options_.programs.empty())
            return std::numeric_limits<std::uint64_t>::max();
        double expected = 0;
        for (const lab::Shares& shares : kRecordedShares)
            if (const auto played = rounds_played_.find(shares.name);
                played != rounds_played_.end())
                expected += shares.expected(name, played->second);
        return lab::ceiling_for(expected);
    }

    [[nodiscard]] int conclude() const {
        for (const auto& [name, by_workload] : limits_)
            for (const auto& [workload, rounds] : by_workload)
                fmt::print("limit: {}: {} of {} rounds with {}\n", name, rounds,
                           rounds_played_.at(workload), workload);
        fmt::print("kinds of step: {} of {} played\n", coverage_.due() - coverage_.missing().size(),
                   coverage_.due());
        for (const auto& [label, tally] :
             {std::pair{"rounds", rounds_}, std::pair{"histories", histories_}})
            fmt::print("{}: {} passed, {} failed, {} not judged\n", label, tally.passed,
                       tally.failed, tally.not_judged);
        const std::vector<std::string> lacks = shortcomings();
        for (const std::string& lack : lacks)
            fmt::print("failed: {}\n", lack);
        fmt::print("{} passed, {} failed\n", histories_.passed,
                   histories_.failed + not_played_ + lacks.size());
        if (histories_.failed == 0 && not_played_ > 0) return kExitNotPlayed;
        return histories_.failed == 0 && lacks.empty() ? 0 : kExitFailed;
    }

    Agenda& agenda_;
    const CampaignOptions& options_;
    Clock clock_;
    Workers workers_;
    Coverage coverage_;
    Tally histories_;
    Tally rounds_;
    unsigned not_played_ = 0;
    RoundsByWorkload rounds_played_;
    std::map<std::string, RoundsByWorkload> limits_;  // the rounds that have met each
};

}  // namespace

int run_campaign(const CampaignOptions& options) {
    try {
        if (!options.known_faults.empty()) return find_known_faults(options);
        Agenda agenda(options);
        if (!options.only_plan) return Campaign(agenda, options).run();
        while (!agenda.is_done()) {
            const Job job = agenda.take();
            fmt::print("{}, auto_failback {}, handover {} s\n{}", job.name,
                       job.plan.auto_failback ? "on" : "off", job.plan.profile.handover / 1s,
                       tell_plan(job.plan));
        }
        return 0;
    } catch (const std::invalid_argument& e) {
        fmt::print(stderr, "ha-lab: {}\n", e.what());
        return kExitUsage;
    }
}

}  // namespace hb::chaos
