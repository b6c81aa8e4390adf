// DatabaseSet: a set of data whose driver is told whom to follow and for whom to wait
// (docs/interfaces/drivers.md; docs/internals/protocol.md, D1 to D12 and D20 to D31).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "daemons/hb-resource/data/chores.hpp"
#include "daemons/hb-resource/data/commit_watch.hpp"
#include "daemons/hb-resource/data/crash.hpp"
#include "daemons/hb-resource/data/data_set.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"
#include "daemons/hb-resource/data/peer_ends.hpp"
#include "daemons/hb-resource/data/preparation.hpp"
#include "daemons/hb-resource/data/primary_side.hpp"
#include "daemons/hb-resource/data/record_wishes.hpp"
#include "daemons/hb-resource/data/replica_side.hpp"
#include "daemons/hb-resource/data/restarts.hpp"

namespace hb::resource {

class DatabaseSet final : public DataSet {
  public:
    DatabaseSet(NodeId self, Incarnation incarnation, const DataMark& saved)
        : self_(self), incarnation_(incarnation), check_(copy_, saved) {
        if (!saved.volume.empty()) volumes_.insert(saved.volume);
    }

    void take(const DataOperation& operation, MonoTime now) override;
    void take(const DataOperationCancelled& cancelled, DataOutput& out) override;
    void take(const DriverDone& done, const DataFacts& facts, DataOutput& out) override;
    void take(const DriverAdvanced& advanced, MonoTime now) override;
    void password_changed() override;
    void disown() override { is_owner_ = is_owner_ && !operations_.is_empty(); }
    void rebuild(bool deletes_first) override { replica_.rebuild(deletes_first); }
    [[nodiscard]] bool force(const DataFacts& facts) override;
    void restart(const DataFacts& facts) override { restarts_.ask(facts, copy_.status().server); }
    void part(MonoTime now) override;

    [[nodiscard]] std::optional<ipc::DataWish> wish(const DataFacts& facts) override;
    void act(const DataFacts& facts, DataOutput& out) override;

    [[nodiscard]] DataReport report(const DataFacts& facts) const override;
    [[nodiscard]] std::string unfit(const DataFacts& facts) const override;
    [[nodiscard]] std::string start_waits(const DataFacts& facts) const override;
    [[nodiscard]] std::string unready() const override { return copy_.status().server.unready; }
    [[nodiscard]] std::optional<Kinship> beside_partner(const DataFacts& facts) const override;
    [[nodiscard]] DataWork work() const override {
        return copy_.has_long_work() ? copy_.work() : preparation_.work();
    }
    [[nodiscard]] bool start_awaits_work() const override {
        return operations_.has(Operation::kStart) && copy_.has_long_work();
    }
    [[nodiscard]] bool is_unprepared(const DataFacts& facts) const override {
        return can_prepare(facts) && !preparation_.is_over(facts.now);
    }
    [[nodiscard]] Duration clean_stop_took() const override { return clean_stop_took_; }
    [[nodiscard]] bool gives_way(const DataFacts& facts) const override {
        return !serves() && crash_.gives_way(facts);
    }
    [[nodiscard]] bool commits_wait() const override { return commits_.waits_since().has_value(); }
    [[nodiscard]] std::set<std::string> volumes() const override { return volumes_; }
    [[nodiscard]] bool is_struggling() const override;
    [[nodiscard]] bool writes_nothing() const override { return writes_nothing_; }
    [[nodiscard]] bool knows_copy() const override {
        return copy_.status().data != CopyState::kUnknown;
    }
    [[nodiscard]] bool is_owner() const override { return is_owner_; }
    [[nodiscard]] bool may_be_primary() const override {
        return !copy_.is_known() || copy_.may_be_primary();
    }
    [[nodiscard]] bool has_left(const DataFacts& facts) const override {
        return has_stopped(facts) && !chores_.delay_leaving(facts.now);
    }
    [[nodiscard]] bool is_idle() const override {
        return operations_.is_empty() && copy_.is_idle() && !check_.is_stamping() &&
               !chores_.is_running() && !preparation_.is_running();
    }
    [[nodiscard]] MonoTime next_deadline(const config::DataSpec& spec,
                                         MonoTime from) const override;

  private:
    [[nodiscard]] OwnStanding standing(const DataFacts& facts) const;
    [[nodiscard]] bool serves() const;
    [[nodiscard]] bool shows_trouble(const DataFacts& facts) const;
    [[nodiscard]] bool wants_probe(const DataFacts& facts) const;
    [[nodiscard]] bool can_prepare(const DataFacts& facts) const;
    [[nodiscard]] bool is_restart_due(const DataFacts& facts) const;
    [[nodiscard]] bool is_ours(const DataFacts& facts) const;
    [[nodiscard]] std::string unfit_if_chosen(const DataFacts& facts) const;
    [[nodiscard]] bool must_demote(const DataFacts& facts) const;
    [[nodiscard]] bool has_stopped(const DataFacts& facts) const;
    [[nodiscard]] bool steps_out(const DataFacts& facts) const;
    [[nodiscard]] bool may_stop_replica(const DataFacts& facts) const;
    [[nodiscard]] std::optional<DriverAction> next_action(const DataFacts& facts) const;
    [[nodiscard]] std::optional<DriverAction> action_in_maintenance(const DataFacts& facts) const;
    [[nodiscard]] bool must_cancel(const DriverAction& running, const DataFacts& facts) const;
    void take_status(const LocalCopy::Ended& ended, const DataFacts& facts, DataOutput& out);
    void lose_primary(const DataFacts& facts, DataOutput& out);
    void answer_start(const DataFacts& facts, DataOutput& out);
    void answer_the_rest(const DataFacts& facts, DataOutput& out);

    NodeId self_;
    Incarnation incarnation_;
    std::uint64_t promotions_ = 0;
    LocalCopy copy_;
    CopyCheck check_;
    std::optional<PrimarySide> primary_;  // from before a promotion until the demotion
    ReplicaSide replica_{check_};
    PeerEnds peer_ends_;
    CommitWatch commits_;
    Restarts restarts_;
    // A replica is stopped only on the word of a status that began after its turn had come.
    enum class Turn : std::uint8_t { kNotYet, kChecking, kChecked } turn_ = Turn::kNotYet;
    Chores chores_;
    Preparation preparation_;
    Crash crash_;
    Duration clean_stop_took_{};
    bool loses_by_move_ = false;     // as the primary last said
    std::set<std::string> volumes_;  // as last known: a failing disk may hide them
    std::uint64_t end_of_writes_ = 0;
    bool writes_nothing_ = false;  // between the last two statuses
    DataOperations operations_;
    bool is_owner_ = false;
    bool has_looked_ = false;     // a primary that an earlier life has left was taken over
    bool has_discarded_ = false;  // since the copy became a member
    bool force_awaits_status_ = false;
    std::optional<RecordId> forced_on_;
    NodeSet forced_without_;                // the nodes that were absent when the admin decided
    std::optional<MonoTime> leaves_until_;  // it waits so long for its yield to take effect
};

}  // namespace hb::resource
