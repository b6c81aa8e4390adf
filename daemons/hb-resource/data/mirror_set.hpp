// MirrorSet: a set of data that the kernel replicates, as DRBD does. The kernel connects and
// resynchronizes by itself, and freezes writes when it loses its peer. This class follows the copy,
// and tells the driver what MirrorRules conclude.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "daemons/hb-resource/data/data_set.hpp"
#include "daemons/hb-resource/data/mirror_rules.hpp"
#include "daemons/hb-resource/data/record_wishes.hpp"

namespace hb::resource {

class MirrorSet final : public DataSet {
  public:
    void take(const DataOperation& operation, MonoTime now) override;
    void take(const DataOperationCancelled& cancelled, DataOutput& out) override;
    void take(const DriverDone& done, const DataFacts& facts, DataOutput& out) override;
    void rebuild(bool deletes_first) override;
    [[nodiscard]] bool force(const DataFacts& facts) override {
        forced_on_ = facts.record().id;
        return true;
    }

    [[nodiscard]] std::optional<ipc::DataWish> wish(const DataFacts& facts) override;
    void act(const DataFacts& facts, DataOutput& out) override;

    [[nodiscard]] DataReport report(const DataFacts& facts) const override;
    [[nodiscard]] std::string unfit(const DataFacts& facts) const override {
        return rules(facts).unfit();
    }
    [[nodiscard]] std::string start_waits(const DataFacts& facts) const override {
        return rules(facts).start_waits();
    }
    [[nodiscard]] bool goes_by_record(const DataFacts& facts) const override {
        return rules(facts).goes_by_record();
    }
    // An abandoned disk shows its state again when the stop has ended.
    [[nodiscard]] bool knows_copy() const override {
        return copy_.is_known() &&
               mirror_value<PeerVerdict>(copy_.status().waits) != PeerVerdict::kAbandoned;
    }
    [[nodiscard]] bool is_owner() const override {
        return is_primary() || operations_.has(Operation::kStart);
    }
    [[nodiscard]] bool has_left(const DataFacts& facts) const override;
    [[nodiscard]] bool is_idle() const override {
        return operations_.is_empty() && copy_.is_idle() && !watch_;
    }
    [[nodiscard]] MonoTime next_deadline(const config::DataSpec& spec,
                                         MonoTime from) const override;

  private:
    // A call that ends when the state of the copy changes.
    struct Watch {
        std::uint64_t id = 0;
        bool is_cancelled = false;
    };
    struct FailedPromotion {
        std::string reason;
        bool relied_on_link = false;
    };

    [[nodiscard]] bool is_primary() const { return copy_.status().role == DataRole::kPrimary; }
    // The status is newer than every action.
    [[nodiscard]] bool is_fresh() const { return copy_.is_certain() && copy_.running() == nullptr; }
    [[nodiscard]] MirrorRules rules(const DataFacts& facts) const {
        return {facts, copy_.status(), memory_, is_owner()};
    }
    [[nodiscard]] OwnStanding standing(const DataFacts& facts) const;
    [[nodiscard]] std::optional<DriverAction> next_action(const DataFacts& facts) const;
    [[nodiscard]] std::optional<DriverAction> next_repair(const DataFacts& facts) const;
    void take_status(const LocalCopy::Ended& ended, const DataFacts& facts, DataOutput& out);
    void take_action(const LocalCopy::Ended& ended, DataOutput& out);
    void remember(const DataFacts& facts);
    void answer(const DataFacts& facts, DataOutput& out);
    void follow_copy(const DataFacts& facts, DataOutput& out);

    LocalCopy copy_;
    DataOperations operations_;
    MirrorMemory memory_;
    MirrorState logged_;
    std::string weakness_;  // the driver looks for it only while the copies are in sync
    std::optional<Watch> watch_;
    std::string watched_state_;
    MonoTime watched_at_ = kNever;
    std::optional<FailedPromotion> failed_promotion_;
    std::optional<RecordId> forced_on_;
    std::optional<MonoTime> leaves_until_;  // it waits so long for its yield to take effect
    Duration reconnect_pause_{};            // the last one since the copies were in sync
    bool is_serving_ = false;               // since a start, or since the primary was found
    bool has_rejoined_ = false;             // for the rebuild that is asked for
    bool must_connect_ = false;             // an action of ours may have left the link StandAlone
};

}  // namespace hb::resource
