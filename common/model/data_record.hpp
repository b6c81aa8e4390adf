// The record of the in-sync set of replicated data (docs/internals/protocol.md, D1 to D24), and
// each node's report about its own copy.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/model/data_history.hpp"
#include "common/model/ids.hpp"
#include "common/model/mirror.hpp"
#include "common/model/node_set.hpp"

namespace hb {

// The driver and its instance: "postgresql::15/main".
using DataName = std::string;

// The rule that a status names for a start which waits for the in-sync set.
inline constexpr const char* kDataRule = "D2";

// The first record and each forced one (D12) begin an era, which no other node begins.
struct RecordId {
    std::uint64_t era = 0;
    std::uint64_t number = 0;  // 0: there is no record
    auto operator<=>(const RecordId&) const = default;
    [[nodiscard]] NodeId author() const { return node_id(era % limits::kNodes); }  // of the era
    HB_FIELDS(RecordId, HB_F(era), HB_F(number))
};

struct DataMember {
    NodeId node{};
    std::uint64_t copy = 0;  // grows before each rewind or rebuild on that node (D9)
    HB_FIELDS(DataMember, HB_F(node), HB_F(copy, Given{}))
};

struct DataRecord {
    RecordId id;
    std::vector<DataMember> set;  // one or two, by rank
    NodeSet yielded;
    std::string lineage;
    RecordId forced_over;  // the newest record that the author of this era knew

    [[nodiscard]] bool exists() const { return id.number != 0; }
    [[nodiscard]] const DataMember* find(NodeId node) const;
    [[nodiscard]] bool names(NodeId node) const { return find(node) != nullptr; }
    // Returns null unless the set has this node and one more.
    [[nodiscard]] const DataMember* beside(NodeId node) const;
    // D24: this happens only after a node or the witness has gone back to an earlier state.
    [[nodiscard]] bool contradicts(const DataRecord& other) const {
        return id == other.id && set != other.set;
    }
    HB_FIELDS(DataRecord, HB_F(id, OrNone{}), HB_F(set, Most{2}), HB_F(yielded),
              HB_F(lineage, NameOrNone{limits::kDataWordBytes}), HB_F(forced_over, OrNone{}))
};
[[nodiscard]] std::string_view fault(const DataRecord& record);

// All that one node keeps on disk about one set of data.
struct DataEntry {
    DataName name;
    DataRecord record;
    std::uint64_t copy = 0;     // this node's present copy number; 0: it has no record
    bool is_relearned = false;  // D10: the node had no record before it took this one
    bool is_preserved = false;  // D10, D12: only an admin may have the copy rebuilt
    bool is_split = false;      // D24: another record contradicted the one that named this copy

    [[nodiscard]] bool is_member(NodeId self) const;
    HB_FIELDS(DataEntry, HB_F(name, Name{limits::kGroupNameBytes}), HB_F(record), HB_F(copy),
              HB_F(is_relearned), HB_F(is_preserved), HB_F(is_split))
};
[[nodiscard]] std::string_view fault(const DataEntry& entry);

using DataEntries = std::vector<DataEntry>;  // by name
[[nodiscard]] const DataEntry* find_entry(const DataEntries& entries, const DataName& name);

// What a node has seen of its copy. It is saved apart from the data, so that it shows when the data
// has gone back to an earlier state (D20, D21).
struct DataMark {
    static constexpr std::size_t kVolumeBytes = 255;

