// The plan and the result of a rehearsal, as a table and as JSON. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/status/problem.hpp"
#include "tools/rehearsal/plan.hpp"

namespace hb::rehearsal {

struct Finding {
    std::string text;
    std::string repair;
};

struct StepResult {
    std::optional<Duration> outage = {};  // none: the step only asks
    std::optional<Finding> finding = {};  // none: it has passed
    std::string asked = {};               // how the service was asked, for people
};

struct Report {
    Plan plan;
    std::vector<StepResult> results = {};  // of the first steps
    Problems problems = {};    // of the cluster, before the first step or after the last
    std::string network = {};  // what kind it is; empty if no other node had an address

    [[nodiscard]] bool has_passed() const;
};

[[nodiscard]] std::string show_plan(const Plan& plan);
[[nodiscard]] std::string show_report(const Report& report);
[[nodiscard]] std::string report_json(const Report& report, bool dry_run);

}  // namespace hb::rehearsal
