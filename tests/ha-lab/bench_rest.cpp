// What a suite costs that has nothing to do: a standby node beside an owner, one address.
// keepalived runs beside it on the same nodes at the same time, with an address of its own, so that
// whatever else the machine does weighs on both.
//
// CPU time is what the scheduler counted for every thread; memory is PSS: a page that several
// processes have counts for each in part. The pages that lie in memory for both nodes of the lab
// are a part of that.
#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <set>
#include <thread>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/keepalived.hpp"
#include "tests/ha-lab/lab/waiting_clients.hpp"

namespace hb::lab {
namespace {

constexpr Duration kSettle = 5s;  // what a start leaves to be done is not rest
constexpr Duration kMeasured = 60s;
constexpr const char* kMemory = "at rest, memory of all processes";

struct Usage {
    double cpu_ms = 0;
    double memory_mb = 0;
};

// A process that ended meanwhile has used nothing.
double cpu_ms(const std::string& process) {
    double sum = 0;
    std::error_code gone;
    for (const auto& thread : std::filesystem::directory_iterator(process + "/task", gone)) {
        double nanoseconds = 0;
        std::ifstream(thread.path() / "schedstat") >> nanoseconds;
        sum += nanoseconds / 1e6;
    }
    return sum;
}

double pss_mb(const std::string& process) {
    std::ifstream in(process + "/smaps_rollup");
    for (std::string word; in >> word;) {
        double kilobytes = 0;
        if (word == "Pss:" && in >> kilobytes) return kilobytes / 1024;
    }
    return 0;
}

// Of a program and everything that it started.
Usage usage(Node& node, const Process& first) {
    std::set<pid_t> tree = {first.pid()};
    const std::vector<RunningProcess> all = node.processes();
    for (std::size_t before = 0; before != tree.size();) {
        before = tree.size();
        for (const RunningProcess& p : all)
            if (tree.contains(p.parent)) tree.insert(p.pid);
    }
    Usage sum;
    for (const pid_t pid : tree) {
        const std::string process = fmt::format("/proc/{}/root/proc/{}", node.init_pid(), pid);
        sum.cpu_ms += cpu_ms(process);
        sum.memory_mb += pss_mb(process);
    }
    return sum;
}

struct Interval {
    const char* name;
    const char* keepalive;
    const char* deadtime;
    const char* advert_int;
    double goal_ms;
};

void measure(BenchTable& table, const Interval& interval) {
    RestFigure cpu{.name = interval.name, .unit = "ms CPU per minute", .goal = interval.goal_ms};
    RestFigure memory{.name = kMemory, .unit = "MB", .goal = 16};
    ClusterConfig config;
    config.keepalive = interval.keepalive;
    config.deadtime = interval.deadtime;
    config.initdead = interval.deadtime;
    Lab lab(table.lab());
    Cluster cluster(lab, config);
    cluster.run();
    std::shared_ptr<Process> other;
    if (has_keepalived()) {
        const std::vector<std::string> address = {"10.77.0.101/24"};
        start_keepalived(cluster.node(1), interval.advert_int, address);
        cluster.wait_owner(1, "10.77.0.101");
        other = start_keepalived(cluster.node(2), interval.advert_int, address);
    }
    std::this_thread::sleep_for(kSettle);
    const auto ours = [&] { return usage(cluster.node(2), cluster.master(2)); };
    const auto theirs = [&] { return other ? usage(cluster.node(2), *other) : Usage{}; };
    const Usage ours_before = ours(), theirs_before = theirs();
    const LabTime begin = LabClock::now();
    std::this_thread::sleep_for(kMeasured);
    const double minutes = to_ms(LabClock::now() - begin) / 60'000;
    const Usage ours_after = ours(), theirs_after = theirs();
    cpu.ours = (ours_after.cpu_ms - ours_before.cpu_ms) / minutes;
    memory.ours = ours_after.memory_mb;
    if (other) {
        cpu.keepalived = (theirs_after.cpu_ms - theirs_before.cpu_ms) / minutes;
        memory.keepalived = theirs_after.memory_mb;
    }
    table.keep(std::move(cpu));
    table.keep(std::move(memory));
}

constexpr const char* kHealth = "hb-health, 200 TCP checks a second";

// Ten lines at the shortest interval, and heartbeats as fast as they go: none may be late for that.
void measure_checks(BenchTable& table) {
    ClusterConfig config{.keepalive = "20ms", .deadtime = "100ms"};
    config.more = {"status_page 127.0.0.1:9694"};  // something that listens
    for (int i = 0; i < 10; ++i)
        config.more.emplace_back("health all interval=50ms tcp 127.0.0.1:9694");
    Lab lab(table.lab());
    Cluster cluster(lab, config);
    cluster.run();
    std::this_thread::sleep_for(kSettle);
    const auto cpu = [&] {
        return cpu_ms(fmt::format("/proc/{}/root/proc/{}", cluster.node(2).init_pid(),
                                  cluster.node(2).pid_of("hb-health").value_or(0)));
    };
    const std::size_t log = lab.log().mark();
    const double before = cpu();
    const LabTime begin = LabClock::now();
    std::this_thread::sleep_for(kMeasured);
    const double minutes = to_ms(LabClock::now() - begin) / 60'000;
    RestFigure figure{.name = kHealth, .unit = "ms CPU per minute", .goal = 3000};
    figure.ours = (cpu() - before) / minutes;
    table.keep(std::move(figure));
    if (const std::size_t late = lab.log().count("node", "Late heartbeat", log); late > 0)
        std::printf("%zu late heartbeats beside health checks\n", late);
}

constexpr const char* kList = "list of 10,000 connections, 1,000 new a second";

// What each node's suite uses in a minute of that load, without what it uses with the list turned
// off. Each new connection replaces the oldest, so that the list changes as much as it can.
void measure_list(BenchTable& table) {
    std::array<double, 2> costs{};
    for (const bool is_on : {true, false}) {
        Lab lab(table.lab());
        Cluster cluster(lab, {.more = {is_on ? "" : "wake_clients off"}});
        cluster.run();
        start_silent_server(cluster.node(1));
        lab.client().sysctl("ipv4/tcp_tw_reuse", "1");
        WaitingClients clients(lab.client(), kVip, 10'000);
        clients.replace_each_second(1000);
        std::this_thread::sleep_for(kSettle);
        const auto add = [&](double sign) {
            for (const unsigned n : {1U, 2U})
                costs.at(n - 1) += sign * usage(cluster.node(n), cluster.master(n)).cpu_ms;
        };
        add(is_on ? -1 : 1);
        std::this_thread::sleep_for(kMeasured);
        add(is_on ? 1 : -1);
        if (clients.greeted_since(LabClock::now() - 1s).size() < 900)
            throw LabError("the clients have not kept their rate");
    }
    for (const unsigned n : {1U, 2U})
        table.keep(RestFigure{.name = fmt::format("{}, {}", kList, n == 1 ? "owner" : "standby"),
                              .unit = "ms CPU per minute",
                              .ours = costs.at(n - 1),
                              .goal = 1800});
}

}  // namespace

void measure_rest(BenchTable& table) {
    for (const Interval& interval :
         {Interval{"at rest, heartbeats every 100 ms", "100ms", "1s", "0.1", 0},
          Interval{"at rest, heartbeats every second", "1s", "10s", "1", 40}})
        if (table.wanted(interval.name)) measure(table, interval);
    if (table.wanted(kHealth)) measure_checks(table);
    if (table.wanted(kList) && !table.is_of_release()) measure_list(table);
}

}  // namespace hb::lab
