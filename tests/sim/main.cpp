// ha-sim: whole clusters in one process, by seed.
#include <CLI/CLI.hpp>

#include "tests/sim/runs.hpp"

int main(int argc, char** argv) {
    using namespace hb::sim;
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
