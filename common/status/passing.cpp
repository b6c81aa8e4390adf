#include "common/status/passing.hpp"

#include <algorithm>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/status/verdict.hpp"

namespace hb {

void PassingProblems::fill(ClusterStatus& status, MonoTime now) {
    const auto is_as_wanted = [](const GroupSummary& g) { return is_served(g) || g.is_stopped; };
    has_served_ = has_served_ || (status.view && std::ranges::all_of(status.groups, is_as_wanted));
    std::map<std::uint64_t, MonoTime> since;
    status.passing.clear();
    status.knows_passing = true;
    next_ = kForever;
    for (const Problem& problem : all_findings(status)) {
        if (problem.grace == Duration::zero() || (!has_served_ && problem.grace < kLongCall))
            continue;
        const std::uint64_t key = passing_key(problem);
        const auto known = since_.find(key);
        const MonoTime first = known == since_.end() ? now : known->second;
        const bool is_new_key = since.emplace(key, first).second;
        if (!is_new_key || now >= first + problem.grace ||
            status.passing.size() == limits::kPassingProblems)
            continue;
        status.passing.push_back(key);
        next_ = std::min(next_, first + problem.grace);
    }
    std::ranges::sort(status.passing);
    since_ = std::move(since);
}

}  // namespace hb
