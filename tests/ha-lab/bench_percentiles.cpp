// Power failures at a deadtime of 100 ms, for `--runs 1000`. keepalived sends an
// advertisement every 30 ms, and so takes over after the same time.
#include <thread>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/keepalived.hpp"

namespace hb::lab {
namespace {

class PercentileBench {
  public:
    PercentileBench(const BenchTable& table, bool is_keepalived)
        : is_keepalived_(is_keepalived),
          lab_(table.lab()),
          cluster_(lab_, {.keepalive = "25ms", .deadtime = "100ms"}) {
        start(1);
        start(2);
        wait_for_node1();
    }

    void power_off(Measurement& row) {
        {
            const Probe probe(lab_.client(), kVip);
            // The failures are spread evenly over the time between two heartbeats.
            std::this_thread::sleep_for(1ms * (row.values.size() % (is_keepalived_ ? 30 : 25)));
            cluster_.node(1).power_off();
            cluster_.wait_moved(2, probe);
            row.take(probe.report());
        }
        cluster_.node(1).boot();
        start(1);
        wait_for_node1();
    }

  private:
    void start(unsigned n) {
        if (!is_keepalived_) return cluster_.start(n);
        start_keepalived_with(cluster_.node(n), "0.03", fmt::format("{}/24 dev eth0", kVip));
    }
    void wait_for_node1() { is_keepalived_ ? cluster_.wait_owner(1) : cluster_.wait_settled(); }

    bool is_keepalived_;
    Lab lab_;
    Cluster cluster_;
};

}  // namespace

void measure_percentiles(BenchTable& table) {
    for (const bool is_keepalived : {false, true}) {
        Measurement row{
            fmt::format("percentiles: power-off, {}", is_keepalived ? "keepalived" : "ha-suite")};
        if (!table.wanted(row.name) || (is_keepalived && !has_keepalived())) continue;
        if (!is_keepalived) row.promise_ms = 120;
        PercentileBench bench(table, is_keepalived);
        table.repeat({&row}, [&] { bench.power_off(row); });
        table.keep(std::move(row));
    }
}

}  // namespace hb::lab
