#include "tests/sim/runs.hpp"

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <new>

#include "tests/sim/limits.hpp"
#include "tests/sim/matrix.hpp"
#include "tests/sim/mixed.hpp"
#include "tests/sim/profiles.hpp"
#include "tests/sim/profiles_changes.hpp"
#include "tests/sim/profiles_data.hpp"
#include "tests/sim/regressions.hpp"
#include "tests/sim/rules.hpp"

namespace hb::sim {
namespace {

// So many mixed seeds play even the rarest kind of fault about forty times.
constexpr std::uint64_t kLongRun = 2000;
constexpr std::size_t kMostLimits = 32;

std::vector<NamedProfile> named_profiles() {
    std::vector<NamedProfile> all{{"witness", profiles::witness},
                                  {"many-groups", profiles::many_groups},
                                  {"changes", profiles::changes},
                                  {"losses", profiles::mixed_with_losses},
                                  {"drbd-primary-dies", profiles::drbd_primary_dies},
                                  {"data-primary-dies", profiles::data_primary_dies}};
    all.insert(all.end(), regressions().begin(), regressions().end());
    for (const Rule& rule : rules())
        all.push_back({rule.name.c_str(), rule.profile});
    return all;
}

const Cell& cell_for(const Arguments& args, std::uint64_t seed) {
    return args.profile == "witness" ? witness_cell(seed) : matrix_cell(seed);
}

RunOptions options_for(const Arguments& args, std::uint64_t seed) {
    RunOptions options;
    options.seed = seed;
    options.nodes = args.nodes;
    options.profile = profiles::mixed();
    if (!args.drop.empty()) {
        const Rule* rule = find_rule(args.drop);
        options.profile = rule->profile();
        options.drop = rule->drop;
    }
    for (const auto& [name, profile] : named_profiles())
        if (args.profile == name) options.profile = profile();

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

// What the processes of a run share. Each takes the next seed as soon as it is free: some seeds
// take a hundred times as long as others.
struct Progress {
    std::atomic<std::uint64_t> next;
    std::atomic<std::uint64_t> runs;
    std::atomic<std::uint64_t> failures;
    std::atomic<std::uint64_t> virtual_ms;
    std::array<std::atomic<std::uint64_t>, kFaultKinds> played;
    std::array<std::atomic<std::uint64_t>, kMostLimits> limits;
    std::array<std::atomic<std::uint64_t>, kMostLimits> examples;  // a seed for each limit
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
        if (result.limit && progress.limits.at(*result.limit)++ == 0)
            progress.examples.at(*result.limit) = seed;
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

void print_limits(const Progress& progress) {
    const std::vector<std::string_view> names = limit_names();
    for (std::size_t l = 0; l < names.size(); l++)
        if (const std::uint64_t count = progress.limits.at(l); count > 0)
            fmt::print("limit {}: {} (such as seed {})\n", names[l], count,
                       progress.examples.at(l).load());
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
    print_limits(progress);
    fmt::print("{} seeds, {} failed, {:.0f} s of virtual time in {:.1f} s ({:.0f} seeds/s)\n", runs,
               failures, static_cast<double>(progress.virtual_ms) / 1000, real.count(),
               static_cast<double>(runs) / real.count());
    return failures > 0 || !is_complete ? std::max(code, 1) : code;
}

}  // namespace

std::vector<std::string> rule_names() {
    std::vector<std::string> names;
    for (const Rule& rule : rules())
        names.push_back(rule.name);
    return names;
}

std::vector<std::string> profile_names() {
    std::vector<std::string> names;
    for (const NamedProfile& each : named_profiles())
        names.emplace_back(each.name);
    return names;
}

int carry_out(const Arguments& args) {
    std::signal(SIGABRT, on_abort);
    if (!args.rules) return args.seeds.empty() ? run_one(args, args.seed) : run_many(args);
    for (const Rule& rule : rules())
        fmt::print("{:<19} {}\n", rule.name, rule.without);
    return 0;
}

}  // namespace hb::sim
