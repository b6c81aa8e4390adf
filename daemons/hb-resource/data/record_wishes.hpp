// When this node asks for the next step of a record: the first record, yields (D4, D5), drops (D6),
// renewals (D3). hb-membership refuses a step that is not safe, so a mistake here costs time and
// never data. Pure functions.
#pragma once

#include <optional>
#include <string>

#include "common/ipc/data.hpp"
#include "daemons/hb-resource/data/data_facts.hpp"

namespace hb::resource {

// The state and the needs of this node's copy, as far as the record depends on them.
struct OwnStanding {
    CopyState state{};
    std::string lineage;
    bool is_owner = false;    // the group is starting or running here
    bool is_primary = false;  // or may be
    bool wants_drop = false;
    bool wants_new_copy = false;
    bool may_take_risk = true;            // nothing shows that a silent primary is alive
    std::optional<DataMember> candidate;  // it has confirmed the probe of D7
    bool is_contested = false;            // an admin has to choose between this copy and another
    bool is_empty = false;
    bool is_held = false;
    bool is_replica = false;
};

// D1: the database is empty, and has never been promoted or followed a promotion. An empty one with
// a longer history may be the newest copy, from which a user has dropped everything.
[[nodiscard]] bool is_unused(bool is_empty, const std::optional<DataHistory>& history);

// D4: has this node a reason of its own to yield?
[[nodiscard]] bool wants_yield(const DataFacts& facts, const OwnStanding& own);
// D2, D6: does it need the yield of the other member?
[[nodiscard]] bool asks_yield(const DataFacts& facts, const OwnStanding& own);
// D2: why the copy may not be promoted yet, although it is fit; empty if it may.
[[nodiscard]] std::string promotion_waits(const DataFacts& facts);
// Why there is no first record; empty if this node is to write it.
[[nodiscard]] std::string first_record_waits(const DataFacts& facts, const OwnStanding& own);
[[nodiscard]] std::optional<ipc::DataWish> next_wish(const DataFacts& facts,
                                                     const OwnStanding& own);

}  // namespace hb::resource
