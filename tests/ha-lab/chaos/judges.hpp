// The judges of a history. Each holds the record to one promise of the users' manual, and names a
// limit where the manual makes an exception. They are pure, and know the suite from outside only.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tests/ha-lab/chaos/limits.hpp"
#include "tests/ha-lab/chaos/record.hpp"

namespace hb::chaos {

struct Violation {
    Time at{};
    std::string text;
    std::string_view judge;  // judge() fills it in
    std::string_view limit;  // if this is not empty, the manual allows it
};
using Violations = std::vector<Violation>;

// All judges. The earliest violation comes first.
[[nodiscard]] Violations judge(const Record& record);
// What the judges have found but excused, with the number of rounds that have met each limit.
[[nodiscard]] std::map<std::string, unsigned> limits_met(const Record& record);

// The rounds of one history or of many. A round in which the machine stalled has excused too much
// to count as passed. The start of a cluster counts only if it fails.
struct Tally {
    unsigned passed = 0;
    unsigned failed = 0;
    unsigned not_judged = 0;

    [[nodiscard]] unsigned all() const { return passed + failed + not_judged; }
    [[nodiscard]] bool has_judged(unsigned percent) const {
        return 100 * (passed + failed) >= percent * all();
    }
};
[[nodiscard]] Tally tally_rounds(const Record& record, const Violations& violations);

// Two nodes never have a group at once, where docs/reference/promises.md says "never".
[[nodiscard]] Violations judge_two_runs(const Record& record);
// The groups of a node that is lost, with nothing else amiss, are taken over.
[[nodiscard]] Violations judge_takeovers(const Record& record);
// With nothing else amiss, a sick disk is reported, and writes go on beside one that hangs.
[[nodiscard]] Violations judge_sick_disks(const Record& record);
// No group is stopped without a cause, or for a failback that does not follow.
[[nodiscard]] Violations judge_stops(const Record& record);
// A cut that is too short for a vote leaves a healthy witness in use.
[[nodiscard]] Violations judge_witness(const Record& record);
// When all is repaired, the cluster comes to rest.
[[nodiscard]] Violations judge_recovery(const Record& record);
// Commands end, with an exit code of hactl(8) that is true.
[[nodiscard]] Violations judge_exit_codes(const Record& record);
// No status goes on saying what is not so.
[[nodiscard]] Violations judge_status(const Record& record);
// A suite that runs answers.
[[nodiscard]] Violations judge_answers(const Record& record);
// No process of the suite ends by itself.
[[nodiscard]] Violations judge_crashes(const Record& record);
// No daemon gains descriptors or memory round after round.
[[nodiscard]] Violations judge_growth(const Record& record);

// An acknowledged commit is served, and is in each in-sync copy. Only after a rollback it may be
// missing: if the fault or the admin took its last copy, or if it was new and a rewind has kept it.
// An admin may also ask for its loss, by a restore or by `lost --accept-data-loss`.
[[nodiscard]] Violations judge_commits(const Record& record);
// A primary acknowledges nothing after its successor has.
[[nodiscard]] Violations judge_primaries(const Record& record);
// Nothing is copied to the place of a volume that is missing.
[[nodiscard]] Violations judge_mount_points(const Record& record);

// A recovery or checkpoint that advances is not ended, unless a ready replica takes over from the
// recovery.
[[nodiscard]] Violations judge_slow_work(const Record& record);
// With nothing else amiss, writes wait neither for the checkpoint of a planned move nor for the
// recovery of a crashed primary.
[[nodiscard]] Violations judge_pauses(const Record& record);
// With nothing else amiss, DROP TABLE gets through while data volumes are full, and writes follow.
[[nodiscard]] Violations judge_way_out(const Record& record);

// A node that drains answers no ARP request and takes no new connection, and its drain ends in
// time.
[[nodiscard]] Violations judge_drains(const Record& record);
// No connection breaks before the deadline of a drain, but for the early ends of the manual.
[[nodiscard]] Violations judge_connections(const Record& record);
// Planned moves and the reboots of one node cause no alert of an outage, and no "runs twice".
[[nodiscard]] Violations judge_alarms(const Record& record);

// Two nodes never have the shared disk mounted at once.
[[nodiscard]] Violations judge_writers(const Record& record);
// Each acknowledged write is on the shared disk.
[[nodiscard]] Violations judge_writes(const Record& record);
// Two hosts do not switch each other off.
[[nodiscard]] Violations judge_races(const Record& record);
// No host is switched off or reset without a cause, and no serving one by a newcomer.
[[nodiscard]] Violations judge_outages(const Record& record);
// The limit by which fencing or a watchdog may have failed to prove that the owner is off, if any.
[[nodiscard]] std::string_view limit_of_proof(const Record& record, unsigned owner, Time at);

// The node has answered, and names no problem but those that a whole cluster may have.
[[nodiscard]] bool says_all_well(const Look& look);
// In what the scene differs from a whole cluster at rest; empty: in nothing.
[[nodiscard]] std::vector<std::string> what_is_amiss(const Scene& scene);

}  // namespace hb::chaos
