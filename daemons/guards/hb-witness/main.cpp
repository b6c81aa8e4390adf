// hb-witness: on a third machine, the vote of two nodes that lose sight of each other. It runs
// nothing and needs neither the suite nor its configuration. docs/guide/witness.md.
#include <fmt/format.h>
#include <signal.h>

#include <cstdio>
#include <exception>
#include <string>
#include <vector>

#include "common/config/secrets.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/firewall.hpp"
#include "daemons/guards/hb-witness/witness_daemon.hpp"

namespace hb::witness {
namespace {

struct Options {
    std::string state_dir = "/var/lib/hb-witness";
    std::string log = "stderr";
    unsigned port = config::WitnessHost{}.port;
    std::vector<std::string> words;  // add, list, remove; none: run
};

int refuse(const std::string& why) {
    fmt::print(stderr, "hb-witness: {}\n", why);
    return runtime::kWrongUsage;
}

// `hactl witness add` prints the line: add HOST NODES KEY.
int add(const WitnessStore& store, const std::vector<std::string>& words) {
    if (words.size() != 4 || !config::is_witness_key(words[3]))
        return refuse(
            "the arguments of 'add' are missing or invalid. Run 'hactl witness add' on a cluster "
            "node, and copy the command that it prints");
    const auto added = store.add(words[2], words[3]);
    if (!added) return refuse(added.error().text);
    fmt::print("{}\n", *added ? fmt::format("this host is now the witness of {}", words[2])
                              : fmt::format("this host is already the witness of {}", words[2]));
    const std::size_t comma = words[1].find(',');  // HOST,PORT
    const std::string opening =
        comma == std::string::npos ? "ha-suite-witness" : words[1].substr(comma + 1) + "/udp";
    fmt::print("{}", runtime::firewall_advice(runtime::active_firewall(), {opening}));
    return 0;
}

int list(const WitnessStore& store) {
    std::vector<std::string> problems;
    const auto clusters = store.clusters(problems);
    if (!clusters) return refuse(clusters.error().text);
    for (const std::string& problem : problems)
        fmt::print(stderr, "hb-witness: {}\n", problem);
    for (const ServedCluster& cluster : *clusters) {
        const auto ballot = store.ballot(cluster.name);
        fmt::print("{}  {}\n", cluster.name,
                   !ballot                     ? ballot.error().text
                   : ballot->round.number == 0 ? "this cluster has not used the witness yet"
                   : ballot->vote
                       ? fmt::format("the witness votes for node {}", rank(*ballot->vote) + 1)
                       : "the witness votes for neither node");
    }
    return 0;
}

int serve(const Options& options) {
    ::signal(SIGPIPE, SIG_IGN);
    log::Logger log(
        {.daemon = "hb-witness",
         .host = {},
         .target = options.log == "journal" ? log::Target::kJournal : log::Target::kStderr});
    WitnessDaemon daemon(log, options.state_dir, static_cast<std::uint16_t>(options.port));
    daemon.run();
    return 0;
}

int run(int argc, char** argv) {
    Options options;
    const runtime::CommandLine line = {
        .program = "hb-witness",
        .about =
            "Breaks ties in two-node clusters. Without a command, runs in the foreground.\n"
            "  add HOST NODES KEY  add a cluster; 'hactl witness add' prints the arguments\n"
            "  list                show each cluster's name and vote\n"
            "  remove NAME         remove the cluster that 'list' shows as NAME",
        .options = {{"state-dir", "the directory that stores each cluster's key and vote",
                     &options.state_dir},
                    {"port", "UDP port", &options.port},
                    {"log", "stderr or journal", &options.log, false, {"stderr", "journal"}}},
        .rest = &options.words};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    if (options.port == 0 || options.port > 65535) return refuse("--port must be from 1 to 65535");
    if (options.words.empty()) return serve(options);
    const WitnessStore store(options.state_dir);
    const std::string& command = options.words.front();
    if (command == "add") return add(store, options.words);
    if (command == "list" && options.words.size() == 1) return list(store);
    if (command != "remove" || options.words.size() != 2)
        return refuse(
            fmt::format("the command '{}' is unknown or has the wrong arguments: use 'add HOST "
                        "NODES KEY', 'list' or 'remove NAME'",
                        command));
    const auto removed = store.remove(options.words[1]);
    return removed ? 0 : refuse(removed.error().text);
}

}  // namespace
}  // namespace hb::witness

int main(int argc, char** argv) {
    try {
        return hb::witness::run(argc, argv);
    } catch (const std::exception& problem) {
        fmt::print(stderr, "hb-witness: {}\n", problem.what());
        return 1;
    }
}
