#include "tests/ha-lab/lab/commit_judge.hpp"

#include <algorithm>
#include <map>

namespace hb::lab {

AcknowledgedCommits lost_commits(const AcknowledgedCommits& commits, std::vector<long> present) {
    std::ranges::sort(present);
    AcknowledgedCommits lost;
    for (const AcknowledgedCommit& commit : commits)
        if (!std::ranges::binary_search(present, commit.number)) lost.push_back(commit);
    return lost;
}

std::vector<TwoPrimaries> find_two_primaries(const AcknowledgedCommits& commits) {
    struct Term {
        LabTime began;
        const AcknowledgedCommit* first_acknowledged;
        const AcknowledgedCommit* last_begun;
    };
    std::map<std::string, Term> terms;
    for (const AcknowledgedCommit& commit : commits) {
        Term& term =
            terms.try_emplace(commit.promotion, commit.begun, &commit, &commit).first->second;
        term.began = std::min(term.began, commit.begun);
        if (commit.acknowledged < term.first_acknowledged->acknowledged)
            term.first_acknowledged = &commit;
        if (commit.begun > term.last_begun->begun) term.last_begun = &commit;
    }
    std::vector<TwoPrimaries> found;
    for (const auto& [old_name, deposed] : terms)
        for (const auto& [new_name, successor] : terms)
            if (deposed.began < successor.began &&
                deposed.last_begun->begun > successor.first_acknowledged->acknowledged)
                found.push_back({*successor.first_acknowledged, *deposed.last_begun});
    return found;
}

}  // namespace hb::lab