    DataName name;
    std::uint64_t era = 0;
    bool is_stamped = false;  // from now on, data without the node's copy number is another copy
    std::optional<DataPosition> acknowledged = {};
    std::string volume = {};  // the mount point under which the copy was last in use
    bool operator==(const DataMark&) const = default;
};

// A lineage, a token or the name of a replica: printable ASCII without blanks.
[[nodiscard]] bool is_data_word(std::string_view text);

// Each drops one rule, for the simulator only. hb-resource asks for a step and hb-membership checks
// it, so both get the same switches.
struct DataRulesDropped {
    bool d1_disk = false;        // a record is used and published before it is on disk
    bool d2_member = false;      // any good copy may become primary
    bool d2_good = false;        // a member without data is promoted
    bool d2_wait = false;        // a new primary waits for no replica at first
    bool d3_yield = false;       // a member writes the next record without the other's yield
    bool d3_own = false;         // ... or although it has yielded itself
    bool d3_tie = false;         // no node writes when both have yielded
    bool d4_advance = false;     // no replica yields in advance
    bool d4_leave = false;       // a primary that leaves does not yield
    bool d5_vote = false;        // the word `without` counts as the other node's yield
    bool d5_level = false;       // the word about the witness changes whatever the records are
    bool d5_met = false;         // fencing counts also before the nodes have met
    bool d5_once = false;        // the third node speaks for both members
    bool d6_order = false;       // the primary stops waiting before the record is on disk
    bool d7_wait = false;        // a replica is added without being waited for
    bool d7_probe = false;       // ... or without a probe
    bool d7_settled = false;     // the primary stops waiting while an add may still be written
    bool d8_diverged = false;    // the simulated driver follows although it has diverged
    bool d9_member = false;      // a member is rebuilt
    bool d10_worst = false;      // a node without records assumes that it has not gone on alone
    bool d11_cut = false;        // behind a cut the replica's node keeps its other groups
    bool d12_preserve = false;   // a copy with a record that the forcing node lacked is rebuilt
    bool d13_mark = false;       // the handler lets a primary go on before the record is on disk
    bool d14_armed = false;      // a mirror's peer is added while the handler would still release
    bool d15_read_back = false;  // the owner goes on before its peer has read back Outdated
    bool d15_asked = false;      // a standby outdates itself whenever the link is down
    bool d16_fit = false;        // an outdated mirror asks for the vote, and fences its peer
    bool d16_booted = false;     // a mirror that has booted alone takes over
    bool d17_answered = false;   // a standby ignores that its silent owner answers for the address
    bool d18_abandon = false;    // a frozen primary that has to let go waits for its writes
    bool d19_unheard = false;    // a mirror without a record goes on without its absent peer
    bool d20_stamp = false;      // any data of the lineage passes for the node's copy
    bool d20_volume = false;     // a new copy is made although the volume is missing
    bool d21_behind = false;     // a copy behind the saved position counts as in sync
    bool d21_peer = false;       // positions are learned only from a running primary
    bool d21_reached = false;    // a promotion does not look how far its recovery has come
    bool d22_saved = false;      // the simulated driver rewinds past the saved position
    bool d22_foreign = false;    // ... or across a timeline that the suite did not begin
    bool d23_ahead = false;      // a member starts although the other one has more
    bool d23_fork = false;       // ... or although an unexplained fork lies between them
    bool d24_split = false;      // records with one id are taken for equal
    bool d26_order = false;      // the primary restarts without waiting for its replica
    bool d27_part = false;       // a database is removed with its replica in the in-sync set
    bool d28_advances = false;   // a time limit ends work that advances
    bool d29_prepare = false;    // a planned stop begins without a checkpoint
    bool d30_give_way = false;   // a crashed primary recovers although its replica is ready
    bool d30_revive = false;     // a server that crashes in maintenance stays down
    bool d31_exchange = false;   // a third copy never becomes a member while the other two work
    bool d12_effect = false;     // a force begins its era before the copy has been promoted
};

// D3: may this node write the record after its present one? `of_other` is the entry that the other
// node of the set has published, if there is one.
[[nodiscard]] bool may_write_next(const DataEntry& own, NodeId self, const DataEntry* of_other,
                                  const DataRulesDropped& dropped);

enum class DataRole : std::uint8_t { kUnknown, kStopped, kReplica, kPrimary };
HB_VALUES(DataRole, kUnknown, kPrimary)

// The numbers travel between nodes, so new values go at the end.
enum class CopyState : std::uint8_t {
    kUnknown,
    kGood,
    kMissing,
    kBroken,      // a rewind or rebuild was interrupted
    kForeign,     // it is another database than the record's
    kDiverged,    // it cannot follow the present primary
    kAhead,       // it has writes from the present primary that this one has lost
    kRebuilding,  // it is being rewound or rebuilt, or an admin has asked for that
    kOutdated,    // it lacks acknowledged writes, or may
    kDown,        // a mirror that is not up
    kSplit,       // it may have been written, as its peer may, since the two parted
};
HB_VALUES(CopyState, kUnknown, kSplit)

// A node's ends of the connections between the copies.
struct DataEnds {
    std::vector<std::string> hosts;  // where it is reached: one for each link, the best first
    std::vector<IpAddress> sources;  // from which it connects
    bool has_tls = false;
    HB_FIELDS(DataEnds, HB_F(hosts, Most{limits::kDataHosts}, Name{limits::kDataWordBytes}),
              HB_F(sources, Most{limits::kDataSources}), HB_F(has_tls))
};

// Something that has to be equal on all copies, such as a setting. Its value may be a secret.
struct DataTrait {
    std::string name;
    std::uint32_t mark = 0;
    HB_FIELDS(DataTrait, HB_F(name, Name{limits::kDataWordBytes}), HB_F(mark))
};

// What a driver says about its server, apart from the data (docs/interfaces/drivers.md).
struct DataServer {
    std::uint64_t id = 0;  // of the running server; 0: none runs, or it cannot be restarted
    std::string unready = {};
    std::uint64_t unapplied = 0;  // the bytes that a replica has stored, and not replayed yet
    std::string restart_due = {};
    std::string no_restart = {};
    bool has_old_programs = false;
    bool restarts_unasked = false;
    std::vector<DataTrait> traits = {};
    HB_FIELDS(DataServer, HB_F(id), HB_F(unready, Sentence{limits::kDataProblemBytes}),
              HB_F(unapplied), HB_F(restart_due, Sentence{limits::kDataProblemBytes}),
              HB_F(no_restart, Sentence{limits::kDataProblemBytes}), HB_F(has_old_programs),
              HB_F(restarts_unasked), HB_F(traits, Most{limits::kDataTraits}))
};

// Long work on a copy, as its driver reports it (D28).
struct DataWork {
    std::string phase = {};   // "recovery"; empty: there is no such work
    std::uint64_t done = 0;   // in bytes
    std::uint64_t total = 0;  // 0: not known

