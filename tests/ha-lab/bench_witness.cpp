// Two nodes and a witness: what the vote adds to a takeover; and for how long a frozen owner and
// the next one both run a group without an address, where neither fencing nor a watchdog is
// configured.
#include <string>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"

namespace hb::lab {
namespace {

constexpr Duration kFrozen = 3s;

class WitnessBench {
  public:
    explicit WitnessBench(const BenchTable& table)
        : lab_(table.lab()), cluster_(lab_, configuration()), witness_(lab_) {
        cluster_.write_script("/etc/ha.d/resource.d/clocked", kClockedScript);
        cluster_.run();
        witness_.serve(cluster_);
    }

    void power_off(Measurement& row) {
        WitnessHost::wait_counts(cluster_);
        Probe probe(lab_.client(), Cluster::kVip);
        cluster_.node(1).power_off();
        cluster_.wait_moved(2, probe);
        row.take(probe.report());
        cluster_.boot(1);
        cluster_.wait_settled();
    }

    void freeze(Measurement& row) {
        WitnessHost::wait_counts(cluster_);
        cluster_.wait("node1 runs the group", [&] { return has(1, "/run/clocked"); });
        for (const unsigned n : {1U, 2U})
            cluster_.node(n).run({"rm", "-f", "/run/clocked.started", "/run/clocked.stopped"});
        cluster_.node(1).freeze();
        lab_.wakeup().wait(kFrozen, [] { return false; });
        cluster_.node(1).thaw();
        cluster_.wait("node1 has let go", [&] { return has(1, "/run/clocked.stopped"); });
        row.values.push_back(clocked_overlap(cluster_.node(1), cluster_.node(2)));
        cluster_.wait_settled();
    }

  private:
    static ClusterConfig configuration() {
        ClusterConfig config;
        config.groups = {{}, {1, "clocked"}};
        config.keepalive = "250ms";
        return config;
    }
    bool has(unsigned n, const std::string& file) { return cluster_.node(n).has_file(file); }

    Lab lab_;
    Cluster cluster_;
    WitnessHost witness_;
};

}  // namespace

void measure_witness(BenchTable& table) {
    Measurement vote{"power-off, deadtime 1 s, witness", 1030, {}, 0, {}};
    Measurement both{"owner frozen for 3 s: a group runs twice", 0, {}, 0, {}};
    if (table.wanted(vote.name)) {
        WitnessBench bench(table);
        table.repeat({&vote}, [&] { bench.power_off(vote); });
    }
    if (table.wanted(both.name)) {
        WitnessBench bench(table);
        table.repeat({&both}, [&] { bench.freeze(both); });
    }
    table.keep(std::move(vote));
    table.keep(std::move(both));
}

}  // namespace hb::lab
