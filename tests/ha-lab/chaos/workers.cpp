#include "tests/ha-lab/chaos/workers.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>

#include "tests/ha-lab/chaos/coverage.hpp"
#include "tests/ha-lab/chaos/story.hpp"

namespace hb::chaos {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Tally, passed, failed, not_judged)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Outcome, is_played, rounds, summary, story, log, violations,
                                   limits, kinds)

namespace {

// Building a lab keeps a processor busy for a moment. Many at once would stall each other.
constexpr Time kBetweenBeginnings = 500ms;
constexpr Time kBetweenDatabases = 2s;

std::string figures_of(const Record& record) {
    if (record.profile.has_database) return fmt::format("{} commits, ", record.commits.size());
    if (record.profile.has_drains) return fmt::format("{} drains, ", record.drains.size());
    if (!record.profile.has_disk()) return {};
    const std::optional<Writes>& writes = record.rounds.back().writes;
    const auto resets = std::ranges::count(record.outages, 0U, &Outage::by);
    return fmt::format(
        "{} switched off, {} reset, {}, ", std::ssize(record.outages) - resets, resets,
        writes ? fmt::format("{} writes", writes->acknowledged.size()) : "mounted twice");
}

std::string summary_of(const History& history, const Tally& rounds) {
    if (!history.violations.empty())
        return fmt::format("{}: {}", history.violations.front().judge,
                           history.violations.front().text);
    const Record& record = history.record;
    return fmt::format(
        "{} steps, {}{} s{}", record.acts.size(), figures_of(record),
        record.rounds.back().span.until / 1s,
        rounds.not_judged == 0
            ? ""
            : fmt::format("; rounds in which the machine stalled: {}", rounds.not_judged));
}

Outcome outcome_of(const History& history) {
    Outcome outcome;
    outcome.is_played = history.is_played;
    outcome.story = tell_history(history.record, history.violations);
    outcome.log = history.log;
    if (history.is_played) {
        outcome.rounds = tally_rounds(history.record, history.violations);
        outcome.limits = limits_met(history.record);
        outcome.kinds = kinds_played(history.record);
        for (const Violation& violation : history.violations)
            outcome.violations.emplace(violation.judge, violation.text);
    }
    outcome.summary = summary_of(history, outcome.rounds);
    return outcome;
}

std::string path_of(const lab::Fd& file) {
    return fmt::format("/proc/self/fd/{}", file.get());
}

[[noreturn]] void work(const Job& job, const lab::Fd& result) noexcept {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    // Linux may share the processors among sessions, and each process of PostgreSQL has its own. In
    // one session, all players and their stall watches together would get a single share.
    ::setsid();
    const nlohmann::json outcome = outcome_of(play(job.plan, job.programs));
    std::ofstream(path_of(result))
        << outcome.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    ::_exit(0);
}

}  // namespace

void Outcome::tell(const std::string& logs) const {
    const std::string text = fmt::format("{}  To play it again: {}\n", story, job.replay);
    fmt::print("{}", text);
    if (logs.empty()) return;
    std::error_code seen_below;
    std::filesystem::create_directories(logs, seen_below);
    const std::string path = fmt::format("{}/{}.log", logs, job.name);
    const bool is_kept = (std::ofstream(path) << text << "\n" << log << std::flush).good();
    fmt::print("  The log {} {}\n", is_kept ? "is in" : "cannot be written to", path);
}

void Workers::start(Job job) {
    lab::Fd result(lab::must(::memfd_create("result", MFD_CLOEXEC), "a result"));
    std::fflush(stdout);
    const pid_t pid = lab::must(::fork(), "fork");
    if (pid == 0) work(job, result);
    std::this_thread::sleep_for(job.plan.profile.has_database ? kBetweenDatabases
                                                              : kBetweenBeginnings);
    running_.emplace(pid, Running{std::move(job), std::move(result)});
}

Outcome Workers::collect() {
    std::fflush(stdout);
    for (;;) {
        int status = 0;
        const auto ended = running_.extract(lab::must(::wait(&status), "wait"));
        if (!ended) continue;
        Outcome outcome{.job = ended.mapped().job};
        if (status == 0)
            nlohmann::json::parse(std::ifstream(path_of(ended.mapped().result))).get_to(outcome);
        else
            outcome.summary = fmt::format("its lab ended with {}", lab::exit_code_of(status));
        return outcome;
    }
}

}  // namespace hb::chaos