    [[nodiscard]] std::optional<std::uint32_t> percent() const;
    HB_FIELDS(DataWork, HB_F(phase, NameOrNone{limits::kDataWordBytes}), HB_F(done), HB_F(total))
};
// "recovery, 42 % of 286 MiB". It is empty if there is no work.
[[nodiscard]] std::string describe(const DataWork& work);

struct DataReport {
    DataEntry entry;  // as hb-resource knows it
    DataRole role{};
    CopyState state{};
    std::string lineage;       // of the copy
    std::string token;         // of the promotion that made it primary, or that it follows (D8)
    std::string host;          // where replicas reach a primary
    bool is_down = false;      // a primary need not wait for this copy (D6)
    bool is_leaving = false;   // the suite is being stopped there
    bool wants_yield = false;  // it has a reason of its own to yield (D4)
    bool asks_yield = false;   // it asks for the yield of the other member, on this record
    // The rest is for people.
    bool is_blocked = false;                // writes to this primary wait
    bool needs_admin = false;               // the copy is not replaced before `hactl data rebuild`
    std::map<NodeId, std::uint64_t> lags;   // of this primary's replicas, in bytes, rounded
    std::optional<std::uint32_t> progress;  // of a rebuild, in per cent
    std::string problem;
    // Only a mirror has these.
    std::optional<MirrorState> mirror;
    bool wants_alone = false;  // the owner asks the other member to outdate its copy (D15)
    std::string weakness;      // what a failover can lose; a database may say this too
    // Only a database has these.
    DataEnds ends = {};
    bool has_weak_key = false;  // its password comes from a key that might be guessed
    std::optional<DataPosition> acknowledged;  // D21
    std::optional<DataHistory> history;        // D23: while it neither serves nor receives
    std::optional<bool> is_empty;              // of good data: it holds nothing of a user
    std::string caution;                       // what a start would destroy; an admin has to agree
    bool is_stalled = false;                   // H2: a test write on this primary is overdue
    DataServer server = {};
    std::vector<std::uint64_t> restarts = {};  // D26: the servers that an admin wants restarted
    DataWork work = {};
    std::string remedy = {};  // for `problem`, if the driver knows one
    bool is_chosen = false;   // D12: an admin has forced this copy, and its promotion is still due
    HB_FIELDS(DataReport, HB_F(entry), HB_F(role, OrUnknown{}), HB_F(state, OrUnknown{}),
              HB_F(lineage, NameOrNone{limits::kDataWordBytes}),
              HB_F(token, NameOrNone{limits::kDataWordBytes}),
              HB_F(host, NameOrNone{limits::kDataWordBytes}), HB_F(is_down), HB_F(is_leaving),
              HB_F(wants_yield), HB_F(asks_yield), HB_F(is_blocked), HB_F(needs_admin),
              HB_F(lags, Most{limits::kNodes}, Given{}), HB_F(progress),
              HB_F(problem, Sentence{limits::kDataProblemBytes}), HB_F(mirror), HB_F(wants_alone),
              HB_F(weakness, Sentence{limits::kDataProblemBytes}), HB_F(acknowledged),
              HB_F(history), HB_F(is_empty, YesOrNo{}),
              HB_F(caution, Sentence{limits::kDataProblemBytes}), HB_F(ends, OrNone{}),
              HB_F(has_weak_key), HB_F(is_stalled), HB_F(server, OrNone{}),
              HB_F(restarts, Most{limits::kNodes}), HB_F(work, OrNone{}),
              HB_F(remedy, Sentence{limits::kDataProblemBytes}), HB_F(is_chosen))
};
[[nodiscard]] const DataReport* find_report(const std::vector<DataReport>& reports,
                                            const DataName& name);

[[nodiscard]] const char* to_string(DataRole role);    // "primary"
[[nodiscard]] const char* to_string(CopyState state);  // "diverged"
// The words that follow "its copy": "has diverged from the primary".
[[nodiscard]] const char* describe(CopyState state);

}  // namespace hb
