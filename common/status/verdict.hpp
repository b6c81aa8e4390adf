// The verdict on a ClusterStatus: what is wrong, whether each group is served, and which nodes
// could take it over. Every output takes its judgement from here. It is a function of the status,
// because a new hactl also asks old daemons. Pure.
//
// "All well" means that every group is served, and that the failure of any one node would be
// survived, as far as fresh evidence shows. Each of these conditions is checked for each group, and
// missing evidence is a problem. The other findings explain why one does not hold.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/model/cluster_status.hpp"
#include "common/status/cluster_problems.hpp"
#include "common/status/problem.hpp"

namespace hb {

enum class Serving : std::uint8_t {
    kYes,
    kExcused,  // an admin has stopped the group, or works on it in maintenance
    kUnknown,  // no node within reach serves it, but another one might
    kNo,
};

// kMaybe: the node would try, but something speaks against it.
enum class Takeover : std::uint8_t { kYes, kMaybe, kNo };
HB_VALUES(Takeover, kYes, kNo)
[[nodiscard]] const char* to_string(Takeover answer);

struct Spare {
    Takeover answer = Takeover::kYes;
    const char* why = "";  // these words follow the name of the node
};

// What would follow if the owner failed now.
enum class Failover : std::uint8_t { kAutomatic, kDoubtful, kByAdmin, kNoQuorum, kNoSpare };
HB_VALUES(Failover, kAutomatic, kNoSpare)
[[nodiscard]] const char* to_string(Failover failover);

struct GroupVerdict {
    Serving serving = Serving::kUnknown;
    std::string outage;              // the id of the first finding that keeps clients from it
    bool is_explained = false;       // by one of the verdict's problems
    std::map<NodeId, Spare> spares;  // all nodes but the owner
    Failover failover = Failover::kNoSpare;

    [[nodiscard]] bool is_served() const { return serving == Serving::kYes; }
    [[nodiscard]] bool is_down() const { return serving == Serving::kNo; }
    [[nodiscard]] bool lacks_service() const { return serving >= Serving::kUnknown; }
};

struct Verdict {
    Problems problems;                     // without the steps of changes; the worst comes first
    std::vector<std::string> in_progress;  // one sentence for each of those steps
    std::map<GroupName, GroupVerdict> groups;
    bool sees_cluster = false;

    [[nodiscard]] const GroupVerdict& of(const GroupSummary& group) const {
        return groups.at(group.name);
    }
    [[nodiscard]] bool is_well() const { return problems.empty() && in_progress.empty(); }
    [[nodiscard]] bool is_critical() const;
};

[[nodiscard]] Verdict judge(const ClusterStatus& status);
// For a caller that has all_findings() already.
[[nodiscard]] Verdict judge(const ClusterStatus& status, Problems findings);

// ClusterStatus::passing has the keys of the findings that are within their grace.
[[nodiscard]] std::uint64_t passing_key(const Problem& problem);
[[nodiscard]] bool is_passing(const Problem& problem, const ClusterStatus& status);

// "All well: 2 nodes, 3 groups.", "In progress: web is starting on node2.", "2 problems:"
[[nodiscard]] std::string headline(const ClusterStatus& status, const Verdict& verdict);

}  // namespace hb
