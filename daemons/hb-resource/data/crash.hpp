// Crash: what follows when a primary has ended by itself (D30). The replica takes over if that is
// the quicker way. In maintenance, the server goes on with its promotion, as a plain one would.
#pragma once

#include <cstdint>
#include <optional>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"

namespace hb::resource {

class Crash {
  public:
    // `status` is the first one without the primary. `loses_by_move`: the last one had a weakness.
    void begin(const DriverStatus& status, bool loses_by_move, const DataFacts& facts) {
        // A copy that is not ready would crash again, and might then leave no replica in sync.
        // That is worse than what a move loses.
        const bool is_long = !status.server.unready.empty() ||
                             (status.server.unapplied >= kLongRecovery && !loses_by_move);
        gives_way_at_ = is_long ? facts.now : facts.now + kRecoveryPatience;
        is_known_to_be_long_ = is_long;
        revives_ = facts.in_maintenance && status.has_crashed && !facts.dropped.d30_revive;
    }
    void recovery_advances() { is_known_to_be_long_ = gives_way_at_.has_value(); }
    void revival_has_ended() { revives_ = false; }
    // The copy serves again, or follows another primary.
    void end() { *this = {}; }

    [[nodiscard]] bool revives() const { return revives_; }
    // No client should wait for this copy, neither as the primary nor as its replica.
    [[nodiscard]] bool keeps_copy_down(MonoTime now) const {
        return is_known_to_be_long_ && now >= gives_way_at_.value_or(kForever);
    }
    [[nodiscard]] bool gives_way(const DataFacts& facts) const {
        if (!keeps_copy_down(facts.now) || facts.in_maintenance || facts.spec.needs_two ||
            facts.dropped.d30_give_way)
            return false;
        const DataPeer* const other = facts.partner();
        const DataReport* const said = other == nullptr ? nullptr : facts.agreeing(*other);
        return said != nullptr && said->entry.is_member(other->node) &&
               said->role == DataRole::kReplica && said->state == CopyState::kGood &&
               !said->is_down && said->server.unready.empty() && said->work.phase.empty();
    }
    [[nodiscard]] MonoTime next_deadline() const { return gives_way_at_.value_or(kForever); }

  private:
    static constexpr Duration kRecoveryPatience = 3s;
    // A server replays this much in about the time of a takeover.
    static constexpr std::uint64_t kLongRecovery = std::uint64_t{64} << 20U;

    std::optional<MonoTime> gives_way_at_;
    bool is_known_to_be_long_ = false;  // only the driver can tell
    bool revives_ = false;
};

}  // namespace hb::resource
