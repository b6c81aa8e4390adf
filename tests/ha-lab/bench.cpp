#include "tests/ha-lab/bench.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <thread>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/lab/arp_watch.hpp"
#include "tests/ha-lab/lab/cluster.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/ha-lab/lab/probe.hpp"
#include "tests/ha-lab/scenarios/scenarios.hpp"

namespace hb::lab {
namespace {

class Bench {
  public:
    explicit Bench(BenchTable& table) : table_(table) {}

    void run() {
        power_off("power-off, deadtime 1 s", 2, "250ms", "1s", 1020);
        power_off("power-off, deadtime 100 ms", 2, "25ms", "100ms", 120);
        // A view of the two that are left (docs/internals/protocol.md, 12), that is frames, not
        // time. With a majority to lose, deadtime has to be five keepalives.
        power_off("power-off, deadtime 1 s, 3 nodes", 3, "200ms", "1s", 1020);
        for (const char* daemon : {"hb-comm", "hb-membership", "hb-resource", "hb-ipfail"})
            kill_daemon(daemon);
        carrier_lost();
        public_cable("public cable pulled, carrier lost", Carrier::kLost, 30);
        public_cable("public cable pulled, carrier kept", Carrier::kKept, 1030);
        split_healed();
        many_scripts();
        // The other scenarios are planned moves, or have their outages in the rows above.
        for (const char* name : {"all-cables", "kill-master", "kill-watchdog", "freeze"})
            scenario(name);
    }

  private:
    // The client's outage while `act` happens, until the address is where it goes and answers.
    static void measure(Cluster& cluster, Measurement& row, unsigned new_owner,
                        const std::function<void()>& act) {
        Probe probe(cluster.lab().client(), kVip);
        act();
        cluster.wait_moved(new_owner, probe);
        row.take(probe.report());
    }

    // Measured in one cluster, if one of the rows is wanted.
    template <typename Cycle>
    void series(const std::vector<Measurement*>& rows, const ClusterConfig& config,
                const Cycle& cycle) {
        if (std::ranges::none_of(rows,
                                 [&](const Measurement* row) { return table_.wanted(row->name); }))
            return;
        Lab lab(table_.lab(config.nodes));
        Cluster cluster(lab, config);
        cluster.run();
        table_.repeat(rows, [&] { cycle(cluster); });
    }

    void power_off(const std::string& name, unsigned nodes, const std::string& keepalive,
                   const std::string& deadtime, double promise_ms) {
        Measurement row{name, promise_ms, {}, 0, {}};
        ClusterConfig config;
        config.nodes = nodes;
        config.keepalive = keepalive;
        config.deadtime = deadtime;
        series({&row}, config, [&](Cluster& cluster) {
            measure(cluster, row, 2, [&] { cluster.node(1).power_off(); });
            cluster.boot(1);
            cluster.wait_settled();
        });
        table_.keep(std::move(row));
    }

    void kill_daemon(const std::string& daemon) {
        Measurement row{"SIGKILL of " + daemon, 20, {}, 0, {}};
        ClusterConfig config;
        config.more = {"respawn hacluster /usr/lib/heartbeat/ipfail"};
        series({&row}, config, [&](Cluster& cluster) {
            Probe probe(cluster.lab().client(), kVip);
            cluster.respawn(1, daemon);
            cluster.wait_settled();
            row.take(probe.report());
        });
        table_.keep(std::move(row));
    }

    // Not an outage: from the loss of the carrier to the line in the log of that node. A cluster of
    // its own for each run: the third death of a link is logged as flapping, and later ones not.
    void carrier_lost() {
        Measurement row{"public cable without carrier, reported", 20, {}, 0, {}};
        if (!table_.wanted(row.name)) return;
        ClusterConfig config;
        config.media = {"bcast eth0 eth1"};
        table_.repeat({&row}, [&] {
            Lab lab(table_.lab());
            Cluster cluster(lab, config);
            cluster.run();
            const std::size_t events = lab.addresses().mark();
            const std::size_t mark = lab.log().mark();
            cluster.node(1).pull(Cable::kService, Carrier::kLost);
            const LogLine reported = cluster.wait_log(1, "eth0 dead", mark);
            std::optional<LabTime> lost;
            cluster.wait("the lab sees that node1 has no carrier", [&] {
                for (const AddressEvent& e : lab.addresses().events(events))
                    if (!lost && e.what == AddressEvent::What::kCarrierLost && e.node == 1)
                        lost = e.at;
                return lost.has_value();
            });
            row.values.push_back(std::max(0.0, to_ms(reported.at - *lost)));  // it may be first
        });
        table_.keep(std::move(row));
    }

