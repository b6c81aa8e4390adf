// Values <-> bytes, for everything that daemons, tools and nodes tell each other: the types that
// proto/codec.cpp lists.
//
// decode() refuses what is out of bounds, and says which field and why: a length, an index, an
// unknown enumerator, a name with control characters. The caller logs that at a bounded rate.
// What it accepts survives its own round trip.
//
// The codec keeps the Report that it decoded last. A PeerReport of that value is encoded with the
// bytes that the peer sent, unknown fields included.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"

namespace hb::proto {

template <typename Value>
[[nodiscard]] std::string encode(const Value& value);

template <typename Value>
[[nodiscard]] Result<Value> decode(std::string_view bytes);

}  // namespace hb::proto
