// The alerts of config/prometheus.rules.yml, judged by Prometheus' own tool: with the metrics of a
// cluster that has a fault those of the fault are raised, and none with those of a healthy one.
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>

#include "tests/ha-lab/lab/paths.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kRules = "config/prometheus.rules.yml";

class Alerts : public ClusterTest {
  protected:
    void SetUp() override {
        // NOLINTNEXTLINE(bugprone-command-processor)
        if (std::system("command -v promtool >/dev/null") != 0) GTEST_SKIP() << "no promtool here";
    }
    void run(ClusterConfig config = {}) {
        config.more.emplace_back("status_page 127.0.0.1:9694");
        run_cluster(std::move(config));
    }
    // What a node says, as series that stay so for 13 hours.
    std::string series(unsigned n) {
        const std::string said =
            node(n).run({"curl", "--silent", "http://127.0.0.1:9694/metrics"}).out;
        std::istringstream lines(said);
        std::string text;
        for (std::string line; std::getline(lines, line);) {
            const std::size_t value = line.rfind(' ');
            if (line.empty() || line.starts_with('#')) continue;
            text += fmt::format("      - series: '{}'\n        values: '{}x780'\n",
                                line.substr(0, value), line.substr(value + 1));
        }
        return text;
    }
    // After so many minutes of that, these are raised, and no others. A longer time than half an
    // hour is a multiple of it, and gets 30 evaluations too, because promtool is slow.
    std::string judge(const std::string& series, unsigned minutes, const Argv& raised) {
        std::ifstream rules(source_path(kRules));
        node(2).write_file("/tmp/rules.yml", {std::istreambuf_iterator<char>(rules), {}});
        std::string test = fmt::format(
            "rule_files: [/tmp/rules.yml]\nevaluation_interval: {}m\ntests:\n"
            "  - interval: 1m\n    input_series:\n{}    promql_expr_test:\n"
            "      - expr: count by (alertname) (ALERTS{{alertstate=\"firing\"}}) > bool 0\n"
            "        eval_time: {}m\n        exp_samples:{}\n",
            std::max(1U, minutes / 30), series, minutes, raised.empty() ? " []" : "");
        for (const std::string& alert : raised)
            test += fmt::format(
                "          - labels: '{{alertname=\"{}\"}}'\n            value: 1\n", alert);
        node(2).write_file("/tmp/test.yml", test);
        const CommandResult result =
            node(2).run({"promtool", "test", "rules", "/tmp/test.yml"}, 60s);
        return result.exit_code == 0 ? "" : result.out + result.err;
    }
    void wait_metric_of(unsigned n, const std::string& id) {
        cluster().wait("the metrics have " + id, [&] {
            return series(n).contains(fmt::format("ha_suite_problems{{id=\"{}\"}}", id));
        });
    }
};

TEST_F(Alerts, none_of_a_healthy_cluster) {
    run();
    std::string said;
    cluster().wait("the page shows a healthy cluster", [&] {
        said = series(2);
        return said.contains("ha_suite_group_served{") && !said.contains("ha_suite_problems{");
    });
    EXPECT_EQ(judge(said, 780, {}), "");
}

TEST_F(Alerts, of_a_node_that_is_lost) {
    run();
    node(1).power_off();
    wait_metric_of(2, "node-dead");
    cluster().wait_owner(2);
    cluster().wait("the group runs", [&] { return !series(2).contains("group-down"); });
    const std::string said = series(2);
    EXPECT_EQ(judge(said, 0, {}), "") << "not for a moment";
    EXPECT_EQ(judge(said, 780, {"HaSuiteNoReserve"}), "");
    EXPECT_EQ(judge("      - series: 'up{job=\"ha-suite\",instance=\"node1:9694\"}'\n"
                    "        values: '0x780'\n",
                    5, {"HaSuiteNoAnswer", "HaSuiteSilent"}),
              "");
}

TEST_F(Alerts, of_an_outage_and_of_what_was_forgotten) {
    run({.media = {"bcast eth0 eth1"}});
    hactl(1, {"standby", "--stay"});
    node(1).power_off();
    node(2).pull(Cable::kService, Carrier::kLost);
    wait_metric_of(2, "group-unreachable");
    wait_metric_of(2, "node-dead");
    EXPECT_EQ(judge(series(2), 30, {"HaSuiteNoReserve", "HaSuiteOutage"}), "");
    const auto problem = [](const char* severity) {
        return fmt::format(
            "      - series: 'ha_suite_problems_by_severity{{severity=\"{}\"}}'\n"
            "        values: '1x780'\n",
            severity);
    };
    EXPECT_EQ(judge(problem("by-admin"), 780, {"HaSuiteForgotten"}), "");
    EXPECT_EQ(judge(problem("weakened"), 30, {"HaSuiteWeakened"}), "");
    EXPECT_EQ(judge(problem("two-owners"), 2, {"HaSuiteTwoOwners"}), "");
    EXPECT_EQ(judge("      - series: 'ha_suite_group_starts_total{group=\"web\"}'\n"
                    "        values: '0+1x780'\n"
                    "      - series: 'ha_suite_cluster_info{nodes=\"node1+node2\"}'\n"
                    "        values: '1x780'\n",
                    60, {"HaSuiteMovesOften"}),
              "");
}

// Prometheus itself asks the page; each query of the dashboard has an answer. Those about links
// have one while the peer is there, the others at the latest after it is lost.
TEST_F(Alerts, and_the_queries_of_the_dashboard) {
    run();
    node(2).write_file("/tmp/prometheus.yml",
                       "global: {scrape_interval: 100ms}\n"
                       "scrape_configs:\n"
                       "  - job_name: ha-suite\n"
                       "    static_configs: [{targets: ['127.0.0.1:9694']}]\n");
    const auto server =
        node(2).spawn({"prometheus", "--config.file=/tmp/prometheus.yml",
                       "--storage.tsdb.path=/tmp/series", "--web.listen-address=127.0.0.1:9090"},
                      "prometheus");
    std::ifstream file(source_path("config/grafana.json"));
    const nlohmann::json dashboard = nlohmann::json::parse(file);
    const auto wait_answers = [&](bool of_links) {
        for (const auto& panel : dashboard.at("panels"))
            for (const auto& target : panel.at("targets")) {
                const std::string query = target.at("expr");
                if (query.contains("ha_suite_link_") != of_links) continue;
                cluster().wait(query, [&] {
                    const CommandResult said = node(2).run(
                        {"promtool", "query", "instant", "http://127.0.0.1:9090", query}, 10s);
                    return said.exit_code == 0 && said.out.contains("=>");
                });
            }
    };
    wait_answers(true);
    node(1).power_off();
    cluster().wait_owner(2);
    wait_answers(false);
    node(2).signal(*server, SIGKILL);
}

}  // namespace
}  // namespace hb::lab