    // With hb-ipfail and a ping node, deadping 1 s. A cluster of its own for each run: one that has
    // just moved for such a reason holds the next move back.
    void public_cable(const std::string& name, Carrier carrier, double promise_ms) {
        Measurement row{name, promise_ms, {}, 0, {}};
        if (!table_.wanted(row.name)) return;
        ClusterConfig config;
        config.keepalive = "200ms";
        config.more = {std::string("ping ") + Lab::kRouterAddress,
                       "respawn hacluster /usr/lib/heartbeat/ipfail"};
        table_.repeat({&row}, [&] {
            Lab lab(table_.lab());
            Cluster cluster(lab, config);
            cluster.run();
            for (unsigned n = 1; n <= 2; ++n)
                cluster.wait_log(n, "Ping node count is balanced.");
            measure(cluster, row, 2, [&] { cluster.node(1).pull(Cable::kService, carrier); });
        });
        table_.keep(std::move(row));
    }

    // Not an outage: from the healing of all networks, both nodes having the address, until one has
    // it alone and has announced that. By docs/internals/protocol.md, 12: at most a keepalive until
    // a frame comes through, then heard, propose, accept, the table, and a stop: a few frames, for
    // which there is a keepalive more. The runs are spread over the second after the takeover: what
    // one takes depends on how soon the next heartbeat or announcement is due.
    void split_healed() {
        Measurement row{"split of all networks healed: one owner", 520, {}, 0, {}};
        series({&row}, {}, [&](Cluster& cluster) {
            Lab& lab = cluster.lab();
            lab.split({1}, {2});
            cluster.wait("both have the address",
                         [&] { return lab.addresses().holders(kVip) == std::set<unsigned>{1, 2}; });
            std::this_thread::sleep_for(1000ms * row.values.size() / table_.runs());
            // It asks nothing: the bridge would flood the answers, and show each node the other.
            ArpWatch arp(lab.client(), {});
            const LabTime asked_to_heal = LabClock::now();  // a few ms before it is done
            lab.heal();
            cluster.wait_owner(1);
            const LabTime alone = lab.addresses().events_of(kVip).back().at;
            std::optional<LabTime> announced;
            cluster.wait("node1 announces the address", [&] {
                announced = announced_by(arp, cluster.node(1), asked_to_heal);
                return announced.has_value();
            });
            row.values.push_back(to_ms(std::max(alone, *announced) - asked_to_heal));
            cluster.wait_settled();
        });
        table_.keep(std::move(row));
    }

