// Judges the commits that a replicated database has acknowledged, by what its clients saw alone.
#pragma once

#include <string>
#include <vector>

#include "tests/ha-lab/lab/os.hpp"

namespace hb::lab {

// A commit that its client was told of without an error or a warning.
struct AcknowledgedCommit {
    long number = 0;
    unsigned node = 0;
    std::string promotion;  // differs each time that a node has become the primary
    bool is_through_address = false;
    LabTime begun;
    LabTime acknowledged;
};
using AcknowledgedCommits = std::vector<AcknowledgedCommit>;

// Returns the commits whose numbers are not among `present`.
[[nodiscard]] AcknowledgedCommits lost_commits(const AcknowledgedCommits& commits,
                                               std::vector<long> present);

// An answer may be late, so only a commit that began after the successor's answer is evidence.
struct TwoPrimaries {
    AcknowledgedCommit of_successor;
    AcknowledgedCommit of_deposed;
};
[[nodiscard]] std::vector<TwoPrimaries> find_two_primaries(const AcknowledgedCommits& commits);

}  // namespace hb::lab
