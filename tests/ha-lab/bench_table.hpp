// The table of a bench: what was measured, its medians, what is promised of them; printed and as
// JSON (bench.hpp). Measurements are added by series of runs.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tests/ha-lab/bench.hpp"
#include "tests/ha-lab/lab/cluster.hpp"
#include "tests/ha-lab/lab/probe.hpp"

namespace hb::lab {

// One row of the table: values in milliseconds, and what the project promises of their median.
struct Measurement {
    std::string name;
    double promise_ms = 0;  // 0: nothing is promised (of others, for one)
    std::vector<double> values;
    double longest_pause_ms = 0;  // of the probe itself: how trustworthy the maximum is
    std::string error;            // why there are fewer values than runs
    bool is_single = false;       // one run takes minutes, so there is only one

    [[nodiscard]] double at(double share) const;
    [[nodiscard]] bool kept(unsigned runs) const;
    void take(const ProbeReport& report);
};

// What the suite costs while nothing happens. Measured once, whatever --runs says.
struct RestFigure {
    std::string name;
    std::string unit;
    double ours = 0;
    std::optional<double> keepalived = {};  // none: this machine has none
    double goal = 0;                        // 0: nothing is promised

    [[nodiscard]] bool kept() const { return goal <= 0 || ours <= goal; }
};

// One figure of a database under the suite and of one that is replicated in another way, measured
// in the same run. The promise is about the ratio of their medians.
struct Comparison {
    struct Side {
        Measurement runs = {};
        std::size_t acknowledged = 0;  // commits
        std::size_t lost = 0;          // of those
    };

    std::string name;
    std::string unit;
    std::string other;
    double promised_ratio = 0;  // 0: nothing is promised
    bool more_is_better = false;
    Side ours = {};
    std::optional<Side> theirs = {};  // none: this machine lacks the other
    std::string how_to_get_other = "tools/install-deps bench";

    [[nodiscard]] std::optional<double> ratio() const;
    [[nodiscard]] bool kept(unsigned runs) const;
};

class BenchTable {
  public:
    // `programs` is an unpacked package; if it is empty, the programs of the build are measured.
    BenchTable(BenchOptions options, std::string programs)
        : options_(std::move(options)), programs_(std::move(programs)) {}

    [[nodiscard]] LabOptions lab(unsigned nodes = 2) const {
        return {.nodes = nodes, .programs = programs_};
    }

    [[nodiscard]] const std::string& beside() const { return options_.beside; }
    [[nodiscard]] bool is_of_release() const { return !beside().empty() && programs_ == beside(); }
    [[nodiscard]] const std::string& packages() const { return options_.packages; }
    [[nodiscard]] bool with_pacemaker() const { return options_.with_pacemaker; }
    [[nodiscard]] unsigned runs() const { return options_.runs; }
    [[nodiscard]] bool wanted(const std::string& name) const {
        const auto is_in_name = [&](const std::string& text) { return name.contains(text); };
        return (options_.only.empty() || std::ranges::any_of(options_.only, is_in_name)) &&
               std::ranges::none_of(options_.without, is_in_name);
    }
    // Runs `cycle` as often as asked for (at most so often); the first failure ends the series and
    // is kept in the rows.
    template <typename Cycle>
    void repeat(std::vector<Measurement*> rows, const Cycle& cycle) {
        for (unsigned run = 0; run < (rows[0]->is_single ? 1 : options_.runs); ++run) {
            show_progress(fmt::format("{:<44} {:>3}/{}", rows[0]->name, run + 1, options_.runs));
            try {
                cycle();
            } catch (const LabError& e) {
                for (Measurement* row : rows)
                    row->error = e.what();
                break;
            }
        }
        show_progress("");
    }
    void keep(Measurement row) {
        if (wanted(row.name)) rows_.push_back(std::move(row));
    }

    void keep(RestFigure figure);  // the newest of each name
    void keep(Comparison row) { comparisons_.push_back(std::move(row)); }
    void keep_web_pair(nlohmann::json figures) { web_pair_ = std::move(figures); }

    [[nodiscard]] bool empty() const {
        return rows_.empty() && at_rest_.empty() && comparisons_.empty() && web_pair_.is_null();
    }
    [[nodiscard]] bool all_kept() const;
    void print() const;
    void print_ratios(const BenchTable& release) const;
    void write_json() const;  // when it is asked for

  private:
    // One line that is written over, for a person who waits.
    static void show_progress(const std::string& text);
    void print_rest() const;
    void print_comparisons() const;

    const BenchOptions options_;
    const std::string programs_;
    std::vector<Measurement> rows_;
    std::vector<RestFigure> at_rest_;
    std::vector<Comparison> comparisons_;
    nlohmann::json web_pair_;
};

// bench_addresses.cpp: groups of very many addresses.
void measure_many_addresses(BenchTable& table);
// bench_clients.cpp: clients that wait for an answer when the owner fails, beside keepalived.
void measure_clients(BenchTable& table);
// bench_rest.cpp: a standby node with nothing to do.
void measure_rest(BenchTable& table);
// bench_files.cpp: a changed file of a group, beside rsync.
void measure_files(BenchTable& table);
// bench_health.cpp: a service that dies where the address is.
void measure_health(BenchTable& table);
// bench_many_nodes.cpp: one failure among sixteen nodes.
void measure_many_nodes(BenchTable& table);
// bench_postgresql.cpp: a replicated database, beside Patroni or a release.
void measure_postgresql(BenchTable& table);
// bench_percentiles.cpp: short cycles that can be repeated a thousand times, beside keepalived.
void measure_percentiles(BenchTable& table);
// bench_routed.cpp: an address that BGP announces, beside keepalived.
void measure_routed(BenchTable& table);
// bench_web_pair.cpp: what the clients of the README's pair see, beside keepalived.
void measure_web_pair(BenchTable& table);
// bench_witness.cpp: two nodes and a third machine.
void measure_witness(BenchTable& table);

}  // namespace hb::lab
