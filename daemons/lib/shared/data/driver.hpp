// The calls of a driver for replicated data, and its answers, as values
// (docs/interfaces/drivers.md). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/data_spec.hpp"
#include "common/model/data_record.hpp"

namespace hb::resource {

// Writes wait for no replica.
inline constexpr const char* kNoReplica = "none";
// No replica has this name, so every write waits.
inline constexpr const char* kNobodyReplica = "nobody";

enum class Verb : std::uint8_t {
    kStatus,
    kPromote,
    kWait,
    kProbe,
    kDemote,
    kFollow,
    kStop,
    kRejoin,
    kDiscard,
    kStamp,
    kRestart,
    kTend,
    kPrepare,
    // The rest is for mirrors only.
    kWatch,
    kBringUp,
    kOutdate,
    kAbandon,
};
HB_VALUES(Verb, kStatus, kAbandon)
[[nodiscard]] const char* to_string(Verb verb);
// Completes "could not ..." in a message: "be promoted to primary".
[[nodiscard]] const char* purpose_of(Verb verb);

// Who may log in to the primary.
struct Admission {
    std::set<IpAddress> sources;
    bool is_complete = false;  // every node with a copy has said its addresses
    bool operator==(const Admission&) const = default;
};

struct DriverAction {
    Verb verb{};
    std::string host = {};  // of kFollow and kRejoin
    std::string token =
        {};  // of kPromote; of the primary for kFollow and kRejoin; the state for kWatch
    std::string name = {};    // of the replica, for kPromote, kWait and kFollow
    bool is_drastic = false;  // `demote now`, `rejoin full`, `promote force`, `outdate force`
    std::optional<Admission> admission = {};    // of kPromote and kWait
    bool needs_tls = false;                     // of kFollow and kRejoin
    std::vector<std::string> stamp = {};        // the arguments of kStamp
    bool deletes_first = false;                 // of kRejoin
    std::optional<DataPosition> required = {};  // of kPromote: the recovery has to reach it (D21)
    bool operator==(const DriverAction&) const = default;
};
// The words that follow the instance on the command line.
[[nodiscard]] std::vector<std::string> arguments_of(const DriverAction& action);

[[nodiscard]] std::vector<std::string> driver_environment(const config::DataSpec& spec,
                                                          const std::string& node,
                                                          const DriverAction& action = {});

// D8: a confirmation counts only for one copy and one promotion.
[[nodiscard]] std::string replica_name(const DataMember& member, const std::string& token);

// Each call is answered by one DriverDone with its id.
struct DriverCall {
    std::uint64_t id = 0;
    config::DataSpec spec;
    DriverAction action;
    Duration timeout{};  // zero: none. It begins again with each DriverAdvanced.
    std::vector<std::string> peer_hosts = {};  // of a status, whose answer says the way to them
};
// The call is killed, and answered when nothing of it is left.
struct EndDriverCall {
    std::uint64_t id = 0;
};

// D28: the call has made progress.
struct DriverAdvanced {
    std::uint64_t id = 0;
    DataWork work;
};
// Returns nothing for any other line of a driver's output.
[[nodiscard]] std::optional<DataWork> parse_advance(std::string_view line);

struct DriverDone {
    enum class End : std::uint8_t { kOk, kFailed, kTimedOut, kDiverged, kAhead, kNeedsAdmin };
    std::uint64_t id = 0;
    End end{};
    std::string text = {};  // all lines of a status that worked; otherwise the last line
    DataEnds ends = {};     // with a status: the addresses of this node
};
[[nodiscard]] DriverDone::End end_of(Verb verb, int exit_code);

struct DriverStatus {
    struct Replica {
        std::string name;
        std::string position;
        std::uint64_t lag = 0;
    };
    DataRole role{};
    CopyState data{};  // kGood, kMissing or kBroken
    std::string lineage;
    bool is_empty = false;
    std::string token;
    std::string waits;
    bool knows_replicas = true;
    std::vector<Replica> replicas;
    bool is_receiving = false;
    std::optional<std::uint32_t> progress;
    std::string problem;
    std::optional<bool> has_tls;
    bool is_unfinished = false;  // `wait` has left something for another try
    // A driver need not report these.
    std::optional<std::uint64_t> stamp;  // 0: the data has none yet
    std::optional<DataHistory> history;  // has a timeline
    std::optional<DataPosition> acknowledged;
    std::string volume;
    std::string log_volume;
    bool is_held = false;
    std::string caution;
    DataServer server;
    bool is_blocked = false;  // commits wait, although the last `wait` has said that they need not
    bool is_committing = false;  // a write is waiting for the log or for the replica
    bool has_chores = false;
    bool can_prepare = false;
    bool has_crashed = false;  // and the server would have restarted by itself without the suite
    std::string weakness;
    std::string opens;  // why replication would let strangers into this database
    std::string remedy;
    // Only a mirror has these.
    MirrorState mirror;
    std::uint64_t behind = 0;  // the bytes that a resync has to copy
    std::string state;         // a word that changes whenever `role` or `mirror` does

    [[nodiscard]] bool is_growing() const { return !token.empty() || is_receiving; }
};
[[nodiscard]] Result<DriverStatus> parse_driver_status(std::string_view text);

}  // namespace hb::resource
