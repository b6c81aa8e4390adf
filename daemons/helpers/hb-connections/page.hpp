// Page: a piece of a node's list of connections, and its bytes (docs/internals/protocol.md, K1).
//
// The sender sorts its connections into buckets. A page replaces whole buckets, so a lost page
// spoils no other, and a change costs only the bucket in which it happened.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/tcp_connection.hpp"

namespace hb::connections {

using Bucket = std::uint16_t;
inline constexpr Bucket kBuckets = 4096;

struct Listed {
    Bucket bucket = 0;
    TcpConnection connection;
    auto operator<=>(const Listed&) const = default;
};

struct Page {
    enum class Kind : std::uint8_t {
        kList = 1,
        kHandBack,  // connections that the receiver has lost in an earlier life
        kAsk,       // the sender wants to get all lists again
    };
    struct Range {
        Bucket first = 0;
        Bucket end = 0;
        bool operator==(const Range&) const = default;
    };

    Kind kind = Kind::kList;
    std::vector<Range> replaced = {};
    std::vector<Listed> entries = {};
    bool operator==(const Page&) const = default;
};

[[nodiscard]] Bucket bucket_of(const TcpConnection& connection);

inline constexpr std::size_t kRangeBytes = 4;
// `before` is the entry in front of it on the page, or null.
[[nodiscard]] std::size_t bytes_of_entry(const Listed& entry, const Listed* before);

[[nodiscard]] std::string encode_page(const Page& page);
// Returns nothing for bytes that encode_page() cannot have made, and for a later kind of page.
[[nodiscard]] std::optional<Page> decode_page(std::string_view bytes);

}  // namespace hb::connections
