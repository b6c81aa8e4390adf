// The story of a replicated database (scenarios.hpp).
#include <fmt/format.h>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/ha-lab/scenarios/scenarios.hpp"

namespace hb::lab {
namespace {

// Returns the longest time since `from` in which no commit was acknowledged through the address.
Duration longest_pause(const AcknowledgedCommits& commits, LabTime from) {
    Duration longest{};
    for (const AcknowledgedCommit& commit : commits) {
        if (!commit.is_through_address || commit.acknowledged < from) continue;
        longest = std::max(longest, commit.acknowledged - from);
        from = commit.acknowledged;
    }
    return longest;
}

}  // namespace

void postgresql_fails_over(Narrator& n) {
    ReplicatedPostgresql db(n.cluster(), Arbiter::kWitness);
    n.step(
        "Two hosts and a witness. node1 has a PostgreSQL database, node2 has none. Starting the "
        "suite, and four clients that commit all the time.");
    db.make_database(1);
    db.start({.between_commits = 10ms, .before_retry = 20ms});
    n.show(1, "data");

    n.step("node1, the primary, loses its power in the middle of the commits.");
    const LabTime lost = n.node(1).power_off();
    if (db.wait_writes() != 2) throw LabError("node2 is not the primary");
    n.says(2, "the witness voted for this node");
    n.says(2, "is the primary now");
    const AcknowledgedCommits commits = db.writers().acknowledged();
    db.judge(2);
    n.tell(fmt::format("the clients: no commit for {:.0f} ms, of which {:.0f} are the deadtime",
                       to_ms(longest_pause(commits, lost)), to_ms(n.settings().deadtime)));
    n.tell(fmt::format("node2 has all {} commits that were acknowledged", commits.size()));
    n.show(2, "data");

    n.step("node1 is switched on again. It becomes the replica, and no admin is needed.");
    db.power_on(1);
    n.cluster().start(1);
    db.judge_whole();
    n.says(1, "on this node now replicates from");
    n.show(1, "data");
    n.tell("both copies have every acknowledged commit, and two primaries never acknowledged");
}

}  // namespace hb::lab
