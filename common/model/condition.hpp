// Conditions: whatever is wrong with a group on a node. The row of each kind says whether the
// running service suffers, and whether a start would work. Placement, refusals and the verdict go
// by these two answers. Pure.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/cause.hpp"

namespace hb {

// The numbers travel, so a new kind goes to the end. The table says which is named first.
enum class ConditionKind : std::uint8_t {
    kUnknown,  // a later version knows it
    kAway,
    kLeaving,
    kStandby,
    kIsolated,
    kNoPing,
    kGivesAway,
    kNoData,
    kStartFailed,
    kFailedBefore,  // the node may try again
    kNoSession,
    kNoCarrier,
    kIll,
    kUnchecked,
    kNotReported,
    kRegrouped,
    kSteppedAside,
    kSick,
    kFullDisk,
    kNoRoute,
    kNoFiles,
    kFailedTest,
    kOldFiles,
    kNoUnit,
    kUnready,
    kRemark,         // only a sentence is known
    kRestarting,     // a resource has failed, and is being restarted in place
    kRestarted,      // that is over
    kFailed,         // a resource has failed, and is left alone in maintenance
    kNotMonitored,   // the status of a resource is of no use, or cannot be asked for
    kCopyRuns,       // a resource runs where its group is stopped, and is left alone
    kCopyStays,      // such a copy does not stop
    kPartStays,      // a resource that a reload has removed does not stop
    kConflict,       // another host announces an address of the group
    kSlow,           // a start or stop takes long: the last line of its script
    kStalled,        // the service fails, and no restart is under way (H2, H4)
    kNeedsPowerOff,  // the same, and only switching the host off helps (H5)
    kPortClosed,     // H7
    kPortBlocked,
    kProviderFails,  // its API; as far as is known, the address still points here (P1)
    kNotRouted,      // the provider's address does not point here
    kCrashed,        // the primary has crashed, and its replica serves sooner (D30)
    kNoDisk,         // a shared disk of the group is missing, or cannot be read (H9)
    kPortTaken,      // another program on a spare node has a port that the start would need
    kNoProvider,     // the provider does not answer a spare node (P5)
    kNoPath,         // a spare node lacks a path that a container mounts
    kNewPath,        // the same, but Docker would create it, and the container would fill it
    kOtherImage,     // a spare node would start another image than the owner runs
    kUnconfirmed,    // no status has answered, so the node treats the group as if it ran there
    kUnguarded,      // the node does not know that these containers are the cluster's
    kDraining,       // the group has left, and its connections finish on the node (K4)
    kNotDrained,     // its last planned move from the node had to do without that, or without K7
    kUnlikeFiles,    // a start would replace a running container, though no file has changed
    kOtherAccount,   // a service's account has another number here than on the owner
    kLacksUnit,      // a unit has failed on every fit node, and the group runs without it
    kLettingGo,      // during a drain, the node has yet to reload its web server (K7)
    kCheckFails,     // a check with on=owner fails, and neither a restart nor a move is possible
    kUnanswered,     // a spare node gets no ARP or NDP answer for an address of the group (H7)
    kFull,           // a server takes no new client; the status takes this from the node's checks
    kRetired,        // 0.6.0 had error-pages here, and `Conditions` drops it
    kPortNarrow,     // a spare node's service would not listen at the group's addresses (H7)
};
HB_VALUES(ConditionKind, kUnknown, kPortNarrow)

[[nodiscard]] inline bool is_of_provider(ConditionKind kind) {
    return kind == ConditionKind::kProviderFails || kind == ConditionKind::kNotRouted;
}

// Both scales run from good to bad. They travel with kinds that the receiver may not know, so they
// cannot gain values.

// Would the group serve its clients if it were started on the node?
enum class Outlook : std::uint8_t {
    kWorks,
    kUnproven,  // the status says so, and no decision rests on it
    kRisky,
    kMayHang,
    kAwaited,    // a check is about to tell
    kDefective,  // it would start, but not serve properly
    kWouldFail,
    kForbidden,  // the node is not eligible, even with --force
};
HB_VALUES(Outlook, kWorks, kForbidden)

// Does the service suffer if it is running on the node?
enum class Impact : std::uint8_t {
    kNone,
    kPartial,      // it still counts as served
    kInterrupted,  // it is not served, and the node is repairing that
    kDown,
};
HB_VALUES(Impact, kNone, kDown)

struct Effect {
    Outlook start{};
    Impact service{};

