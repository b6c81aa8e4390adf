#include "tools/ha-lab/chaos/campaign.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <thread>

#include "tests/lab/lab.hpp"
#include "tests/lab/replicated_postgresql.hpp"
#include "tools/ha-lab/chaos/clock.hpp"
#include "tools/ha-lab/chaos/player.hpp"
#include "tools/ha-lab/chaos/story.hpp"

namespace hb::chaos {
namespace {

// Building a lab keeps a processor busy for a moment. Many at once would stall each other.
constexpr Time kBetweenBeginnings = 500ms;
constexpr Time kBetweenDatabases = 2s;

struct NamedTheme {
    std::string_view name;
    Theme theme;
};
constexpr std::array kThemes = {NamedTheme{"any", Theme::kAny}, NamedTheme{"plain", Theme::kPlain},
                                NamedTheme{"cut", Theme::kCut},
                                NamedTheme{"rollback", Theme::kRollback}};

// Returns why the workload cannot run here, or nothing.
std::string cannot_run(const Workload& workload, const CampaignOptions& options) {
    if (!workload.has_database || options.only_plan) return {};
    if (!options.programs.empty() &&
        !std::filesystem::exists(options.programs + "/usr/lib/ha-suite/hb-postgresql"))
        return options.programs + " has no hb-postgresql";
    return lab::ReplicatedPostgresql::cannot_run(lab::Arbiter::kNone);
}

// The plans that the options ask for: each seed with each profile and each workload.
class Agenda {
  public:
    // Throws std::invalid_argument, with words for the user.
    explicit Agenda(const CampaignOptions& options) : options_(options) {
        const std::string_view seeds = options.seeds;
        const std::size_t dots = seeds.find("..");
        seed_ = number(seeds.substr(0, dots));
        last_ = dots == std::string_view::npos ? seed_ : number(seeds.substr(dots + 2));
        if (last_ < seed_) throw std::invalid_argument("the last seed is less than the first");
        theme_ = named(kThemes, options.theme, "theme").theme;
        for (const std::string& name : options.without)
            named(kinds(), name, "kind of step");
        lab::Lab::check_programs(options.programs);
        for (const Workload& workload : chosen(kWorkloads, options.workloads, "workload")) {
            if (const std::string why = cannot_run(workload, options); !why.empty()) {
                if (!options.workloads.empty()) throw std::invalid_argument(why);
                fmt::print(stderr, "The workload {} is left out: {}\n", workload.name, why);
                continue;
            }
            for (const Profile& profile : chosen(kProfiles, options.profiles, "profile"))
                profiles_.push_back(profile.with_database(workload.has_database));
        }
    }

    [[nodiscard]] bool is_done() const { return seed_ > last_; }

    Plan take() {
        const Plan plan = make_plan(profiles_[turn_], seed_, options_.rounds, theme_);
        turn_ = (turn_ + 1) % profiles_.size();
        if (turn_ == 0) ++seed_;
        return without(plan, options_.without);
    }

