#include "common/status/problem.hpp"

#include <algorithm>
#include <utility>

#include "common/base/words.hpp"
#include "common/status/problem_table.hpp"

namespace hb {

const char* to_string(Harm harm) {
    return word_of(harm, {{Harm::kOutage, "outage"},
                          {Harm::kTwoOwners, "two-owners"},
                          {Harm::kOneCopy, "one-copy"},
                          {Harm::kNoReserve, "no-reserve"},
                          {Harm::kWeakened, "weakened"},
                          {Harm::kByAdmin, "by-admin"}});
}

const ProblemRow& problem_row(std::string_view id) {
    static constexpr ProblemRow kLater{.id = ""};
    const auto row = std::ranges::find(kProblemTable, id, &ProblemRow::id);
    return row == kProblemTable.end() ? kLater : *row;
}

Problem make_problem(ProblemId id, std::string about, std::string text, std::string remedy) {
    const ProblemRow& row = kProblemTable.at(id.index);
    return {std::string(row.id), std::move(about), std::move(text),
            std::move(remedy),   row.is_outage,    row.harm};
}

Problem& ProblemsOf::add(ProblemId id, std::string text, std::string remedy) const {
    return all.emplace_back(make_problem(id, about, std::move(text), std::move(remedy)));
}

Problem& Problem::on(NodeId there, bool is_spare) {
    node = there;
    if (is_spare && std::exchange(is_outage, false)) harm = Harm::kNoReserve;
    return *this;
}

Problem& Problem::allow(Duration time, const std::string& step) {
    grace = time;
    progress = step.empty() ? text : step;
    return *this;
}

Problem& Problem::suspect_for(Duration time, const std::string& step) {
    is_suspicion = true;
    return allow(time, step);
}

Problem& Problem::explain(std::string more) {
    details = std::move(more);
    return *this;
}

}  // namespace hb
