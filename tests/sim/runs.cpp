#include "tests/sim/runs.hpp"

#include "tests/sim/matrix.hpp"
#include "tests/sim/mixed.hpp"
#include "tests/sim/profiles.hpp"
#include "tests/sim/profiles_changes.hpp"
#include "tests/sim/profiles_data.hpp"
#include "tests/sim/regressions.hpp"
#include "tests/sim/rules.hpp"

namespace hb::sim {
namespace {

std::vector<NamedProfile> named_profiles() {
    std::vector<NamedProfile> all{{"witness", profiles::witness},
                                  {"many-groups", profiles::many_groups},
                                  {"changes", profiles::changes},
                                  {"losses", profiles::mixed_with_losses},
                                  {"reservations", profiles::mixed_with_reservations},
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

}  // namespace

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

}  // namespace hb::sim
