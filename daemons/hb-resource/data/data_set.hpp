// DataSet: one set of replicated data on this node. The group's start and stop are a promotion and
// a demotion; at all other times the copy runs as a replica, outside the group's state. It owns no
// process and no clock: facts come in, and calls of the driver go out (docs/internals/protocol.md,
// section 14).
//
// The records, and the wishes for their steps, are the same for all data. A database has to be told
// whom to follow and for whom to wait (DatabaseSet); a mirror does that by itself (MirrorSet).
#pragma once

#include <optional>
#include <set>
#include <string>

#include "common/ipc/data.hpp"
#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/data_operations.hpp"

namespace hb::resource {

class DataSet {
  public:
    DataSet() = default;
    DataSet(const DataSet&) = delete;
    DataSet& operator=(const DataSet&) = delete;
    virtual ~DataSet() = default;

    // ---- inputs
    virtual void take(const DataOperation& operation, MonoTime now) = 0;
    virtual void take(const DataOperationCancelled& cancelled, DataOutput& out) = 0;
    virtual void take(const DriverDone& done, const DataFacts& facts, DataOutput& out) = 0;
    virtual void take(const DriverAdvanced& /*advanced*/, MonoTime /*now*/) {}
    virtual void password_changed() {}
    // The group is stopped, so a primary that was found here is not wanted.
    virtual void disown() {}
    virtual void rebuild(bool deletes_first) = 0;
    // Returns false if the force has to wait for the promotion, as a Choice (D12).
    [[nodiscard]] virtual bool force(const DataFacts& facts) = 0;
    virtual void restart(const DataFacts& /*facts*/) {}
    virtual void part(MonoTime /*now*/) {}

    // ---- conclusions. wish() comes first, because act() has to know whether it is answered.
    [[nodiscard]] virtual std::optional<ipc::DataWish> wish(const DataFacts& facts) = 0;
    virtual void act(const DataFacts& facts, DataOutput& out) = 0;

    [[nodiscard]] virtual DataReport report(const DataFacts& facts) const = 0;
    // D2: why the copy cannot become or stay primary; empty if it can.
    [[nodiscard]] virtual std::string unfit(const DataFacts& facts) const = 0;
    // D2: why it may not be promoted yet, although it is fit; empty if it may.
    [[nodiscard]] virtual std::string start_waits(const DataFacts& facts) const = 0;
    // Why the copy would not serve properly, even if it is in sync; empty if nothing is known.
    [[nodiscard]] virtual std::string unready() const { return {}; }
    // D23: has the copy less or more than the other member's? DRBD compares mirrors by itself.
    [[nodiscard]] virtual std::optional<Kinship> beside_partner(const DataFacts& /*facts*/) const {
        return std::nullopt;
    }
    // D28: the long work that its driver is doing.
    [[nodiscard]] virtual DataWork work() const { return {}; }
    [[nodiscard]] virtual bool start_awaits_work() const { return false; }
    // D29: a planned stop would be shorter after a preparation, and that has not ended yet.
    [[nodiscard]] virtual bool is_unprepared(const DataFacts& /*facts*/) const { return false; }
    // The part of the last stop that a node which is cut off would have left out.
    [[nodiscard]] virtual Duration clean_stop_took() const { return {}; }
    // D30: the primary has crashed, and the group should go to its replica.
    [[nodiscard]] virtual bool gives_way(const DataFacts& /*facts*/) const { return false; }
    // D19: a mirror can do without a record for a while.
    [[nodiscard]] virtual bool goes_by_record(const DataFacts& /*facts*/) const { return true; }
    // H2: a test write is due, and has not passed.
    [[nodiscard]] virtual bool commits_wait() const { return false; }
    // H1: the mount points of the copy. They are worth a test while it `is_struggling`, and while
    // its server runs but `writes_nothing` that would show a fault.
    [[nodiscard]] virtual std::set<std::string> volumes() const { return {}; }
    [[nodiscard]] virtual bool is_struggling() const { return false; }
    [[nodiscard]] virtual bool writes_nothing() const { return false; }
    [[nodiscard]] virtual bool knows_copy() const = 0;
    [[nodiscard]] virtual bool is_owner() const = 0;
    [[nodiscard]] virtual bool may_be_primary() const { return is_owner(); }
    // This node is leaving, and has done what it can for the data before it goes.
    [[nodiscard]] virtual bool has_left(const DataFacts& facts) const = 0;
    [[nodiscard]] virtual bool is_idle() const = 0;
    [[nodiscard]] virtual MonoTime next_deadline(const config::DataSpec& spec,
                                                 MonoTime from) const = 0;

  protected:
    // A node that leaves waits this long for its yield: three writes to a disk, on two nodes.
    static constexpr Duration kYieldPatience = 2s;
};

}  // namespace hb::resource
