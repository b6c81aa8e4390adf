#include "tools/rehearsal/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/status/incident.hpp"

namespace hb::rehearsal {
namespace {

StepResult result_of(const Report& report, std::size_t step) {
    return step < report.results.size() ? report.results[step] : StepResult{};
}

const char* verdict_of(const Report& report, std::size_t step) {
    if (step >= report.results.size()) return "not run";
    return report.results[step].finding ? "failed" : "passed";
}

std::string outage_text(const std::optional<Duration>& outage) {
    if (!outage) return "-";
    return *outage == Duration::zero() ? "none" : people_time(*outage);
}

std::string table_of(const Report& report) {
    std::size_t titles = 0;
    std::size_t promises = 0;
    for (const Step& step : report.plan.steps) {
        titles = std::max(titles, step.title.size());
        promises = std::max(promises, step.promise.size());
    }
    const auto row = [&](std::string_view title, std::string_view outage, std::string_view promise,
                         std::string_view verdict) {
        return fmt::format("{:{}}  {:>8}  {:{}}  {}\n", title, titles, outage, promise, promises,
                           verdict);
    };
    std::string text = row("Step", "Outage", "Expected", "Verdict");
    for (std::size_t i = 0; i < report.plan.steps.size(); ++i) {
        const StepResult result = result_of(report, i);
        text += row(
            report.plan.steps[i].title, outage_text(result.outage), report.plan.steps[i].promise,
            verdict_of(report, i) + (result.asked.empty() ? "" : " (" + result.asked + ")"));
    }
    return text + "\n";
}

}  // namespace

bool Report::has_passed() const {
    return problems.empty() && results.size() == plan.steps.size() &&
           std::ranges::none_of(results, [](const StepResult& r) { return r.finding.has_value(); });
}

std::string show_plan(const Plan& plan) {
    std::string text = "The rehearsal will:\n";
    for (std::size_t i = 0; i < plan.steps.size(); ++i)
        text += fmt::format("{:4}. {}\n", i + 1, plan.steps[i].title);
    text += "\n";
    for (const std::string& remark : plan.remarks)
        text += remark + "\n";
    return text +
           "After the rehearsal, each group returns to the node on which it runs now, even if this "
           "command is killed.\n";
}

std::string show_report(const Report& report) {
    std::string text = report.results.empty() ? "" : table_of(report);
    if (!report.network.empty()) text += fmt::format("Network: {}.\n", report.network);
    for (const StepResult& result : report.results)
        if (const auto& finding = result.finding)
            text += fmt::format("Found: {}.\nRepair: {}\n", finding->text, finding->repair);
    for (const Problem& problem : report.problems)
        text += fmt::format("Found: {}.\nRepair: {}\n", problem.text, problem.remedy);
    if (report.has_passed()) return text + "The rehearsal has passed.\n";
    return text + (report.results.empty()
                       ? "The rehearsal was not started, because the cluster has a problem.\n"
                       : "The rehearsal has failed.\n");
}

std::string report_json(const Report& report, bool dry_run) {
    using Json = nlohmann::ordered_json;
    Json steps = Json::array();
    for (std::size_t i = 0; i < report.plan.steps.size(); ++i) {
        const auto [outage, finding, asked] = result_of(report, i);
        steps.push_back({{"step", report.plan.steps[i].title},
                         {"promise", report.plan.steps[i].promise},
                         {"outage_ms", outage ? Json(*outage / 1ms) : Json(nullptr)},
                         {"verdict", verdict_of(report, i)},
                         {"asked", asked.empty() ? Json(nullptr) : Json(asked)},
                         {"finding", finding ? Json(finding->text) : Json(nullptr)},
                         {"repair", finding ? Json(finding->repair) : Json(nullptr)}});
    }
    Json problems = Json::array();
    for (const Problem& problem : report.problems)
        problems.push_back(
            {{"id", problem.id}, {"text", problem.text}, {"repair", problem.remedy}});
    return Json{{"version", 1},
                {"passed", !dry_run && report.has_passed()},
                {"dry_run", dry_run},
                {"steps", steps},
                {"remarks", report.plan.remarks},
                {"network", report.network.empty() ? Json(nullptr) : Json(report.network)},
                {"problems", problems}}
        .dump(2, ' ', false, Json::error_handler_t::replace);
}

}  // namespace hb::rehearsal
