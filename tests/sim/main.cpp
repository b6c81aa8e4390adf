// ha-sim: whole clusters in one process, by seed. This file is the simulator's only contact with
// the system, so that nothing but the seed decides a history.
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <new>
#include <thread>

#include "tests/sim/limits.hpp"
#include "tests/sim/rules.hpp"
#include "tests/sim/runs.hpp"
#include "tests/sim/shares.hpp"

using namespace hb::sim;

namespace {

constexpr unsigned kMostJobs = 64;
// So many mixed seeds play even the rarest kind of fault about forty times.
constexpr std::uint64_t kLongRun = 2000;
constexpr std::size_t kMostLimits = 32;

// An assertion of a core names no seed: this does.
std::uint64_t current_seed = 0;
void on_abort(int) {
    char text[64];
    const int length = std::snprintf(text, sizeof text, "in seed %llu\n",
                                     static_cast<unsigned long long>(current_seed));
    (void)!write(STDERR_FILENO, text, static_cast<std::size_t>(length));
}

int run_one(const Arguments& args, std::uint64_t seed) {
    RunOptions options = options_for(args, seed);
    current_seed = seed;
    if (!args.quiet)
        options.trace = [](std::string_view line) {
            std::fwrite(line.data(), 1, line.size(), stdout);
            std::fputc('\n', stdout);
        };
    const RunResult result = run_seed(options);
    if (result.limit) {
        fmt::print("seed {}: ends in the limit {}\n", seed, limit_names().at(*result.limit));
        return 0;
    }
    if (!result.violation) {
        fmt::print("seed {}: no violation in {} steps, {:.1f} s of virtual time\n", seed,
                   result.steps, std::chrono::duration<double>(result.length).count());
        return 0;
    }
    fmt::print("seed {}: VIOLATED {}: {} (at {:.6f} s)\n", seed, result.violation->property,
               result.violation->detail,
               std::chrono::duration<double>(result.violation->when).count());
    if (args.quiet) fmt::print("  replay: {}\n", replay_command(args, seed));
    return 1;
}

struct Count {
    std::atomic<std::uint64_t> histories;
    std::atomic<std::uint64_t> example;  // a seed

    void add(std::uint64_t seed) {
        if (histories++ == 0) example = seed;
    }
};

// What the processes of a run share. Each takes the next seed as soon as it is free: some seeds
// take a hundred times as long as others.
struct Progress {
    std::atomic<std::uint64_t> next;
    std::atomic<std::uint64_t> runs;
    std::atomic<std::uint64_t> failures;
    std::atomic<std::uint64_t> virtual_ms;
    std::array<std::atomic<std::uint64_t>, kFaultKinds> played;
    std::array<Count, kMostLimits> limits;
    std::array<Count, kExcuseNames.size()> excuses;
};

void run_seeds(const Arguments& args, std::uint64_t last, Progress& progress) {
    while (progress.failures < args.stop_after) {
        const std::uint64_t seed = progress.next++;
        if (seed > last) return;
        current_seed = seed;
        const RunResult result = run_seed(options_for(args, seed));
        progress.runs++;
        progress.virtual_ms += static_cast<std::uint64_t>(hb::to_ms(result.length));
        for (std::size_t k = 0; k < kFaultKinds; k++)
            progress.played.at(k) += result.played.at(k);
        if (result.limit) progress.limits.at(*result.limit).add(seed);
        for (std::size_t e = 0; e < result.excuses.size(); e++)
            if (result.excuses.test(e)) progress.excuses.at(e).add(seed);
        if (!result.violation) continue;
        progress.failures++;
        fmt::print("seed {}: VIOLATED {}: {}\n  replay: {}\n", seed, result.violation->property,
                   result.violation->detail, replay_command(args, seed));
        std::fflush(stdout);
    }
}

// 2: one of them did not come to its end.
int run_in_processes(const Arguments& args, std::uint64_t last, Progress& progress) {
    std::vector<pid_t> children;
    std::fflush(stdout);
    for (unsigned job = 0; job < args.jobs; job++) {
        const pid_t child = fork();
        if (child == 0) {
            run_seeds(args, last, progress);
            std::fflush(stdout);
            _exit(0);
        }
        if (child < 0) {
            std::perror("ha-sim: fork");
            break;
        }
        children.push_back(child);
    }
    int worst = children.size() == args.jobs ? 0 : 2;
    for (pid_t child : children) {
        int status = 0;
        waitpid(child, &status, 0);
        if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) worst = 2;
    }
    return worst;
}

// Returns null for a run that tools/check does not play.
const hb::lab::Shares* recorded_shares(const Arguments& args) {
    std::string name;
    if (args.matrix) name += " --matrix";
    if (args.nodes > 0) name += fmt::format(" --nodes {}", args.nodes);
    if (!args.profile.empty()) name += " --profile " + args.profile;
    const auto found = std::ranges::find(kRecordedShares, name.empty() ? name : name.substr(1),
                                         &hb::lab::Shares::name);
    return found == kRecordedShares.end() || args.links > 0 || !args.drop.empty() ? nullptr
                                                                                  : &*found;
}

