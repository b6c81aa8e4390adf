#include "tests/ha-lab/bench_table.hpp"

#include <unistd.h>

#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>

namespace hb::lab {
namespace {

nlohmann::json side_json(const Comparison::Side& side) {
    return {{"median", side.runs.at(0.5)},
            {"values", side.runs.values},
            {"acknowledged", side.acknowledged},
            {"lost", side.lost},
            {"error", side.runs.error}};
}

void print_side(const std::string& name, const Comparison::Side& side) {
    const Measurement& m = side.runs;
    fmt::print("    {:<40} {:>9.1f} {:>9.1f} {:>9.1f} {:>5}", name, m.at(0.5), m.at(0), m.at(1),
               m.values.size());
    if (side.acknowledged > 0)
        fmt::print("  lost {} of {} acknowledged commits", side.lost, side.acknowledged);
    fmt::print("\n");
    if (!m.error.empty()) fmt::print("    ended early: {}\n", m.error);
}

}  // namespace

double Measurement::at(double share) const {
    if (values.empty()) return 0;
    std::vector<double> sorted = values;
    std::sort(sorted.begin(), sorted.end());
    const double nearest_rank = std::ceil(share * static_cast<double>(sorted.size()));
    return sorted[static_cast<std::size_t>(std::max(nearest_rank, 1.0)) - 1];
}

bool Measurement::kept(unsigned runs) const {
    return values.size() == (is_single ? 1 : runs) && (promise_ms <= 0 || at(0.5) <= promise_ms);
}

void Measurement::take(const ProbeReport& report) {
    values.push_back(to_ms(report.outage));
    longest_pause_ms = std::max(longest_pause_ms, to_ms(report.longest_pause));
}

std::optional<double> Comparison::ratio() const {
    if (ours.runs.values.empty() || !theirs || theirs->runs.at(0.5) <= 0) return std::nullopt;
    return ours.runs.at(0.5) / theirs->runs.at(0.5);
}

bool Comparison::kept(unsigned runs) const {
    if (!ours.runs.kept(runs) || ours.lost > 0) return false;
    if (!theirs) return true;
    if (promised_ratio <= 0) return theirs->runs.kept(runs);
    const std::optional<double> found = ratio();
    return found && (more_is_better ? *found >= promised_ratio : *found <= promised_ratio);
}

void BenchTable::show_progress(const std::string& text) {
    if (::isatty(STDERR_FILENO) == 1) fmt::print(stderr, "\r{:<60}\r{}", "", text);
}

bool BenchTable::all_kept() const {
    return std::all_of(rows_.begin(), rows_.end(),
                       [&](const Measurement& m) { return m.kept(options_.runs); }) &&
           (web_pair_.is_null() || web_pair_.at("kept").get<bool>()) &&
           std::ranges::all_of(at_rest_, &RestFigure::kept) &&
           std::ranges::all_of(comparisons_,
                               [&](const Comparison& c) { return c.kept(options_.runs); });
}

void BenchTable::keep(RestFigure figure) {
    std::erase_if(at_rest_, [&](const RestFigure& f) { return f.name == figure.name; });
    at_rest_.push_back(std::move(figure));
}

void BenchTable::print_rest() const {
    if (at_rest_.empty()) return;
    fmt::print("{:<44} {:>9} {:>10} {:>9}  {}\n", "one address, on the standby node", "ha-suite",
               "keepalived", "promised", "");
    for (const RestFigure& f : at_rest_)
        fmt::print("{:<44} {:>9.1f} {:>10} {:>9}  {:<8}  {}\n", f.name, f.ours,
                   f.keepalived ? fmt::format("{:.1f}", *f.keepalived) : "-",
                   f.goal > 0 ? fmt::format("{:.0f}", f.goal) : "-",
                   f.goal <= 0 ? ""
                   : f.kept()  ? "kept"
                               : "NOT KEPT",
                   f.unit);
    if (at_rest_.front().name.starts_with("at rest") && !at_rest_.front().keepalived)
        fmt::print(
            "The comparison with keepalived is missing: it is not installed here "
            "(tools/install-deps bench).\n");
}

void BenchTable::print_comparisons() const {
    for (const Comparison& c : comparisons_) {
        fmt::print("{:<44} {:>9} {:>9} {:>9} {:>5}  {}\n", c.name, "median", "least", "most",
                   "runs", c.unit);
        print_side("ha-suite", c.ours);
        if (!c.theirs) {
            fmt::print("    The comparison with {} is missing ({}).\n", c.other,
                       c.how_to_get_other);
            continue;
        }
        print_side(c.other, *c.theirs);
        const std::optional<double> ratio = c.ratio();
        fmt::print("    {:<40} {:>9}", "ratio", ratio ? fmt::format("{:.3f}", *ratio) : "-");
        if (c.promised_ratio > 0)
            fmt::print("  promised: at {} {:.2f}  {}", c.more_is_better ? "least" : "most",
                       c.promised_ratio, c.kept(options_.runs) ? "kept" : "NOT KEPT");
        fmt::print("\n");
    }
}

void BenchTable::print() const {
    if (!web_pair_.is_null()) fmt::print("{}\n", web_pair_.at("table").get<std::string>());
    print_rest();
    print_comparisons();
    if (rows_.empty()) return;
    fmt::print("{:<48} {:>9} {:>9} {:>9} {:>9} {:>9} {:>5}  {}\n", "milliseconds", "median",
               "least", "99th", "most", "promised", "runs", "");
    for (const Measurement& m : rows_) {
        fmt::print("{:<48} {:>9.1f} {:>9.1f} {:>9.1f} {:>9.1f} {:>9.0f} {:>5}  {}\n", m.name,
                   m.at(0.5), m.at(0), m.at(0.99), m.at(1), m.promise_ms, m.values.size(),
                   m.kept(options_.runs) ? "kept" : "NOT KEPT");
        if (!m.error.empty()) fmt::print("    ended early: {}\n", m.error);
    }
    fmt::print(
        "Where a client is concerned it asks every millisecond; its outage is the longest time "
        "between two requests that were answered.\n");
}

// Both tables were measured with the same options, so their rows have the same names.
void BenchTable::print_ratios(const BenchTable& release) const {
    if (release.empty()) return;
    fmt::print("\n{:<56} {:>9} {:>9} {:>6}\n", "beside " + release.programs_, "build", "release",
               "ratio");
    const auto print_row = [](const std::string& name, double ours, double theirs) {
        fmt::print("{:<56} {:>9.1f} {:>9.1f} {:>6}\n", name, ours, theirs,
                   theirs > 0 ? fmt::format("{:.2f}", ours / theirs) : "-");
    };
    for (const RestFigure& ours : at_rest_)
        for (const RestFigure& theirs : release.at_rest_)
            if (ours.name == theirs.name) print_row(ours.name, ours.ours, theirs.ours);
    for (const Measurement& ours : rows_)
        for (const Measurement& theirs : release.rows_) {
            if (ours.name != theirs.name) continue;
            print_row(ours.name, ours.at(0.5), theirs.at(0.5));
            if (!theirs.error.empty())
                fmt::print("    the release ended early: {}\n", theirs.error);
        }
}

void BenchTable::write_json() const {
    if (options_.json_file.empty()) return;
    nlohmann::json all = {{"version", 1},
                          {"unit", "ms"},
                          {"runs", options_.runs},
                          {"measurements", nlohmann::json::array()},
                          {"at_rest", nlohmann::json::array()},
                          {"comparisons", nlohmann::json::array()},
                          {"web_pair", web_pair_}};
    for (const Measurement& m : rows_)
        all["measurements"].push_back({{"name", m.name},
                                       {"median", m.at(0.5)},
                                       {"least", m.at(0)},
                                       {"p99", m.at(0.99)},
                                       {"most", m.at(1)},
                                       {"promised", m.promise_ms},
                                       {"kept", m.kept(options_.runs)},
                                       {"probe_longest_pause", m.longest_pause_ms},
                                       {"error", m.error},
                                       {"values", m.values}});
    for (const RestFigure& f : at_rest_)
        all["at_rest"].push_back(
            {{"name", f.name},
             {"unit", f.unit},
             {"ha_suite", f.ours},
             {"keepalived", f.keepalived ? nlohmann::json(*f.keepalived) : nlohmann::json()},
             {"promised", f.goal},
             {"kept", f.kept()}});
    for (const Comparison& c : comparisons_)
        all["comparisons"].push_back(
            {{"name", c.name},
             {"unit", c.unit},
             {"other_name", c.other},
             {"ha_suite", side_json(c.ours)},
             {"other", c.theirs ? side_json(*c.theirs) : nlohmann::json()},
             {"ratio", c.ratio() ? nlohmann::json(*c.ratio()) : nlohmann::json()},
             {"promised", c.promised_ratio},
             {"more_is_better", c.more_is_better},
             {"kept", c.kept(options_.runs)}});
    std::ofstream out(options_.json_file);
    if (!(out << all.dump(2) << '\n')) throw LabError(options_.json_file + ": cannot write");
}

}  // namespace hb::lab