    // The service suffers and a restart would not help, so the group looks for another node (T4).
    [[nodiscard]] bool repels() const {
        return service != Impact::kNone && start == Outlook::kWouldFail;
    }
    auto operator<=>(const Effect&) const = default;
    HB_FIELDS(Effect, HB_F(start), HB_F(service))
};

struct ConditionRow {
    ConditionKind kind{};
    Effect effect;
    // They follow the name of the node. A kind that does not affect a start needs none, because its
    // detail is a whole sentence.
    const char* words = "";
    CauseKind cause{};  // of a move away from it
};
[[nodiscard]] std::span<const ConditionRow> condition_table();
[[nodiscard]] const ConditionRow& condition_row(ConditionKind kind);
[[nodiscard]] const char* to_string(ConditionKind kind);  // its words

struct Condition {
    ConditionKind kind{};
    std::string detail = {};                     // for people; may be empty
    Effect effect = condition_row(kind).effect;  // the sender's, if the kind is unknown
    bool operator==(const Condition&) const = default;
};
// "has a failing health check (no answer)"
[[nodiscard]] std::string in_words(const Condition& condition);

// The conditions of one group on one node, in the order of the table. A pointer to one of them
// lasts until the next change.
class Conditions {
  public:
    Conditions() = default;
    Conditions(std::initializer_list<Condition> all);

    // A kind that is there already keeps its detail.
    void add(Condition condition);
    void add_if(bool holds, ConditionKind kind) {
        if (holds) add({kind});
    }
    void add_if_said(ConditionKind kind, const std::string& text) {
        if (!text.empty()) add({kind, text});
    }
    void remove(ConditionKind kind);

    [[nodiscard]] const Condition* find(ConditionKind kind) const;
    [[nodiscard]] bool has(ConditionKind kind) const { return find(kind) != nullptr; }
    [[nodiscard]] std::string detail(ConditionKind kind) const;  // empty if it is not there

    // Each returns the first condition that is at least so bad, or null.
    [[nodiscard]] const Condition* first(Outlook least) const;
    [[nodiscard]] const Condition* first(Impact least) const;
    [[nodiscard]] const Condition* first_repelling() const;
    [[nodiscard]] bool forbid() const { return first(Outlook::kForbidden) != nullptr; }
    [[nodiscard]] bool is_unreachable() const {
        return has(ConditionKind::kNoCarrier) || has(ConditionKind::kNoSession);
    }
    // Returns the details of those that do not affect a start, joined by semicolons.
    [[nodiscard]] std::string remarks() const;

    [[nodiscard]] bool empty() const { return all_.empty(); }
    [[nodiscard]] auto begin() const { return all_.begin(); }
    [[nodiscard]] auto end() const { return all_.end(); }
    bool operator==(const Conditions&) const = default;

  private:
    std::vector<Condition> all_;
};

// Why a group would be stopped and started again. An owner that must let go needs no motive: then
// only Conditions::forbid() rules a node out.
enum class Motive : std::uint8_t {
    kAdmin,      // move, standby or takeover, without --force
    kRestart,    // by an admin on the same node, without --force
    kOptional,   // failback, health or connectivity (T4)
    kSickness,   // H3
    kSickSpare,  // D25: a sick node that does not run the group lets the target go on alone
};

// Returns the condition of `target` that speaks against the move, or null if the group may move.
[[nodiscard]] const Condition* objection(const Conditions& owner, const Conditions& target,
                                         Motive motive);

}  // namespace hb
