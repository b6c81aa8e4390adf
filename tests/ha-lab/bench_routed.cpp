// An address that BGP announces, for a client behind the router, at a deadtime of 1 s. The suite
// has a witness. keepalived puts the address on lo, from where the same daemon exports it.
#include <thread>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/keepalived.hpp"
#include "tests/ha-lab/lab/bgp_network.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"

namespace hb::lab {
namespace {

constexpr Duration kLongestHoldTime = 300s;

std::string export_of_lo(const BgpOptions& options, unsigned n) {
    const bool is_frr = options.daemon == "frr";
    std::string text =
        is_frr
            ? fmt::format(
                  "router bgp 65001\n bgp router-id 10.0.{}.1\n no bgp ebgp-requires-policy\n", n)
            : "protocol direct { ipv4; interface \"lo\"; }\nprotocol bfd {}\n";
    for (const std::string& router :
         {fmt::format("10.0.{}.254", n), fmt::format("fd00:{}::fe", n)}) {
        const int version = router.contains(':') ? 6 : 4;
        text += is_frr
                    ? fmt::format(
                          " neighbor {0} remote-as 65000\n address-family ipv{1} unicast\n  "
                          "neighbor {0} activate\n  redistribute connected\n exit-address-family\n",
                          router, version)
                    : fmt::format(
                          "protocol bgp {{ local as 65001; neighbor {} as 65000; bfd {};\n ipv{} "
                          "{{ import none; export all; }}; }}\n",
                          router, options.bfd ? "on" : "off", version);
        if (is_frr && options.bfd) text += fmt::format(" neighbor {} bfd\n", router);
    }
    return text;
}

class RoutedBench {
  public:
    RoutedBench(const BenchTable& table, const BgpOptions& options, bool is_keepalived)
        : is_keepalived_(is_keepalived),
          lab_(table.lab()),
          cluster_(lab_, BgpNetwork::cluster_config()),
          bgp_(lab_, options),
          witness_(lab_) {
        for (const unsigned n : {1U, 2U}) {
            bgp_.configure(n, is_keepalived ? export_of_lo(options, n) : "");
            bgp_.start_daemon(n);
        }
        cluster_.wait("the sessions are up", [&] { return bgp_.has_all_sessions(); });
        is_keepalived ? run_keepalived() : run_suite();
        cluster_.wait("the router has the route", [&] { return bgp_.next_hop(kRoutedVip) == 1; });
    }

    void move(Measurement& row) {
        const unsigned to = row.values.size() % 2 == 0 ? 2 : 1;
        measure(row, to, [&] {
            if (is_keepalived_) return move_keepalived(cluster_.node(1), to);
            cluster_.ask(1, {"move", "web", cluster_.node(to).name()});
        });
    }

    void power_off(Measurement& row) {
        measure(row, 2, [&] { cluster_.node(1).power_off(); });
    }

  private:
    void run_suite() {
        cluster_.run();
        witness_.serve(cluster_);
        WitnessHost::wait_counts(cluster_);
    }

    void run_keepalived() {
        for (const unsigned n : {1U, 2U}) {
            start_keepalived_with(cluster_.node(n), "0.3", fmt::format("{}/32 dev lo", kRoutedVip),
                                  fmt::format(" unicast_peer {{\n  10.0.{}.1\n }}", 3 - n));
            cluster_.wait_owner(1, kRoutedVip);
        }
    }

    void measure(Measurement& row, unsigned owner, const std::function<void()>& act) {
        const Probe probe(lab_.far(), kRoutedVip);
        // The daemons come to rest, and the runs meet different phases of the heartbeats.
        std::this_thread::sleep_for(1s + 61ms * (row.values.size() % 5));
        act();
        cluster_.wait_owner(owner, kRoutedVip);
        const LabTime moved = LabClock::now();
        cluster_.wait(
            "the client is served", [&] { return probe.answered_since(moved); }, kLongestHoldTime);
        row.take(probe.report());
    }

    bool is_keepalived_;
    Lab lab_;
    Cluster cluster_;
    BgpNetwork bgp_;
    WitnessHost witness_;
};

void measure_routed_pair(BenchTable& table, const BgpOptions& options, bool is_keepalived) {
    const std::string who =
        fmt::format("routed, {}, {}{}: ", options.daemon, is_keepalived ? "keepalived" : "ha-suite",
                    options.bfd ? " with BFD" : "");
    Measurement move{who + "planned move"};
    if (table.wanted(move.name) && !options.bfd) {
        RoutedBench bench(table, options, is_keepalived);
        table.repeat({&move}, [&] { bench.move(move); });
        table.keep(std::move(move));
    }
    Measurement off{.name = who + "power-off",
                    .promise_ms = is_keepalived ? 0.0 : 1100,
                    .is_single = is_keepalived && !options.bfd};
    if (!table.wanted(off.name)) return;
    table.repeat({&off}, [&] { RoutedBench(table, options, is_keepalived).power_off(off); });
    table.keep(std::move(off));
}

}  // namespace

void measure_routed(BenchTable& table) {
    for (const char* daemon : {"bird", "frr"}) {
        measure_routed_pair(table, {daemon}, false);
        for (const bool bfd : {false, true})
            if (has_keepalived()) measure_routed_pair(table, {daemon, bfd}, true);
    }
}

}  // namespace hb::lab
