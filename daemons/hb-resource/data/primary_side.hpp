// PrimarySide: for which replica the primary on this node waits. It finds that a replica has
// stopped confirming (D6), and takes another one through the steps of D7. One object is one
// promotion.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"
#include "daemons/hb-resource/groups/growing_pause.hpp"

namespace hb::resource {

[[nodiscard]] std::uint64_t shown_lag(std::uint64_t bytes);

class PrimarySide {
  public:
    explicit PrimarySide(std::string token) : token_(std::move(token)) {}

    void see(const DriverStatus& status, MonoTime now);
    void ended(const LocalCopy::Ended& ended, MonoTime now);
    // The driver is told once more for whom to wait, with the present password.
    void repeat_wait(bool is_being_told) {
        applied_.reset();
        is_call_outdated_ = is_being_told;
    }
    // Begins or gives up the steps of D7.
    void judge(const DataFacts& facts);
    // D27: until then the primary wants no other member.
    void part(MonoTime until) { parts_until_ = until; }

    [[nodiscard]] const std::string& token() const { return token_; }
    // The name for `promote` and `wait`. Returns nothing while the record may be about to change.
    [[nodiscard]] std::optional<std::string> awaited(const DataFacts& facts) const;
    // `wants_probe`: the start of the group waits for one.
    [[nodiscard]] std::optional<DriverAction> next_action(const DataFacts& facts,
                                                          const Admission& admission,
                                                          bool wants_probe) const;
    // Has another program told the primary to wait for no replica?
    [[nodiscard]] bool was_overridden(const DriverStatus& status) const {
        return applied_ && applied_ != kNoReplica && status.waits == kNoReplica;
    }
    // D6: should the other member leave the set?
    [[nodiscard]] bool wants_drop(const DataFacts& facts) const;
    // D7: the replica that has confirmed the probe.
    [[nodiscard]] std::optional<DataMember> confirmed_candidate() const;
    // Do writes wait for a replica that does not confirm them?
    [[nodiscard]] bool is_blocked(const DataFacts& facts) const;
    // A replica is catching up, so the status is worth asking more often.
    [[nodiscard]] bool expects_candidate(const DataFacts& facts) const;
    [[nodiscard]] std::map<NodeId, std::uint64_t> lags(const DataFacts& facts) const;
    [[nodiscard]] MonoTime next_deadline(const config::DataSpec& spec, MonoTime from) const;

  private:
    struct Seen {
        std::string position;
        std::uint64_t lag = 0;
        bool makes_progress = false;
    };
    struct Growth {
        DataMember candidate;
        MonoTime since{};
        bool is_awaited = false;
        bool is_confirmed = false;
    };

    [[nodiscard]] const Seen* seen_of(const DataPeer& peer) const;
    [[nodiscard]] bool follows_us(const DataPeer& peer) const;
    [[nodiscard]] bool may_be_added(const DataPeer& peer, const DataFacts& facts) const;
    [[nodiscard]] const DataPeer* wished_candidate(const DataFacts& facts) const;
    [[nodiscard]] const DataPeer* candidate(const DataFacts& facts) const;
    [[nodiscard]] Duration silence() const { return looked_at_ - confirmed_at_; }

    std::string token_;
    std::optional<std::string> applied_;  // the name that the driver was last told
    std::map<std::string, Seen> seen_;    // by the replica's name
    MonoTime looked_at_{};                // the newest status that knew the replicas
    MonoTime confirmed_at_{};             // the awaited replica was last known to confirm
    std::optional<Admission> admitted_;   // as the driver was last told
    MonoTime told_at_{};
    MonoTime parts_until_ = kNever;
    bool is_call_outdated_ = false;  // the running call has the old password
    bool is_unfinished_ = false;
    std::optional<Growth> growth_;
    GrowingPause pause_;  // after a replica has held writes up
};

}  // namespace hb::resource
