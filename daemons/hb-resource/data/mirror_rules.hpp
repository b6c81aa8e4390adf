// The rules for a mirror, as functions of what is known (docs/internals/protocol.md, D13 to D19).
// MirrorSet keeps that knowledge, and carries the conclusions out.
#pragma once

#include <optional>
#include <string>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/lib/shared/data/driver.hpp"

namespace hb::resource {

// The things that this life of hb-resource has learned about the copy, beyond its present status.
struct MirrorMemory {
    bool has_been_up = false;
    bool has_been_in_sync = false;  // and has not been down since
    bool is_forced = false;         // an admin has accepted the outdated copy
    bool is_rebuild_asked = false;
    std::optional<MonoTime> reconnect_at;  // while the link is StandAlone
    std::optional<MonoTime> link_lost_at;
    std::optional<MonoTime> alone_wanted_since;
};

class MirrorRules {
  public:
    // `is_owner`: the copy is primary, or its start has been asked for.
    MirrorRules(const DataFacts& facts, const DriverStatus& status, const MirrorMemory& memory,
                bool is_owner);

    [[nodiscard]] bool goes_by_record() const;
    // The suite brings DRBD up once, when it starts.
    [[nodiscard]] bool is_coming_up() const;
    [[nodiscard]] CopyState state() const;
    [[nodiscard]] std::string unfit() const;
    [[nodiscard]] std::string start_waits() const;
    [[nodiscard]] bool may_promote() const;

    // D13, D14: the answer that the handler is to give. Returns nothing while the record may
    // change.
    [[nodiscard]] std::optional<PeerVerdict> verdict() const;
    [[nodiscard]] std::optional<PeerVerdict> applied_verdict() const { return applied_; }
    // D14: the peer, when the handler waits for it and DRBD has been seen in sync since.
    [[nodiscard]] std::optional<DataMember> candidate() const;
    // D15: the owner cannot go on with the other member.
    [[nodiscard]] bool wants_alone() const;
    [[nodiscard]] bool wants_drop() const;
    [[nodiscard]] bool must_outdate() const;
    [[nodiscard]] bool is_asked_to_outdate() const;
    // D17: a pair without witness or fencing takes a silent peer for dead.
    [[nodiscard]] bool may_take_risk() const;
    [[nodiscard]] bool goes_on_by_risk() const;
    [[nodiscard]] bool must_abandon() const;  // D18
    // D19: this node is to write the first record, or to replace records that were lost.
    [[nodiscard]] bool may_begin() const;
    [[nodiscard]] bool may_repair_records() const;
    // DRBD gives up when its address is gone, as after a lost carrier, or when it meets a primary
    // that has been replaced. It has to be told to try again.
    [[nodiscard]] bool must_reconnect() const;

  private:
    [[nodiscard]] bool is_primary() const { return status_.role == DataRole::kPrimary; }
    [[nodiscard]] bool is_sole_member() const;
    [[nodiscard]] bool is_current() const;
    [[nodiscard]] bool is_peer_in_sync() const;
    [[nodiscard]] bool is_learning() const;
    [[nodiscard]] bool is_peer_behind() const;
    [[nodiscard]] bool may_go_on_without_record() const;
    [[nodiscard]] bool is_peer_rebuilding() const;
    [[nodiscard]] bool sees_silent_primary() const;
    [[nodiscard]] bool wants_add() const;
    [[nodiscard]] CopyState state_of_whole_disk() const;
    [[nodiscard]] PeerVerdict release() const;
    [[nodiscard]] std::string unfit_without_record() const;
    [[nodiscard]] std::string unfit_alone() const;

    const DataFacts& facts_;
    const DriverStatus& status_;
    const MirrorState& mirror_;
    const MirrorMemory& memory_;
    const DataPeer& peer_;
    std::optional<PeerVerdict> applied_;
    bool is_owner_;
};

}  // namespace hb::resource
