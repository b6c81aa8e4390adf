// Problem: one thing that an admin has to look after, with its sentence and its advice. What it
// means for the cluster is in its row of problem_table.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"

namespace hb {

// A planned move or an apply takes less than this between two steps.
inline constexpr Duration kStepTime = 2s;
// A start or stop that takes longer is worth a look.
inline constexpr Duration kLongCall = 30s;

// The severity of a problem, the worst first. config/prometheus.rules.yml has an alert for each.
enum class Harm : std::uint8_t { kOutage, kTwoOwners, kOneCopy, kNoReserve, kWeakened, kByAdmin };
HB_VALUES(Harm, kOutage, kByAdmin)
[[nodiscard]] const char* to_string(Harm harm);  // "no-reserve"

struct ProblemRow {
    std::string_view id;  // programs depend on it
    Harm harm = Harm::kWeakened;
    std::string_view meaning = {};  // for the manual
    // The ids that add nothing to this one if they have the same subject. Outages are never hidden.
    std::string_view hides = {};
    std::string_view quiet = {};  // why no message is sent, for the manual
    bool is_outage = harm == Harm::kOutage;
    bool is_told_by_all = false;  // the node that usually sends the message may be unable to
    bool says_why_down = false;   // such problems take turns during one outage
    [[nodiscard]] bool alerts() const { return quiet.empty(); }
};

// An id of a later release gets a row that alerts.
[[nodiscard]] const ProblemRow& problem_row(std::string_view id);

struct Problem {
    std::string id;          // "group-down"
    std::string about;       // the name of the group, node, ping node or witness; may be empty
    std::string text;        // one short sentence, without its full stop
    std::string remedy;      // what to do
    bool is_outage = false;  // clients are without a service now
    Harm harm = Harm::kWeakened;
    std::optional<NodeId> node = {};  // on which the group has this problem
    // For so long it is a step of a change, and `progress` is said in place of `text`.
    Duration grace{};
    std::string progress = {};
    bool is_suspicion = false;  // within the grace, nothing shows that clients suffer
    bool is_partial = false;    // an outage of one unit, while the rest of its group is served
    std::string details = {};   // shown on request: the whole reason, and other ways out

    [[nodiscard]] bool is_critical() const { return harm <= Harm::kTwoOwners; }

    // What would be an outage on the owner only costs the reserve on a spare node.
    Problem& on(NodeId there, bool is_spare = false);
    // Without a `step`, the problem's own text describes the progress.
    Problem& allow(Duration time, const std::string& step = {});
    Problem& suspect_for(Duration time, const std::string& step);
    Problem& explain(std::string more);
};

using Problems = std::vector<Problem>;

}  // namespace hb
