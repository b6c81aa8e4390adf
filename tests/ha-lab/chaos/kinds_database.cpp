#include "tests/ha-lab/chaos/kind_rows.hpp"
#include "tests/ha-lab/chaos/slow_files.hpp"

namespace hb::chaos {
namespace {

void begin_slow_work(Hands& h, Hosts hosts, const char* work) {
    h.load_database();
    h.slow_down(hosts, work, true);
}

void end_slow_recoveries(Hands& h, const Step& /*step*/) {
    h.slow_down({}, kRecoveryWork, false);
}

constexpr std::string_view kOnPrimary = "the primary";
constexpr std::string_view kOnReplicas = "the replicas";
constexpr std::string_view kOnAll = "all nodes";

Hosts chosen_hosts(const Step& s) {
    return {.node = s.node, .itself = s.choice != kOnReplicas, .others = s.choice != kOnPrimary};
}

void make_room(Hands& h, const Step& /*step*/) {
    h.make_room_on_volumes();
}

constexpr Effects kFillsVolumes =
    kOutgrowsVolume | kHarmsDisk | kBlocksData | kMovesGroup | kBreaksService;

const std::vector<Kind> kDatabaseKinds = {
    {.name = "kill-database",
     .weight = 4,
     .fits = has_database,
     .effects = kMovesGroup | kBreaksService | kCutsReplication,
     .choices = {"postgres", "postgres", "hb-postgresql"},
     .group = kDataGroup,
     .told = "every {choice} of {node} is killed",
     .begin = [](Hands& h, const Step& s) { h.kill(s.node, s.choice); },
     .remedies = kCleanUp},
    {.name = "kill-backend",
     .weight = 3,
     .fits = has_database,
     .effects = kMovesGroup | kBreaksService | kCutsReplication,
     .group = kDataGroup,
     .aim = Aim::kOwner,
     .told = "a backend of {node} is killed",
     .begin = [](Hands& h, const Step& s) { h.kill_backend(s.node); },
     .remedies = kCleanUp},
    {.name = "replication-blocked",
     .weight = 4,
     .fits = has_database,
     .effects = kCutsReplication,
     .length = Length::kAny,
     .occupies = "the replication of {node}",
     .told = "the firewall of {node} keeps it from the other databases",
     .begin = [](Hands& h, const Step& s) { h.block_replication(s.node, true); },
     .told_repair = "{node} reaches the other databases again",
     .repair = [](Hands& h, const Step& s) { h.block_replication(s.node, false); }},
    {.name = "data-rebuild",
     .fits = has_database,
     .effects = kDiscardsCopy,
     .group = kDataGroup,
     .aim = Aim::kStandby,
     .command = "data rebuild {group} --yes"},
    {.name = "data-restart",
     .since = kVersionWithSelfTests,
     .weight = 3,
     .fits = has_database,
     .effects = kCutsReplication,
     .group = kDataGroup,
     .command = "data restart {group} --timeout 40",
     .claim = Claim::kDataRestarted},
    {.name = "data-restore",
     .since = kVersionWithSelfTests,
     .weight = 3,
     .fits = keeps_nodes_with_database,
     .effects = kRestoresBackup | kMovesGroup | kMaintains,
     .choices = {kLatestBackup},
     .restores = kData,
     .group = kDataGroup,
     .aim = Aim::kOwner,
     .command = "data restore {group} --yes --timeout 40 /etc/fetch-backup",
     .claim = Claim::kDataRestored,
     .remedies = {{"maintenance", "maintenance off"}}},

    // --- a database that is large or full
    {.name = "slow-recovery",
     .since = kVersionWithSelfTests,
     .fits = keeps_nodes_with_database,
     .effects = kSlowsData | kNeedsBlackout,
     .length = Length::kStrain,
     .occupies = "the speed of the databases",
     .group = kDataGroup,
     .told = "the database is busy, and recoveries are slow on all nodes",
     .begin = [](Hands& h, const Step&) { begin_slow_work(h, {}, kRecoveryWork); },
     .told_repair = "recoveries are quick again",
     .repair = end_slow_recoveries},
    {.name = "slow-crash",
     .since = kVersionWithSelfTests,
     .fits = keeps_nodes_with_database,
     .effects = kSlowsData,
     .length = Length::kStrain,
     .occupies = "the speed of the databases",
     .group = kDataGroup,
     .brings = "kill-backend",
     .aim = Aim::kOwner,
     .told = "the database is busy, and recoveries are slow on {node}",
     .begin =
         [](Hands& h, const Step& s) {
             begin_slow_work(h, {.node = s.node, .others = false}, kRecoveryWork);
         },
     .told_repair = "recoveries are quick again",
     .repair = end_slow_recoveries},
    {.name = "slow-checkpoint",
     .since = kVersionWithSelfTests,
     .weight = 3,
     .fits = keeps_nodes_with_database,
     .effects = kSlowsData,
     .length = Length::kStrain,
     .occupies = "the speed of the databases",
     .choices = {"move", "standby-stay", "stop"},
     .group = kDataGroup,
     .brings = "{choice}",
     .aim = Aim::kOwner,
     .told = "the database is busy, and checkpoints are slow on {node}",
     .begin =
         [](Hands& h, const Step& s) {
             begin_slow_work(h, {.node = s.node, .others = false}, kCheckpointWork);
         },
     .told_repair = "checkpoints are quick again",
     .repair = [](Hands& h, const Step&) { h.slow_down({}, kCheckpointWork, false); }},
    {.name = "table-fills-volume",
     .since = kVersionWithSelfTests,
     .weight = 3,
     .fits = keeps_nodes_with_database,
     .effects = kFillsVolumes,
     .length = Length::kStrain,
     .occupies = "the disks of {node}",
     .choices = {kOnPrimary, kOnReplicas, kOnAll, kOnAll},
     .group = kDataGroup,
     .brings = "drop-table",
     .aim = Aim::kOwner,
     .told = "a table fills the data volume of {choice}",
     .begin = [](Hands& h, const Step& s) { h.fill_with_table(chosen_hosts(s)); },
     .told_repair = "all data volumes have room again",
     .repair = make_room,
     .remedies = kCleanUp},
    {.name = "drop-table",
     .since = kVersionWithSelfTests,
     .fits = keeps_nodes_with_database,
     .effects = kOnlyFollows,
     .group = kDataGroup,
     .told = "the admin drops the large table",
     .begin = [](Hands& h, const Step&) { h.drop_table(); }},
    {.name = "wal-fills-volume",
     .since = kVersionWithSelfTests,
     .fits = keeps_nodes_with_database,
     .effects = kFillsVolumes,
     .length = Length::kSickness,
     .occupies = "the disks of {node}",
     .choices = {kOnPrimary, kOnReplicas, kOnAll},
     .group = kDataGroup,
     .aim = Aim::kOwner,
     .told = "the WAL fills the data volume of {choice}",
     .begin = [](Hands& h, const Step& s) { h.fill_with_wal(chosen_hosts(s)); },
     .told_repair = "all data volumes have room again",
     .repair = make_room,
     .remedies = kCleanUp},
};

}  // namespace

std::vector<Kind> database_kinds() {
    return kDatabaseKinds;
}

}  // namespace hb::chaos
