// Clients have been waiting on open connections for two seconds when the owner loses power: how
// long until 99 % of them have a working connection again. keepalived moves the address as quickly,
// but tells nobody.
#include <fmt/format.h>

#include <thread>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/keepalived.hpp"
#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/ha-lab/lab/waiting_clients.hpp"

namespace hb::lab {
namespace {

constexpr std::size_t kWaitingClients = 1000;
// Each psql is a process and a backend. More of them would measure how fast this machine forks.
constexpr std::size_t kWaitingPsqls = 10;
constexpr Duration kWaitedBefore = 2s;
constexpr Duration kGivenUpAfter = 10s;
constexpr double kWokenPromiseMs = 1200;  // deadtime and 200 ms

enum class Firewall : std::uint8_t { kNone, kOnClient, kOnRouter };

const NetNamespace& host_of_clients(Lab& lab, Firewall firewall) {
    if (firewall == Firewall::kOnClient) drop_invalid_packets(lab.client());
    if (firewall == Firewall::kOnRouter) drop_invalid_packets(lab.router());
    return firewall == Firewall::kOnRouter ? lab.far() : lab.client();
}

double until_clients_work(Lab& lab, Firewall firewall) {
    for (const unsigned n : {1U, 2U})
        start_silent_server(lab.node(n));
    const WaitingClients clients(host_of_clients(lab, firewall), kVip, kWaitingClients);
    std::this_thread::sleep_for(kWaitedBefore);
    const LabTime failed = lab.node(1).power_off();
    constexpr std::size_t kMost = kWaitingClients * 99 / 100;
    for (; LabClock::now() < failed + kGivenUpAfter; std::this_thread::sleep_for(100ms))
        if (const auto times = clients.greeted_since(failed); times.size() >= kMost)
            return to_ms(times[kMost - 1] - failed);
    if (!lab.node(2).holds(kVip)) throw LabError("the address has not moved");
    return to_ms(kGivenUpAfter);
}

// The client's loop ends when a query has succeeded on the new primary.
double until_psql_works(Lab& lab, Firewall firewall) {
    Cluster cluster(lab, ReplicatedPostgresql::config(Arbiter::kWitness));
    ReplicatedPostgresql database(cluster, Arbiter::kWitness);
    database.make_database(1, CommitWriters::kTable, "max_connections = 100\n");
    database.start();
    if (firewall == Firewall::kOnClient) drop_invalid_packets(lab.client());
    const std::string psql =
        fmt::format("{}/psql -Xqh {} -U postgres -c", ReplicatedPostgresql::programs(), kVip);
    const std::string script =
        fmt::format("timeout 30 {0} 'select pg_sleep(30)'; {0} 'select 1'", psql);
    std::vector<LabTime> ended(kWaitingPsqls, LabTime::max());
    std::vector<std::jthread> clients;
    clients.reserve(ended.size());
    for (LabTime& end : ended)
        clients.emplace_back([&] {
            try {
                lab.client().run({"sh", "-c", script});
                end = LabClock::now();
            } catch (const LabError&) {
                end = LabTime::max();
            }
        });
    database.wait("all clients wait", [&] {
        return database.sql(1, "select 1 from pg_stat_activity where wait_event = 'PgSleep'")
                   .size() == kWaitingPsqls;
    });
    std::this_thread::sleep_for(kWaitedBefore);
    const LabTime failed = lab.node(1).power_off();
    clients.clear();
    if (std::ranges::max(ended) == LabTime::max()) throw LabError("a psql has failed again");
    return to_ms(std::ranges::max(ended) - failed);
}

void clients_series(BenchTable& table, Measurement row, const std::function<double(Lab&)>& run) {
    if (!table.wanted(row.name)) return;
    table.repeat({&row}, [&] {
        Lab lab(table.lab());
        row.values.push_back(run(lab));
    });
    table.keep(std::move(row));
}

}  // namespace

void measure_clients(BenchTable& table) {
    for (const auto& way : {std::pair(Firewall::kNone, ""),
                            std::pair(Firewall::kOnClient, ", conntrack on the client"),
                            std::pair(Firewall::kOnRouter, ", conntrack on a router")}) {
        clients_series(table, {fmt::format("1,000 waiting clients{}", way.second), kWokenPromiseMs},
                       [&](Lab& lab) {
                           Cluster cluster(lab);
                           cluster.run();
                           return until_clients_work(lab, way.first);
                       });
        if (way.first != Firewall::kOnRouter &&
            ReplicatedPostgresql::cannot_run(Arbiter::kWitness).empty())
            clients_series(table, {fmt::format("10 waiting psql{}", way.second), kWokenPromiseMs},
                           [&](Lab& lab) { return until_psql_works(lab, way.first); });
    }
    if (!has_keepalived()) return;
    clients_series(
        table, {.name = "1,000 waiting clients, keepalived (10 s: never)", .is_single = true},
        [](Lab& lab) {
            lab.boot_all();
            for (const unsigned n : {1U, 2U}) {
                start_keepalived_with(lab.node(n), "0.3", "10.77.0.100/24 dev eth0");
                lab.wakeup().wait(Cluster::kGenerous, [&] { return lab.node(1).holds(kVip); });
            }
            return until_clients_work(lab, Firewall::kNone);
        });
}

}  // namespace hb::lab
