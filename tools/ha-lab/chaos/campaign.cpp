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
#include "tools/ha-lab/chaos/circumstances.hpp"
#include "tools/ha-lab/chaos/clock.hpp"
#include "tools/ha-lab/chaos/player.hpp"
#include "tools/ha-lab/chaos/story.hpp"

namespace hb::chaos {
namespace {

// Building a lab keeps a processor busy for a moment. Many at once would stall each other.
constexpr Time kBetweenBeginnings = 500ms;

// The plans that the options ask for: each seed with each profile.
class Agenda {
  public:
    // Throws std::invalid_argument, with words for the user.
    explicit Agenda(const CampaignOptions& options) : options_(options) {
        const std::string_view seeds = options.seeds;
        const std::size_t dots = seeds.find("..");
        seed_ = number(seeds.substr(0, dots));
        last_ = dots == std::string_view::npos ? seed_ : number(seeds.substr(dots + 2));
        if (last_ < seed_) throw std::invalid_argument("the last seed is less than the first");
        for (const std::string& name : options.profiles)
            profiles_.push_back(named(kProfiles, name, "profile"));
        if (profiles_.empty()) profiles_.assign(kProfiles.begin(), kProfiles.end());
        for (const std::string& name : options.without)
            named(kinds(), name, "kind of step");
        lab::Lab::check_programs(options.programs);
    }

    [[nodiscard]] bool is_done() const { return seed_ > last_; }

    Plan take() {
        const Plan plan = make_plan(profiles_[turn_], seed_, options_.rounds);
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

    const CampaignOptions& options_;
    std::vector<Profile> profiles_;
    std::uint64_t seed_ = 0;
    std::uint64_t last_ = 0;
    std::size_t turn_ = 0;
};

std::string title_of(const Plan& plan) {
    return fmt::format("{}, seed {}", plan.profile.name, plan.seed);
}

std::string command_for(const Plan& plan, std::size_t rounds, const CampaignOptions& options) {
    std::string command = fmt::format("ha-lab chaos --profile {} --seeds {} --rounds {}",
                                      plan.profile.name, plan.seed, rounds);
    if (!options.programs.empty()) command += " --programs " + options.programs;
    if (!options.without.empty())
        command += fmt::format(" --without {}", fmt::join(options.without, " "));
    return command;
}

std::string report_on(const Plan& plan, const History& history, const CampaignOptions& options) {
    const Record& record = history.record;
    const std::string story = tell_history(record, history.violations);
    if (history.violations.empty()) {
        const auto stalled = std::ranges::count_if(record.rounds, [&](const Round& round) {
            return Circumstances(record, round.span.until - 2 * kClockTick).machine_stalled();
        });
        return fmt::format(
            "passed: {}: {} steps, {} s{}\n{}", title_of(plan), record.acts.size(),
            record.rounds.back().span.until / 1s,
            stalled == 0 ? "" : fmt::format("; rounds in which the machine stalled: {}", stalled),
            options.all_stories ? story : "");
    }
    const Violation& first = history.violations.front();
    std::string report = fmt::format(
        "failed: {}: {}: {}\n{}  To play it again: {}\n", title_of(plan), first.judge, first.text,
        story, command_for(plan, std::max<std::size_t>(record.rounds.size(), 2) - 1, options));
    if (options.logs.empty()) return report;
    const std::string path =
        fmt::format("{}/{}-{}.log", options.logs, plan.profile.name, plan.seed);
    const bool is_kept = (std::ofstream(path) << report << "\n"
                                              << history.log << std::flush)
                             .good();
    return report +
           fmt::format("  The log {} {}\n", is_kept ? "is in" : "cannot be written to", path);
}

struct Job {
    Plan plan;
    lab::Fd report;  // a file, so that the reports of several histories do not mix
};

[[noreturn]] void work(const Job& job, const CampaignOptions& options) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::dup2(job.report.get(), STDOUT_FILENO);
    const History history = play(job.plan, options.programs);
    fmt::print("{}", report_on(job.plan, history, options));
    std::fflush(stdout);
    ::_exit(history.violations.empty() ? 0 : 1);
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
    const auto has_more = [&] {
        return !agenda.is_done() &&
               (options.minutes == 0 || clock.now() < std::chrono::minutes(options.minutes));
    };
    std::map<pid_t, Job> jobs;
    unsigned passed = 0;
    unsigned failed = 0;
    while (has_more() || !jobs.empty()) {
        if (has_more() && jobs.size() < options.jobs) {
            Job job{agenda.take(),
                    lab::Fd(lab::must(::memfd_create("report", MFD_CLOEXEC), "a report"))};
            const pid_t pid = lab::must(::fork(), "fork");
            if (pid == 0) work(job, options);
            jobs.emplace(pid, std::move(job));
            std::this_thread::sleep_for(kBetweenBeginnings);
            continue;
        }
        int status = 0;
        const auto ended = jobs.find(lab::must(::wait(&status), "wait"));
        if (ended == jobs.end()) continue;
        ++(status == 0 ? passed : failed);
        print_report(ended->second, lab::exit_code_of(status), options);
        jobs.erase(ended);
    }
    fmt::print("{} passed, {} failed\n", passed, failed);
    return failed == 0 ? 0 : 1;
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