// Prints each limit and excuse that was met. Returns whether all are within their ceilings.
bool check_ceilings(const Arguments& args, const Progress& progress) {
    const hb::lab::Shares* const shares = recorded_shares(args);
    bool is_within = true;
    const auto check = [&](const char* kind, std::string_view name, const Count& count) {
        const std::uint64_t histories = count.histories;
        if (histories == 0) return;
        fmt::print("{} {}: {} (such as seed {})\n", kind, name, histories, count.example.load());
        if (shares == nullptr) return;
        const std::uint64_t most = hb::lab::ceiling_for(shares->expected(name, progress.runs));
        if (histories <= most) return;
        fmt::print("TOO OFTEN: {}, whose ceiling is {} by tests/sim/shares.hpp\n", name, most);
        is_within = false;
    };
    const std::vector<std::string_view> limits = limit_names();
    for (std::size_t l = 0; l < limits.size(); l++)
        check("limit", limits[l], progress.limits.at(l));
    for (std::size_t e = 0; e < kExcuseNames.size(); e++)
        check("excuse", kExcuseNames.at(e), progress.excuses.at(e));
    return is_within;
}

// Only the whole mixed profile can play every kind.
bool check_played(const Arguments& args, const Progress& progress) {
    const bool needs_all = progress.runs >= kLongRun && args.nodes == 0 && args.baud == 0 &&
                           !args.matrix && args.profile.empty() && args.drop.empty();
    bool is_complete = true;
    for (std::size_t k = 0; k < kFaultKinds; k++) {
        const char* const name = to_string(static_cast<FaultKind>(k));
        const std::uint64_t count = progress.played.at(k);
        if (args.counts) fmt::print("played {}: {}\n", name, count);
        if (count > 0 || !needs_all) continue;
        fmt::print("NEVER PLAYED: {}\n", name);
        is_complete = false;
    }
    return is_complete;
}

int run_many(const Arguments& args) {
    const auto dots = args.seeds.find("..");
    const std::uint64_t first = std::stoull(args.seeds.substr(0, dots));
    const std::uint64_t last =
        dots == std::string::npos ? first : std::stoull(args.seeds.substr(dots + 2));
    void* const shared =
        mmap(nullptr, sizeof(Progress), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) {
        std::perror("ha-sim: mmap");
        return 2;
    }
    Progress& progress = *new (shared) Progress{.next = first};
    const auto begin = std::chrono::steady_clock::now();
    int code = 0;
    if (args.jobs == 1)
        run_seeds(args, last, progress);  // in this process, for a debugger
    else
        code = run_in_processes(args, last, progress);
    const std::chrono::duration<double> real = std::chrono::steady_clock::now() - begin;
    const std::uint64_t runs = progress.runs;
    const std::uint64_t failures = progress.failures;
    const bool is_complete = check_played(args, progress);
    const bool is_within = check_ceilings(args, progress);
    fmt::print("{} seeds, {} failed, {:.0f} s of virtual time in {:.1f} s ({:.0f} seeds/s)\n", runs,
               failures, static_cast<double>(progress.virtual_ms) / 1000, real.count(),
               static_cast<double>(runs) / real.count());
    return failures > 0 || !is_complete || !is_within ? std::max(code, 1) : code;
}

// Returns the exit code: 1 for a violation, an excuse beyond its ceiling or a kind of fault that
// was never played, and 2 for a crash.
int carry_out(const Arguments& args) {
    std::signal(SIGABRT, on_abort);
    if (!args.rules) return args.seeds.empty() ? run_one(args, args.seed) : run_many(args);
    for (const Rule& rule : rules())
        fmt::print("{:<19} {}\n", rule.name, rule.without);
    return 0;
}

}  // namespace

int main(int argc, char** argv) {
    CLI::App app{
        "Whole clusters under a simulated clock, network and kernel. The same seed replays "
        "exactly."};
    Arguments args;
    args.jobs = std::clamp(std::thread::hardware_concurrency(), 1U, kMostJobs);
    app.add_option("--seed", args.seed, "run one seed, one line per event");
    app.add_option("--seeds", args.seeds, "run many: A..B; prints those that fail");
    app.add_option("--nodes", args.nodes, "number of nodes (the seed chooses otherwise)")
        ->check(CLI::Range(2, 8));
    app.add_option("--jobs", args.jobs, "processes for --seeds; as many as there are processors")
        ->check(CLI::Range(1U, kMostJobs));
    app.add_flag("--matrix", args.matrix,
                 "the seed chooses one cell of the matrix of faults; with --profile witness, one "
                 "with a witness");
    app.add_flag("--counts", args.counts, "with --seeds: how often each kind of fault was played");
    app.add_flag("--quiet", args.quiet, "with --seed: only how it ended");
    app.add_option("--stop-after", args.stop_after, "give up after this many failing seeds");
    app.add_flag("--rules", args.rules, "list what --drop can drop, and what happens then");
    app.add_option("--drop", args.drop,
                   "drop a rule of docs/internals/protocol.md, under its own faults")
        ->check(CLI::IsMember(rule_names()));
    app.add_option(
           "--profile", args.profile,
           "instead of the mixed profile: a script, or the faults of a rule without dropping it")
        ->check(CLI::IsMember(profile_names()));
    CLI::Option* links =
        app.add_option("--links", args.links, "links of their own, with the bytes of the codecs")
            ->check(CLI::Range(1, 2));
    app.add_option("--baud", args.baud, "the last of --links is a serial line of this speed")
        ->needs(links);
    CLI11_PARSE(app, argc, argv);
    return carry_out(args);
}
