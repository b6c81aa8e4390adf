// DataSet: one set of replicated data on this node. The group's start and stop are a promotion and
// a demotion; at all other times the copy runs as a replica, outside the group's state. It owns no
// process and no clock: facts come in, and calls of the driver go out (docs/protocol.md, D1 to
// D12).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ipc/data.hpp"
#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"
#include "daemons/hb-resource/data/primary_side.hpp"
#include "daemons/hb-resource/data/record_wishes.hpp"
#include "daemons/hb-resource/data/replica_side.hpp"

namespace hb::resource {

// A start, stop or status of the resource, from the group's runner. One DataAnswer follows.
struct DataOperation {
    std::uint64_t id = 0;
    config::DataSpec spec;
    Operation operation{};
    Duration timeout{};
};
// The runner no longer waits for this start or status.
struct DataOperationCancelled {
    std::uint64_t id = 0;
};

class DataSet {
  public:
    DataSet(NodeId self, Incarnation incarnation) : self_(self), incarnation_(incarnation) {}

    // ---- inputs
    void take(const DataOperation& operation, MonoTime now);
    void take(const DataOperationCancelled& cancelled, DataOutput& out);
    void take(const DriverDone& done, const DataFacts& facts, DataOutput& out);
    void password_changed();
    // The group is stopped, so a primary that was found here is not wanted.
    void disown() { is_owner_ = is_owner_ && !waiting_.empty(); }
    void rebuild() { replica_.rebuild(); }
    void force(const DataFacts& facts) { forced_on_ = facts.record().id; }

    // ---- conclusions. wish() comes first, because act() has to know whether it is answered.
    [[nodiscard]] std::optional<ipc::DataWish> wish(const DataFacts& facts);
    void act(const DataFacts& facts, DataOutput& out);

    [[nodiscard]] DataReport report(const DataFacts& facts) const;
    // D2: why the copy cannot become or stay primary; empty if it can.
    [[nodiscard]] std::string unfit(const DataFacts& facts) const;
    [[nodiscard]] bool knows_copy() const { return copy_.is_known(); }
    [[nodiscard]] bool is_owner() const { return is_owner_; }
    // This node is leaving, and has done what it can for the data before it goes.
    [[nodiscard]] bool has_left(const DataFacts& facts) const;
    [[nodiscard]] bool is_idle() const { return waiting_.empty() && copy_.is_idle(); }
    [[nodiscard]] MonoTime next_deadline(const config::DataSpec& spec, MonoTime from) const;

  private:
    struct Waiting {
        std::uint64_t id = 0;
        Operation operation{};
        MonoTime deadline{};
    };

    [[nodiscard]] OwnStanding standing(const DataFacts& facts) const;
    [[nodiscard]] bool is_asked(Operation operation) const;
    [[nodiscard]] bool serves() const;
    [[nodiscard]] bool is_ours(const DataFacts& facts) const;
    [[nodiscard]] bool must_demote(const DataFacts& facts) const;
    [[nodiscard]] bool may_stop_replica(const DataFacts& facts) const;
    [[nodiscard]] std::optional<DriverAction> next_action(const DataFacts& facts) const;
    [[nodiscard]] bool must_cancel(const DriverAction& running, const DataFacts& facts) const;
    void take_status(const LocalCopy::Ended& ended, const DataFacts& facts, DataOutput& out);
    void answer(Operation operation, OperationDone::Outcome outcome, const std::string& detail,
                DataOutput& out);
    void answer_start(const DataFacts& facts, DataOutput& out);
    void answer_the_rest(const DataFacts& facts, DataOutput& out);

    NodeId self_;
    Incarnation incarnation_;
    std::uint64_t promotions_ = 0;
    LocalCopy copy_;
    std::optional<PrimarySide> primary_;  // from before a promotion until the demotion
    ReplicaSide replica_;
    std::vector<Waiting> waiting_;
    bool is_owner_ = false;
    bool has_looked_ = false;     // a primary that an earlier life has left was taken over
    bool has_discarded_ = false;  // since the copy became a member
    std::optional<RecordId> forced_on_;
    std::optional<MonoTime> leaves_until_;  // it waits so long for its yield to take effect
};

}  // namespace hb::resource
