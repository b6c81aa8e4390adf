// HAProxy runs on both nodes, and is killed where the address is: how long until a client gets
// answers from the other node, and how much of that is after the check has failed. keepalived makes
// the same check as often; its shortest interval is a second.
#include <fmt/format.h>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/keepalived.hpp"
#include "tests/ha-lab/lab/web_service.hpp"

namespace hb::lab {
namespace {

constexpr double kMovePromiseMs = 10;  // promised beyond interval times fall
constexpr const char* kCheck = "/usr/bin/pgrep haproxy";

struct HealthRows {
    Measurement outage;
    Measurement move;
    HealthRows(const std::string& name, double detection_ms, double move_ms)
        : outage{"health, " + name, detection_ms + move_ms, {}, 0, {}},
          move{"health, " + name + ": after the check", move_ms, {}, 0, {}} {}
};

// `failed`: what node1 logs when its check has failed.
void kill_proxy(Lab& lab, HealthRows& rows, const std::string& failed) {
    first_answer(lab.client(), kVip, "node1");
    const std::size_t log = lab.log().mark();
    const LabTime begin = LabClock::now();
    lab.node(1).kill("haproxy");
    const LabTime answered = first_answer(lab.client(), kVip, "node2");
    const auto line = lab.log().find("node1", failed, log);
    if (!line) throw LabError("node1 does not log '" + failed + "'");
    rows.outage.values.push_back(to_ms(answered - begin));
    rows.move.values.push_back(to_ms(answered - line->at));
}

// A lab of its own for each run: a group that has just moved for such a reason waits before it does
// so again.
template <typename Run>
void health_series(BenchTable& table, HealthRows rows, const Run& run) {
    if (!table.wanted(rows.outage.name) && !table.wanted(rows.move.name)) return;
    table.repeat({&rows.outage, &rows.move}, [&] {
        Lab lab(table.lab());
        lab.boot_all();
        for (const unsigned n : {1U, 2U})
            start_web_service(lab.node(n));
        run(lab, rows);
    });
    table.keep(std::move(rows.outage));
    table.keep(std::move(rows.move));
}

void our_checks(BenchTable& table, const std::string& name, double interval_ms, const char* check) {
    health_series(
        table, HealthRows(name, 2 * interval_ms, kMovePromiseMs), [&](Lab& lab, HealthRows& rows) {
            ClusterConfig config;
            config.more = {fmt::format("health all interval={}ms fall=2 {}", interval_ms, check)};
            Cluster cluster(lab, config);
            cluster.run();
            kill_proxy(lab, rows, " fails: ");
        });
}

void keepalived_checks(BenchTable& table) {
    if (!has_keepalived()) return;
    health_series(
        table, HealthRows("keepalived, 2 checks of 1 s", 0, 0), [](Lab& lab, HealthRows& rows) {
            for (const unsigned n : {1U, 2U}) {
                start_keepalived(lab.node(n), "0.28", {std::string(kVip) + "/24"}, kCheck);
                if (n == 1) first_answer(lab.client(), kVip, "node1");
            }
            lab.wakeup().wait(Cluster::kGenerous, [&] {
                return lab.log().count("node2", "VRRP_Script(check) succeeded") > 0;
            });
            kill_proxy(lab, rows, "VRRP_Script(check) failed");
        });
}

}  // namespace

void measure_health(BenchTable& table) {
    our_checks(table, "2 checks of 100 ms", 100, "http http://127.0.0.1/healthz");
    our_checks(table, "2 checks of 1 s", 1000, (std::string("script ") + kCheck).c_str());
    keepalived_checks(table);
}

}  // namespace hb::lab
