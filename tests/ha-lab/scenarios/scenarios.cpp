#include "tests/ha-lab/scenarios/scenarios.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/config/parser.hpp"
#include "common/model/probe_window.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::lab {
namespace {

// These limits are promised in docs/internals/testing.md, and the bench checks them.
constexpr Duration kBeyondDeadtime = 20ms;

// G8: who answered for the address a moment ago is waited for as long as for a heartbeat, from the
// last answer on; then the gate is asked again within a window of the probe.
Duration after_last_answer(const config::Settings& settings) {
    return settings.deadtime + probe_window(settings.deadtime) + kBeyondDeadtime;
}

// ---- in order

void orderly_stop(Narrator& n) {
    n.begin();
    n.step("The suite on node1 is stopped, as `systemctl stop ha-suite` does it.");
    n.cluster().stop(1);
    n.wait_owner(2);
    n.says(1, "Heartbeat shutdown in progress.");
    n.says(1, "Giving up all HA resources: node1 is leaving the cluster.");
    n.says(1, "All HA resources relinquished.");
    n.says(2, "the previous owner was on standby or was shutting down ha-suite");
    n.says(1, "Heartbeat shutdown complete.");
    n.measure_outage(kPlanned);
    n.step("It is started again.");
    n.cluster().start(1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    n.says(2, "Heartbeat restart on node node1");
    n.says(2, "the group is now assigned to node1 (the group fails back to its preferred node)");
    n.says(1, "the group fails back to its preferred node");
    n.measure_outage(kPlanned);
    n.show_status(1);
}

// ---- a host

void power_off(Narrator& n) {
    n.begin();
    n.step("node1 loses its power: both cables dead, everything killed.");
    n.node(1).power_off();
    n.wait_owner(2);
    n.says(2, "Link node1:eth1 dead.");
    n.says(2, "node node1: is dead");
    n.says(2, "Resources being acquired from node1.");
    n.measure_outage(n.settings().deadtime + kBeyondDeadtime);
    n.show_status(2);
    n.step("node1 is switched on again; auto_failback brings the address home.");
    n.cluster().boot(1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    n.says(2, "Heartbeat restart on node node1");
    n.says(1, "the group fails back to its preferred node");
    n.measure_outage(kPlanned);
    n.show_status(1);
}

void kill_master(Narrator& n) {
    n.begin();
    n.step("node1# kill -9 hb-master: who it leaves behind lets go of everything, and leaves.");
    n.node(1).kill("hb-master");
    n.cluster().wait("every daemon has ended", [&] { return !n.cluster().has_processes(1); });
    n.wait_owner(2);
    n.says(1, "Giving up all HA resources");
    n.says(1, "All HA resources relinquished.");
    n.measure_outage(kPlanned);
    n.show_status(2);
    n.step("The service manager starts it anew.");
    n.cluster().start(1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    n.measure_outage(kPlanned);
}

void kill_all(Narrator& n) {
    n.begin();
    n.step("Everything on node1 is killed at one instant; its kernel still has the address.");
    n.node(1).kill_all();
    n.says(2, "node node1: is dead");
    n.says(2, "not taking over");
    n.says_in_use_by(2, 1);
    n.watch(2 * n.settings().deadtime);
    n.nothing_moved();
    n.show_status(2);
    n.step("The suite is started again on node1: it finds the address, and keeps it.");
    n.cluster().start(1);
    n.cluster().wait_settled();
    n.says(2, "Heartbeat restart on node node1");
    n.nothing_moved();
    n.show_status(1);
}

void kill_all_watchdog(Narrator& n) {
    n.begin();
    n.step("Everything on node1 is killed at one instant: nobody feeds its watchdog any more.");
    n.node(1).kill_all();
    n.says(2, "node node1: is dead");
    n.says_in_use_by(2, 1);
    n.cluster().wait("the watchdog of node1 runs off", [&] { return n.watchdog_ran_off(1); });
    n.nothing_moved();
    n.step("The watchdog resets node1.");
    n.node(1).power_off();
    n.wait_owner(2);
    n.says(2, "Resources being acquired from node1.");
    n.measure_outage(after_last_answer(n.settings()));
    n.step("node1 has booted.");
    n.take_watchdog(1);
    n.node(1).boot();
    n.give_watchdog(1);
    n.cluster().start(1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    n.measure_outage(kPlanned);
    n.show_status(1);
}

void freeze(Narrator& n) {
    n.begin();
    n.step("Every process on node1 is frozen for three deadtimes; its kernel goes on answering.");
    n.node(1).freeze();
    n.watch(3 * n.settings().deadtime);
    n.says_in_use_by(2, 1);
    n.nothing_moved();
    n.show_status(2);
    n.step("They go on.");
    n.node(1).thaw();
    n.says(1, "hb-comm did not run for");
    n.says_one_of(1, {"Stopping the groups that another node may have taken",
                      "stopping the groups that another node may have taken",
                      "letting go of what may have been taken"});
    n.says(2, "Cluster node node1 returning after partition.");
    n.says(1, "acquiring");
    n.cluster().wait_settled();
    n.wait_owner(1);
    // What was let go comes back with the next view: at most a keepalive, and a few frames.
    n.measure_outage(n.settings().keepalive + kBeyondDeadtime);
    n.show_status(1);
}

// ---- the network

void wait_for_opinions(Narrator& n) {
    for (unsigned node = 1; node <= 2; ++node)
        n.cluster().wait_log(node, "Ping node count is balanced.");
}

void says_it_is_isolated(Narrator& n, unsigned node) {
    n.says_one_of(
        node, {"this node cannot reach any peer or ping node: stopping all resources",
               "no ping node answers and no peer acknowledges this node: stopping all resources",
               "no ping node answers and nobody acknowledges us: letting go of all resources"});
}

// H8
void wait_until_steady(Narrator& n) {
    const std::string address = n.cluster().addresses().front();
    n.cluster().wait(
        "node1 has been steady", [&] { return n.node(1).holds(address); },
        n.settings().failback_delay + Cluster::kGenerous);
}

void all_cables(Narrator& n) {
    n.begin();
    wait_for_opinions(n);
    n.step("Every cable of node1 is pulled: it notices, and lets go before node2 takes over.");
    n.node(1).pull(Cable::kHeartbeat, Carrier::kKept);
    n.node(1).pull(Cable::kService, Carrier::kKept);
    n.wait_owner(2);
    says_it_is_isolated(n, 1);
    n.says(2, "node node1: is dead");
    n.says(2, "Resources being acquired from node1.");
    n.measure_outage(n.settings().deadtime + kBeyondDeadtime);
    n.show_status(2);
    n.show_status(1);
    n.step("They are plugged in again. After the failback_delay, node1 gets its address back.");
    n.node(1).plug(Cable::kHeartbeat);
    n.node(1).plug(Cable::kService);
    n.says(1, "no longer isolated");
    wait_until_steady(n);
    n.cluster().wait_settled();
    n.wait_owner(1);
    n.measure_outage(kPlanned);
    n.show_status(1);
}

const std::vector<std::string> kWithIpfail = {"ping 10.77.0.254",
                                              "respawn hacluster /usr/lib/heartbeat/ipfail"};
const std::vector<std::string> kWithWatchdog = {std::string("watchdog ") + WatchdogStandIn::kPath};

// Says what is missing, and how to get it.
bool has_programs(const Scenario& scenario, const ClusterConfig& config) {
    std::string programs = build_path("tests/lab/hb-lab-init");
    const auto need = [&programs](const std::string& path) { programs += ":" + path; };
    need(build_path("tools/hactl/hactl"));
    need(built_agent());
#define HB_LINK(name) need(built_daemon("hb-" #name));
#define HB_INNER(name)
#define HB_FILE(name)
#include "daemons/programs.def"
#undef HB_LINK
#undef HB_INNER
#undef HB_FILE
    const bool has_database = scenario.tell == postgresql_fails_over;
    if (scenario.needs.contains(Need::kWatchdog)) need(build_path("tests/lab/libwatchdog_shim.so"));
    if (has_database) need(built_daemon("hb-witness"));
    if (has_database) need(built_daemon("hb-postgresql"));
    if (!config::parse_ha_cf(config.ha_cf()).settings.health.empty())
        need(built_daemon("hb-health"));
    const std::vector<std::string> missing = find_missing(programs);
    if (missing.empty()) return true;
    fmt::print(stderr, "ha-lab: {} needs {}, which is not built: ninja -C {} demo\n", scenario.name,
               fmt::join(missing, ", "), build_path());
    return false;
}

bool has_files(const Scenario& scenario, const std::string& directory) {
    if (directory.empty()) return true;
    const config::Diagnostics faults = find_faults(directory, scenario.needs);
    for (const config::Diagnostic& fault : faults.sorted())
        fmt::print(stderr, "{}\n", config::to_string(fault));
    if (faults.has_errors())
        fmt::print(stderr, "ha-lab: {} cannot be told with the files of {}\n", scenario.name,
                   directory);
    return !faults.has_errors();
}

bool can_have_database() {
    if (!ReplicatedPostgresql::programs().empty()) return true;
    fmt::print(stderr, "ha-lab: postgresql needs the server: apt install postgresql\n");
    return false;
}

// Returns nothing if the story can be told with other files too.
std::optional<ClusterConfig> own_files_of(const Scenario& scenario) {
    if (scenario.tell == web_pair) return web_pair_files();
    if (scenario.tell == postgresql_fails_over)
        return ReplicatedPostgresql::config(Arbiter::kWitness);
    return std::nullopt;
}

const Scenario& find_scenario(const std::string& name) {
    const auto found = std::ranges::find(scenarios(), name, &Scenario::name);
    if (found == scenarios().end())
        throw LabError(name + ": no such scenario (ha-lab scenario lists them)");
    return *found;
}

// Returns the outages, or nothing if a promise was broken.
std::optional<std::vector<Narrator::Outage>> play(const Scenario& scenario, ClusterConfig config,
                                                  Narrator::Voice voice,
                                                  const std::string& programs = {}) {
    const bool is_quiet = voice == Narrator::Voice::kNone;
    config.more.insert(config.more.end(), scenario.more.begin(), scenario.more.end());
    if (!scenario.keepalive.empty()) config.keepalive = scenario.keepalive;
    const bool watchdogs = scenario.needs.contains(Need::kWatchdog);  // each node has one
    Lab lab({.nodes = config.nodes, .programs = programs});
    Cluster cluster(lab, config);
    Narrator narrator(lab, cluster, voice);
    for (unsigned node = 1; watchdogs && node <= config.nodes; ++node)
        narrator.give_watchdog(node);
    try {
        scenario.tell(narrator);
        if (narrator.end()) return narrator.outages();
    } catch (const WaitError& e) {
        if (!is_quiet) fmt::print("\n>>> {}\n{}", e.what(), cluster.story());
        if (!is_quiet && narrator.end()) cluster.report_time_out("");
    }
    return std::nullopt;
}

}  // namespace

const std::vector<Scenario>& scenarios() {
    using enum Need;
    static const std::vector<Scenario> all = {
        {"web-pair", "a client asks and downloads during a move and a power failure", web_pair},
        {"orderly-stop",
         "the suite on the owner is stopped and started",
         orderly_stop,
         {kFailback}},
        {"power-off",
         "the owner loses power, and comes back",
         power_off,
         {kFailback, kShortDeadtime, kTakeover, kHeartbeatLink}},
        {"postgresql", "the primary of a replicated database loses power, and no commit is lost",
         postgresql_fails_over},
        {"all-cables",
         "the owner is cut off from everything, and lets go first",
         all_cables,
         {kFailback, kShortDeadtime, kTakeover, kIpfail},
         kWithIpfail,
         "200ms"},
        {"kill-master", "kill -9 of the owner's hb-master alone", kill_master, {kFailback}},
        {"kill-all",
         "kill -9 of the owner's whole suite: its kernel goes on answering",
         kill_all,
         {kShortDeadtime, kTakeover}},
        {"kill-watchdog",
         "the same, with a watchdog: the host is reset",
         kill_all_watchdog,
         {kFailback, kShortDeadtime, kTakeover, kWatchdog},
         kWithWatchdog},
        {"freeze",
         "the owner stands still, and goes on",
         freeze,
         {kFailback, kShortDeadtime, kTakeover}},
    };
    return all;
}

int tell_scenario(const std::string& name, const std::string& config_dir, bool shows_log) {
    const Scenario& scenario = find_scenario(name);
    const std::optional<ClusterConfig> own_files = own_files_of(scenario);
    if (own_files && !config_dir.empty()) {
        fmt::print(stderr, "ha-lab: {} has files of its own, and takes no --config-dir\n", name);
        return kLacking;
    }
    if (scenario.tell == postgresql_fails_over && !can_have_database()) return kLacking;
    if (!has_files(scenario, config_dir)) return kLacking;
    const ClusterConfig config = config_dir.empty() ? own_files.value_or(ClusterConfig())
                                                    : ClusterConfig::from_directory(config_dir);
    if (!has_programs(scenario, config)) return kLacking;
    using enum Narrator::Voice;
    return play(scenario, config, shows_log ? kStoryAndLog : kStory) ? 0 : 1;
}

std::vector<Narrator::Outage> measure_scenario(const std::string& name,
                                               const std::string& programs) {
    const Scenario& scenario = find_scenario(name);
    auto outages = play(scenario, own_files_of(scenario).value_or(ClusterConfig()),
                        Narrator::Voice::kNone, programs);
    if (!outages) throw LabError("it failed; see `ha-lab scenario " + name + "`");
    return std::move(*outages);
}

}  // namespace hb::lab