    // Not an outage: from the wish until the last of 200 groups runs on the other node. Each group
    // is a script that takes 200 ms for its stop and 200 ms for its start; 32 begin at once.
    // Heartbeats of 10 ms go on all the time: one that is late ends the series.
    void many_scripts() {
        Measurement row{"200 groups with scripts of 200 ms move", 10000, {}, 0, {}};
        if (!table_.wanted(row.name)) return;
        constexpr unsigned kGroups = 200;
        constexpr const char* kSlow =
            "#!/bin/sh\n"
            "case $2 in\n"
            "start) sleep 0.2; : > /run/slow.$1; echo it runs;;\n"
            "stop) sleep 0.2; rm -f /run/slow.$1;;\n"
            "status) [ -e /run/slow.$1 ] && echo running || echo stopped;;\n"
            "esac\n";
        ClusterConfig config;
        config.keepalive = "10ms";
        config.deadtime = "100ms";
        for (unsigned i = 0; i < kGroups; ++i)
            config.groups.push_back({.preferred = 1, .resources = fmt::format("slow::{}", i)});
        Lab lab(table_.lab());
        Cluster cluster(lab, config);
        cluster.write_script("/etc/ha.d/resource.d/slow", kSlow);
        const auto wait_started = [&](unsigned n, std::size_t mark) {
            cluster.wait(
                fmt::format("all scripts run on node{}", n),
                [&] {
                    return lab.log().count(fmt::format("node{}", n), ": it runs", mark) >= kGroups;
                },
                60s);
        };
        cluster.start_all();
        wait_started(1, 0);
        cluster.wait_settled();
        unsigned owner = 1;
        table_.repeat({&row}, [&] {
            const std::size_t mark = lab.log().mark();
            const LabTime asked = LabClock::now();
            cluster.ask(1, {owner == 1 ? "standby" : "takeover", "--no-wait"});
            owner = 3 - owner;
            wait_started(owner, mark);
            row.values.push_back(to_ms(LabClock::now() - asked));
            cluster.wait_owner(owner);
            if (lab.log().count("node", "Late heartbeat", mark) > 0)
                throw LabError("a heartbeat was late");
        });
        table_.keep(std::move(row));
    }

    // Each outage of the scenario is a row.
    void scenario(const std::string& name) {
        Measurement failure{"scenario " + name};
        if (!table_.wanted(failure.name)) return;
        std::vector<Measurement> rows;
        table_.repeat({&failure}, [&] {
            const std::vector<Narrator::Outage> outages =
                measure_scenario(name, table_.lab().programs);
            rows.resize(outages.size());
            for (std::size_t i = 0; i < outages.size(); ++i) {
                rows[i].name = fmt::format("{}, outage {}", failure.name, i + 1);
                rows[i].promise_ms = to_ms(outages[i].promised);
                rows[i].values.push_back(to_ms(outages[i].measured));
            }
        });
        for (Measurement& row : rows)
            table_.keep(std::move(row));
        if (!failure.error.empty()) table_.keep(std::move(failure));
    }

    // The first announcement of the address by the node since then.
    static std::optional<LabTime> announced_by(const ArpWatch& arp, const Node& node,
                                               LabTime since) {
        for (const Announcement& each : arp.announcements())
            if (each.at >= since && each.mac == node.mac(Cable::kService)) return each.at;
        return std::nullopt;
    }

    BenchTable& table_;
};

BenchTable measure_all(const BenchOptions& options, const std::string& programs) {
    BenchTable table(options, programs);
    if (!table.is_of_release()) measure_web_pair(table);
    Bench(table).run();
    measure_many_addresses(table);
    measure_many_nodes(table);
    measure_witness(table);
    measure_files(table);
    measure_health(table);
    measure_clients(table);
    measure_rest(table);
    measure_percentiles(table);
    if (!table.is_of_release()) measure_routed(table);
    if (!table.is_of_release()) measure_postgresql(table);  // it measures the release by itself
    return table;
}

// Returns the directory with the files of the suite's package.
std::string unpack_suite(const std::string& packages) {
    namespace fs = std::filesystem;
    std::vector<std::string> found;
    std::error_code error;
    for (const fs::path& file : fs::directory_iterator(packages, error))
        if (file.filename().string().starts_with("ha-suite_") && file.extension() == ".deb")
            found.push_back(file);
    if (found.size() != 1)
        throw LabError(
            fmt::format("{} has {} files ha-suite_*.deb, and needs one. tools/package "
                        "makes it in build-package",
                        packages, found.size()));
    std::string unpacked = build_path("bench-programs");
    fs::remove_all(unpacked);
    run_command({"dpkg-deb", "-x", found.front(), unpacked});
    return unpacked;
}

}  // namespace

int run_bench(const BenchOptions& options) {
    Lab::check_programs(options.beside);
    const BenchTable table =
        measure_all(options, options.packages.empty() ? "" : unpack_suite(options.packages));
    if (table.empty()) throw LabError("no measurement has such a name");
    table.print();
    table.write_json();
    if (!options.beside.empty()) table.print_ratios(measure_all(options, options.beside));
    return table.all_kept() ? 0 : 1;
}

}  // namespace hb::lab
