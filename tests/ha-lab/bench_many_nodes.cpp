// Sixteen nodes on one machine: what one failure costs them all decides how soon the client is
// answered again.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/lab/probe.hpp"

namespace hb::lab {
namespace {

constexpr unsigned kNodes = 16;

// The first group is the client's, on node1; the others are spread over all nodes.
ClusterConfig configuration(unsigned groups) {
    ClusterConfig config;
    config.nodes = kNodes;
    config.keepalive = "200ms";  // with a majority to lose, deadtime has to be five of them
    config.initdead = "20s";     // they start one after the other
    for (unsigned n = 1; n < groups; ++n)
        config.groups.push_back(
            {.preferred = 1 + n % kNodes,
             .resources = fmt::format("10.78.{}.{}/16/eth0", 1 + n / 250, 1 + n % 250)});
    return config;
}

// Each node is asked until it says so, and no longer: the answers cost what is measured next.
void wait_settled(Cluster& cluster) {
    for (unsigned n = 1; n <= kNodes; ++n)
        cluster.wait(
            fmt::format("node{} sees all nodes active", n),
            [&] {
                const auto status = cluster.status(n);
                return status && std::ranges::all_of(status->at("nodes"), [](const auto& node) {
                           return node.at("status") == "active";
                       });
            },
            60s);
    for (const std::string& address : cluster.addresses())
        cluster.wait(fmt::format("{} is on one node", address),
                     [&] { return cluster.lab().addresses().holders(address).size() == 1; });
    cluster.wait_owner(1);
}

void power_off(BenchTable& table, const std::string& name, unsigned groups) {
    Measurement row{name, 1100, {}, 0, {}};
    if (!table.wanted(name)) return;
    Lab lab(table.lab(kNodes));
    Cluster cluster(lab, configuration(groups));
    const auto power_off_and_back = [&] {
        Probe probe(lab.client(), Cluster::kVip);
        cluster.node(1).power_off();
        cluster.wait("another node has the address", [&] {
            const std::set<unsigned> holders = lab.addresses().holders(Cluster::kVip);
            return holders.size() == 1 && !holders.contains(1);
        });
        const LabTime moved = LabClock::now();
        cluster.wait("the client is answered again", [&] { return probe.answered_since(moved); });
        row.take(probe.report());
        // The second wording is that of earlier releases (--beside).
        if (lab.log().find("node", "large heartbeat packets are being lost") ||
            lab.log().find("node", "only small heartbeat packets"))
            throw WaitError("a node took the load for a way that loses long packets");
        cluster.boot(1);
        wait_settled(cluster);
    };
    cluster.start_all();
    wait_settled(cluster);
    table.repeat({&row}, [&] {
        try {
            power_off_and_back();
        } catch (const WaitError&) {
            fmt::print("{}", cluster.story());
            throw;
        }
    });
    table.keep(std::move(row));
}

}  // namespace

void measure_many_nodes(BenchTable& table) {
    power_off(table, "power-off, deadtime 1 s, 16 nodes", 1);
    power_off(table, "power-off, deadtime 1 s, 16 nodes, 200 groups", 200);
}

}  // namespace hb::lab
