// Group: the state of one group on this node, and a read-only view of the data that the parts of
// OwnershipCore keep for it. The state changes only by enter(), which knows every transition.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "daemons/hb-resource/ownership/group_data.hpp"

namespace hb::resource {

// The place of a group in every PerGroup. It stays the same until the group is gone.
enum class GroupSlot : std::size_t {};

// Why a group changes its state. Some causes come with a detail, which goes into the reason.
enum class StateCause : std::uint8_t {
    // ---- this node decides
    kRow,              // T9 and the gate allow the start
    kMustStop,         // T7, L2, L3, L5, L9
    kGiveAway,         // T11
    kLeave,            // T12
    kCleanup,          // T13
    kMaintenanceEnds,  // the group was found in part, and is repaired now
    kGainsResources,   // L9: the new ones may run already
    kSplitOff,         // L9: this is the part that a running group has lost
    // ---- the agents answer
    kAnswer,          // the group runs, or it is stopped
    kStartFailed,     // T10
    kStopFailed,      // T13
    kPartlyKept,      // found in part, and in maintenance
    kPartlyRepaired,  // found in part after a respawn
    kPartlyUnwanted,  // found in part, and to be stopped
    kWaitsForPart,    // L9: the group is down, but the part that it lost is not
    kBlockedByPart,   // L9: the stop of that part failed
};

[[nodiscard]] bool transition_exists(GroupState from, GroupState to, StateCause why);

// These values belong to the present state: Group::enter() resets each when it no longer applies.
struct GroupStatus {
    std::string reason = "not checked yet";
    std::string trouble;
    ConditionKind trouble_kind{};
    std::string last_line;         // of a script that is slow to start or stop the group
    std::string provider_trouble;  // it lasts beside any other
    ConditionKind provider_trouble_kind{};
    // While the state is unknown, the one before it, or the one that an earlier life of this
    // process published. It decides claims and repairs after a respawn (T1, section 8).
    GroupState before = GroupState::kUnknown;
    std::optional<MonoTime> running_since;
    bool weak_evidence = false;       // the gate heard no other host before the start
    bool incomplete = false;          // L9: the agents are still to start what was added
    bool stop_waits = false;          // L9: until what was taken out of the group is gone
    bool let_go_when_known = false;   // L5: after a pause, as soon as it is known what is here
    bool awaits_preparation = false;  // D29: it would be stopping otherwise
    bool is_unconfirmed = false;      // it counts as being here only because no status answered
    bool hide_stopping = false;       // test only (L5 dropped)
};

class Group : public GroupData {
  public:
    Group(GroupSlot slot, const GroupData& data, GroupState before)
        : GroupData(data), slot_(slot), status_{.before = before} {}

    // Asserts that the transition exists, and sets the reason as the cause requires.
    void enter(GroupState to, StateCause why, const std::string& detail = {});
    // Continues from the last report of an earlier life of this process.
    void adopt(const GroupReport& published);

    void note_trouble(ConditionKind kind, const std::string& text);
    void clear_trouble() { status_.trouble.clear(); }
    void note_running_since(MonoTime now) { status_.running_since = now; }
    void note_weak_evidence(bool weak) { status_.weak_evidence = weak; }
    void note_unconfirmed(bool on) { status_.is_unconfirmed = on; }
    void let_go_when_known(bool on) { status_.let_go_when_known = on; }
    void await_preparation(bool on) { status_.awaits_preparation = on; }
    void hide_stopping(bool on) { status_.hide_stopping = on; }
    // L10. Returns true once in each stop.
    [[nodiscard]] bool end_start() { return !std::exchange(start_ended_, true); }
    [[nodiscard]] bool is_hurried() const {
        return state_ == GroupState::kStopping && start_ended_;
    }
    // L11. Returns true once in each stop.
    [[nodiscard]] bool remove_addresses() { return !std::exchange(addresses_removed_, true); }
    [[nodiscard]] bool are_addresses_removed() const { return addresses_removed_; }
    // ---- L9
    void mark_incomplete(bool on) { status_.incomplete = on; }
    void delay_stop() { status_.stop_waits = true; }
    // Returns whether a stop was delayed.
    [[nodiscard]] bool resume_stop() { return std::exchange(status_.stop_waits, false); }
    void note_stopped_with_part() {
        status_.reason = "stopped together with the resources that were removed from the group";
    }

    [[nodiscard]] GroupSlot slot() const { return slot_; }
    [[nodiscard]] GroupState state() const { return state_; }
    [[nodiscard]] const GroupStatus& status() const { return status_; }
    [[nodiscard]] const std::optional<Row>& row() const { return promise.row(); }
    // Does it run here, or will it? A successor that still asks goes by what was published.
    [[nodiscard]] bool is_ours() const {
        const GroupState known = state_ == GroupState::kUnknown ? status_.before : state_;
        return known == GroupState::kRunning || known == GroupState::kStarting;
    }
    // Something of it is here, or may be.
    [[nodiscard]] bool is_active() const {
        return state_ == GroupState::kStarting || state_ == GroupState::kRunning ||
               state_ == GroupState::kStopping || state_ == GroupState::kFailed;
    }

  private:
    void note_cause(GroupState to, StateCause why, const std::string& detail);

    GroupSlot slot_;
    GroupState state_ = GroupState::kUnknown;
    GroupStatus status_;
    bool gives_away_ = false;  // the newest stop was for kGiveAway
    bool start_ended_ = false;
    bool addresses_removed_ = false;
};

}  // namespace hb::resource
