// The stamp of a copy: its number, and a position up to which its writes were acknowledged. It lies
// in the data directory, so that it shares the fate of the data (docs/internals/protocol.md, D20
// and D22).
#pragma once

#include <cstdint>
#include <optional>

#include "common/model/data_history.hpp"
#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

struct Stamp {
    std::uint64_t copy = 0;  // 0: the data has no stamp
    std::optional<DataPosition> acknowledged;
};

[[nodiscard]] Stamp read_stamp(const Instance& instance);
// The action `stamp`. It fails unless the data has the number `expected`, or the new one already.
// A new stamp without a position keeps the old position.
void restamp(const Instance& instance, std::uint64_t expected, Stamp stamp);
// A rewind or a base backup brings the primary's stamp along, whose position holds here too.
void clear_copy_number(const Instance& instance);

}  // namespace hb::postgresql