  private:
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
    Theme theme_ = Theme::kAny;
    std::vector<Profile> profiles_;
    std::uint64_t seed_ = 0;
    std::uint64_t last_ = 0;
    std::size_t turn_ = 0;
};

std::string_view workload_of(const Plan& plan) {
    return std::ranges::find(kWorkloads, plan.profile.has_database, &Workload::has_database)->name;
}

std::string title_of(const Plan& plan) {
    return fmt::format("{}, {}, seed {}", plan.profile.name, workload_of(plan), plan.seed);
}

std::string command_for(const Plan& plan, std::size_t rounds, const CampaignOptions& options) {
    std::string command =
        fmt::format("ha-lab chaos --profile {} --workload {} --seeds {} --rounds {}",
                    plan.profile.name, workload_of(plan), plan.seed, rounds);
    if (options.theme != kThemes.front().name) command += " --theme " + options.theme;
    if (!options.programs.empty()) command += " --programs " + options.programs;
    if (!options.without.empty())
        command += fmt::format(" --without {}", fmt::join(options.without, " "));
    return command;
}

std::string report_on(const Plan& plan, const History& history, const CampaignOptions& options) {
    const Record& record = history.record;
    const std::string story = tell_history(record, history.violations);
    if (history.violations.empty()) {
        const unsigned stalled = tally_rounds(record, {}).not_judged;
        return fmt::format(
            "{}: {}: {} steps, {}{} s{}\n{}", stalled == 0 ? "passed" : "not judged",
            title_of(plan), record.acts.size(),
            plan.profile.has_database ? fmt::format("{} commits, ", record.commits.size()) : "",
            record.rounds.back().span.until / 1s,
            stalled == 0 ? "" : fmt::format("; rounds in which the machine stalled: {}", stalled),
            options.all_stories ? story : "");
    }
    const Violation& first = history.violations.front();
    std::string report = fmt::format(
        "failed: {}: {}: {}\n{}  To play it again: {}\n", title_of(plan), first.judge, first.text,
        story, command_for(plan, std::max<std::size_t>(record.rounds.size(), 2) - 1, options));
    if (options.logs.empty()) return report;
    const std::string path = fmt::format("{}/{}-{}-{}.log", options.logs, plan.profile.name,
                                         workload_of(plan), plan.seed);
    const bool is_kept = (std::ofstream(path) << report << "\n"
                                              << history.log << std::flush)
                             .good();
    return report +
           fmt::format("  The log {} {}\n", is_kept ? "is in" : "cannot be written to", path);
}

struct Job {
    Plan plan;
    lab::Fd report;  // a file, so that the reports of several histories do not mix
    lab::Fd tally;
};

[[noreturn]] void work(const Job& job, const CampaignOptions& options) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    // Linux may share the processors among sessions, and each process of PostgreSQL has its own. In
    // one session, all players and their stall watches together would get a single share.
    ::setsid();
    ::dup2(job.report.get(), STDOUT_FILENO);
    const History history = play(job.plan, options.programs);
    fmt::print("{}", report_on(job.plan, history, options));
    std::fflush(stdout);
    const Tally tally = tally_rounds(history.record, history.violations);
    ::_exit(::write(job.tally.get(), &tally, sizeof tally) > 0 ? 0 : 1);
}

// A lab that has died has written none.
Tally tally_of(const Job& job) {
    Tally tally;
    return ::pread(job.tally.get(), &tally, sizeof tally, 0) > 0 ? tally : Tally{.failed = 1};
}

lab::Fd file_in_memory() {
    return lab::Fd(lab::must(::memfd_create("report", MFD_CLOEXEC), "a report"));
}

int conclude(const Tally& histories, const Tally& rounds, const CampaignOptions& options) {
    std::string lack;
    if (!rounds.has_judged(options.least_judged))
        lack = fmt::format("fewer than {} % of the rounds were judged; lower --jobs",
                           options.least_judged);
    else if (histories.passed + histories.failed < options.histories)
        lack = fmt::format("fewer than {} histories were judged; give more seeds or time",
                           options.histories);
    if (!lack.empty()) fmt::print("failed: {}\n", lack);
    for (const auto& [label, tally] : {std::pair{"rounds: ", rounds}, std::pair{"", histories}})
        fmt::print("{}{} passed, {} failed, {} not judged\n", label, tally.passed, tally.failed,
                   tally.not_judged);
    return histories.failed == 0 && lack.empty() ? 0 : 1;
}

void print_report(const Job& job, int exit_code, const CampaignOptions& options) {
    const std::ifstream report(fmt::format("/proc/self/fd/{}", job.report.get()));
    const std::string text{std::istreambuf_iterator<char>(report.rdbuf()), {}};
    if (text.empty())
        fmt::print("failed: {}: its lab ended with {}\n  To play it again: {}\n",
                   title_of(job.plan), exit_code, command_for(job.plan, options.rounds, options));
    fmt::print("{}", text);
    std::fflush(stdout);
}

int play_all(Agenda& agenda, const CampaignOptions& options) {
    if (!options.logs.empty()) std::filesystem::create_directories(options.logs);
    const Clock clock;
    std::map<pid_t, Job> jobs;
    Tally histories;
    Tally rounds;
    const auto has_more = [&] {
        return !agenda.is_done() &&
               (options.histories == 0 ||
                histories.passed + histories.failed + jobs.size() < options.histories) &&
               (options.minutes == 0 || clock.now() < std::chrono::minutes(options.minutes));
    };
    while (has_more() || !jobs.empty()) {
        if (has_more() && jobs.size() < options.jobs) {
            Job job{agenda.take(), file_in_memory(), file_in_memory()};
            const pid_t pid = lab::must(::fork(), "fork");
            if (pid == 0) work(job, options);
            std::this_thread::sleep_for(job.plan.profile.has_database ? kBetweenDatabases
                                                                      : kBetweenBeginnings);
            jobs.emplace(pid, std::move(job));
            continue;
        }
        int status = 0;
        const auto ended = jobs.find(lab::must(::wait(&status), "wait"));
        if (ended == jobs.end()) continue;
        const Tally one = tally_of(ended->second);
        rounds = {rounds.passed + one.passed, rounds.failed + one.failed,
                  rounds.not_judged + one.not_judged};
        ++(one.failed > 0       ? histories.failed
           : one.not_judged > 0 ? histories.not_judged
                                : histories.passed);
        print_report(ended->second, lab::exit_code_of(status), options);
        jobs.erase(ended);
    }
    return conclude(histories, rounds, options);
}

}  // namespace

int run_campaign(const CampaignOptions& options) {
    try {
        Agenda agenda(options);
        if (!options.only_plan) return play_all(agenda, options);
        while (!agenda.is_done()) {
            const Plan plan = agenda.take();
            fmt::print("{}, auto_failback {}\n{}", title_of(plan),
                       plan.auto_failback ? "on" : "off", tell_plan(plan));
        }
        return 0;
    } catch (const std::invalid_argument& e) {
        fmt::print(stderr, "ha-lab: {}\n", e.what());
        return 2;
    }
}

}  // namespace hb::chaos
