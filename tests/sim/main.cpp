// ha-sim: whole clusters in one process, by seed.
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
#include <vector>

#include "tests/sim/matrix.hpp"
#include "tests/sim/profiles.hpp"
#include "tests/sim/profiles_changes.hpp"
#include "tests/sim/profiles_data.hpp"
#include "tests/sim/profiles_rollback.hpp"
#include "tests/sim/profiles_routed.hpp"
#include "tests/sim/profiles_sick.hpp"
#include "tests/sim/rules.hpp"
#include "tests/sim/scenario.hpp"

namespace {

using namespace hb::sim;

constexpr unsigned kMostJobs = 64;

struct Arguments {
    std::uint64_t seed = 0;
    std::string seeds;
    std::size_t nodes = 0;
    unsigned jobs = std::clamp(std::thread::hardware_concurrency(), 1U, kMostJobs);
    bool quiet = false;
    bool matrix = false;
    bool rules = false;
    std::string drop;
    std::string profile;
    std::size_t links = 0;
    unsigned baud = 0;
    std::size_t stop_after = 10;
};

// Profiles that are no rule's.
constexpr std::pair<const char*, Profile (*)()> kProfiles[] = {
    {"reloads", profiles::reloads},
    {"witness", profiles::witness},
    {"witness-handover", profiles::witness_and_slow_stops},
    {"health", profiles::health},
    {"applies", profiles::applies},
    {"many-groups", profiles::many_groups},
    {"routed", profiles::routed},
    {"provider", profiles::provider},
    {"sick", profiles::sick},
    {"changes", profiles::changes},
    {"data", profiles::data},
    {"data-pair", profiles::data_of_a_pair},
    {"data-witness", profiles::data_with_witness},
    {"data-fencing", profiles::data_with_fencing},
    {"data-rollbacks", profiles::data_rollbacks},
    {"data-volumes", profiles::data_volumes},
    {"data-three", profiles::data_of_three},
    {"drbd", profiles::drbd},
    {"drbd-primary-dies", profiles::drbd_primary_dies},
    {"data-primary-dies", profiles::data_primary_dies}};

const Cell& cell_for(const Arguments& args, std::uint64_t seed) {
    return args.profile == "witness" ? witness_cell(seed) : matrix_cell(seed);
}

RunOptions options_for(const Arguments& args, std::uint64_t seed) {
    RunOptions options;
    options.seed = seed;
    options.nodes = args.nodes;
    if (!args.drop.empty()) {
        const Rule* rule = find_rule(args.drop);
        options.profile = rule->profile();
        options.drop = rule->drop;
    }
    for (const auto& [name, profile] : kProfiles)
        if (args.profile == name) options.profile = profile();
    if (const Rule* rule = find_rule(args.profile)) options.profile = rule->profile();
    if (args.matrix) {
        options.profile = matrix_profile(cell_for(args, seed));
        options.nodes = cell_for(args, seed).nodes;
    }
    if (args.links > 0) {
        // Beside the service network, and what travels are bytes: a slow line has to carry them.
        options.profile.adjust = [before = options.profile.adjust, links = args.links,
                                  baud = args.baud](ClusterConfig& c) {
            if (before) before(c);
            c.links = links;
            c.link_on_service = false;
            c.codecs = true;
            if (baud > 0) c.slow_baud = baud;
        };
    }
    return options;
}

std::string replay_command(const Arguments& args, std::uint64_t seed) {
    std::string command = fmt::format("ha-sim --seed {}", seed);
    if (args.matrix) {
        const Cell& cell = cell_for(args, seed);
        if (!args.profile.empty()) command += " --profile " + args.profile;
        return command +
               fmt::format(" --matrix   ({}, {} nodes, {}, mended after {} % of deadtime)",
                           cell.fault, cell.nodes, to_string(cell.evidence), cell.healed_percent);
    }
    if (args.nodes > 0) command += fmt::format(" --nodes {}", args.nodes);
    if (!args.drop.empty()) command += " --drop " + args.drop;
    if (!args.profile.empty()) command += " --profile " + args.profile;
    if (args.links > 0) command += fmt::format(" --links {}", args.links);
    if (args.baud > 0) command += fmt::format(" --baud {}", args.baud);
    return command;
}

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

// What the processes of a run share. Each takes the next seed as soon as it is free: some seeds
// take a hundred times as long as others.
struct Progress {
    std::atomic<std::uint64_t> next;
    std::atomic<std::uint64_t> runs;
    std::atomic<std::uint64_t> failures;
    std::atomic<std::uint64_t> virtual_ms;
};

void run_seeds(const Arguments& args, std::uint64_t last, Progress& progress) {
    while (progress.failures < args.stop_after) {
        const std::uint64_t seed = progress.next++;
        if (seed > last) return;
        current_seed = seed;
        const RunResult result = run_seed(options_for(args, seed));
        progress.runs++;
        progress.virtual_ms += static_cast<std::uint64_t>(hb::to_ms(result.length));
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
    fmt::print("{} seeds, {} failed, {:.0f} s of virtual time in {:.1f} s ({:.0f} seeds/s)\n", runs,
               failures, static_cast<double>(progress.virtual_ms) / 1000, real.count(),
               static_cast<double>(runs) / real.count());
    return failures > 0 ? std::max(code, 1) : code;
}

}  // namespace

int main(int argc, char** argv) {
    CLI::App app{
        "Whole clusters under a simulated clock, network and kernel. The same seed replays "
        "exactly."};
    Arguments args;
    app.add_option("--seed", args.seed, "run one seed, one line per event");
    app.add_option("--seeds", args.seeds, "run many: A..B; prints those that fail");
    app.add_option("--nodes", args.nodes, "number of nodes (the seed chooses otherwise)")
        ->check(CLI::Range(2, 8));
    app.add_option("--jobs", args.jobs, "processes for --seeds; as many as there are processors")
        ->check(CLI::Range(1U, kMostJobs));
    app.add_flag(
        "--matrix", args.matrix,
        fmt::format("the seed chooses one of the {} cells of the matrix of faults; with --profile "
                    "witness, of those with a witness",
                    matrix_cells(2).size() + matrix_cells(3).size() + matrix_cells(5).size()));
    app.add_flag("--quiet", args.quiet, "with --seed: only how it ended");
    app.add_option("--stop-after", args.stop_after, "give up after this many failing seeds");
    std::vector<std::string> names;
    for (const Rule& rule : rules())
        names.push_back(rule.name);
    app.add_flag("--rules", args.rules, "list what --drop can drop, and what happens then");
    app.add_option("--drop", args.drop,
                   "drop a rule of docs/internals/protocol.md, under its own faults")
        ->check(CLI::IsMember(names));
    for (const auto& [name, profile] : kProfiles)
        names.emplace_back(name);
    app.add_option(
           "--profile", args.profile,
           "the faults of a rule, without dropping it; reloads of the configuration; a witness; "
           "health checks; hactl apply; 40 groups")
        ->check(CLI::IsMember(names));
    CLI::Option* links =
        app.add_option("--links", args.links, "links of their own, with the bytes of the codecs")
            ->check(CLI::Range(1, 2));
    app.add_option("--baud", args.baud, "the last of --links is a serial line of this speed")
        ->needs(links);
    CLI11_PARSE(app, argc, argv);
    std::signal(SIGABRT, on_abort);
    if (args.rules) {
        for (const Rule& rule : rules())
            fmt::print("{:<19} {}\n", rule.name, rule.without);
        return 0;
    }
    if (!args.seeds.empty()) return run_many(args);
    return run_one(args, args.seed);
}
