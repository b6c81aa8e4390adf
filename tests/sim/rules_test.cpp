// Standing proof that the simulator can see: each rule of docs/internals/protocol.md, dropped, is
// found within a bounded number of seeds, as what its absence does; and under the same faults
// nothing is found while it holds.
#include "tests/sim/rules.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>

#include "tests/sim/profiles.hpp"
#include "tests/sim/regressions.hpp"

namespace hb::sim {
namespace {

constexpr std::uint64_t kSeeds = 5000;  // most are found within 30
constexpr std::uint64_t kLongSearch = 40;

std::optional<Violation> first_violation(const Rule& rule, bool drop, std::uint64_t from,
                                         std::uint64_t seeds, const std::string& property = {}) {
    for (std::uint64_t seed = from; seed < from + seeds; seed++) {
        RunOptions options;
        options.seed = seed;
        options.profile = rule.profile();
        if (drop) options.drop = rule.drop;
        RunResult result = run_seed(options);
        if (!result.violation) continue;
        if (!property.empty() && result.violation->property != property) continue;
        if (drop && seed > from + kLongSearch)
            std::cout << rule.name << ": to save time, begin at seed " << seed << " (rules.cpp)\n";
        return result.violation;
    }
    return std::nullopt;
}

class Rules : public testing::TestWithParam<Rule> {};

TEST_P(Rules, DroppedIsSeen) {
    const Rule& rule = GetParam();
    EXPECT_TRUE(first_violation(rule, true, rule.from, kSeeds, rule.shows))
        << rule.name << ": dropped, and not seen as '" << rule.shows << "' in " << kSeeds
        << " seeds from " << rule.from;
}

// Many rules share a profile, and without a drop they play the same runs.
std::vector<Rule> one_rule_of_each_profile() {
    std::vector<Rule> some;
    for (const Rule& rule : rules())
        if (std::ranges::find(some, rule.profile, &Rule::profile) == some.end())
            some.push_back(rule);
    return some;
}

class Profiles : public Rules {};

TEST_P(Profiles, KeptIsQuiet) {
    const auto violation = first_violation(GetParam(), false, 1, 60);
    EXPECT_FALSE(violation) << violation->property << ": " << violation->detail;
}

TEST(FortyGroups, SeedsReachTheDelayedReportOfStarts) {
    bool is_reached = false;
    RunOptions options;
    options.profile = profiles::many_groups();
    options.trace = [&](std::string_view line) {
        is_reached = is_reached || line.ends_with("delays a report of starts");
    };
    for (; options.seed <= 5 && !is_reached; options.seed++)
        EXPECT_FALSE(run_seed(options).violation) << "seed " << options.seed;
    EXPECT_TRUE(is_reached);
}

// The seeds only vary the times.
TEST(Regressions, AreQuiet) {
    for (const auto& [name, profile] : regressions()) {
        for (RunOptions options{.profile = profile()}; options.seed <= 12; options.seed++) {
            const auto violation = run_seed(options).violation;
            EXPECT_FALSE(violation) << "ha-sim --profile " << name << " --seed " << options.seed
                                    << ": " << violation->property << ": " << violation->detail;
        }
    }
}

std::string case_name(const testing::TestParamInfo<Rule>& rule) {
    std::string name = rule.param.name;
    std::erase(name, '-');
    return name;
}

INSTANTIATE_TEST_SUITE_P(Protocol, Rules, testing::ValuesIn(rules()), case_name);
INSTANTIATE_TEST_SUITE_P(Protocol, Profiles, testing::ValuesIn(one_rule_of_each_profile()),
                         case_name);

}  // namespace
}  // namespace hb::sim
