#include "daemons/helpers/hb-connections/page.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace hb::connections {
namespace {

// Each entry begins with its bucket and these bits.
constexpr unsigned kIsV6 = 0x8000;
constexpr unsigned kSameService = 0x4000;  // the address and port of the entry before it

std::size_t bytes_of_address(const IpAddress& address) {
    return address.is_v4() ? 4 : address.bytes.size();
}

bool has_same_service(const Listed& entry, const Listed* before) {
    return before != nullptr && before->connection.port == entry.connection.port &&
           before->connection.address == entry.connection.address;
}

void put_number(std::string& to, std::size_t number) {
    to += static_cast<char>(number >> 8U);
    to += static_cast<char>(number);
}

void put_endpoint(std::string& to, const IpAddress& address, std::uint16_t port) {
    to.append(reinterpret_cast<const char*>(address.bytes.data()), bytes_of_address(address));
    put_number(to, port);
}

// What is read behind the end is zero.
class PageReader {
  public:
    explicit PageReader(std::string_view bytes) : left_(bytes) {}

    std::uint16_t number() {
        std::array<std::uint8_t, 2> bytes{};
        copy(bytes.data(), bytes.size());
        return static_cast<std::uint16_t>((bytes[0] << 8U) | bytes[1]);
    }
    IpAddress address(IpAddress::Family family) {
        IpAddress result{.family = family};
        copy(result.bytes.data(), bytes_of_address(result));
        return result;
    }
    [[nodiscard]] bool has_more() const { return !left_.empty(); }
    [[nodiscard]] bool was_short() const { return was_short_; }

  private:
    void copy(std::uint8_t* to, std::size_t size) {
        was_short_ = was_short_ || left_.size() < size;
        left_.remove_prefix(left_.copy(reinterpret_cast<char*>(to), size));
    }

    std::string_view left_;
    bool was_short_ = false;
};

std::optional<Listed> read_entry(PageReader& in, const Listed* before) {
    const unsigned head = in.number();
    const auto family = (head & kIsV6) != 0 ? IpAddress::Family::kV6 : IpAddress::Family::kV4;
    Listed entry{.bucket = static_cast<Bucket>(head & ~(kIsV6 | kSameService))};
    TcpConnection& connection = entry.connection;
    if ((head & kSameService) == 0) {
        connection.address = in.address(family);
        connection.port = in.number();
    } else if (before != nullptr && before->connection.address.family == family) {
        connection = before->connection;
    } else {
        return std::nullopt;
    }
    connection.client = in.address(family);
    connection.client_port = in.number();
    return entry.bucket < kBuckets ? std::optional(entry) : std::nullopt;
}

}  // namespace

Bucket bucket_of(const TcpConnection& connection) {
    constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
    std::uint64_t hash = (std::uint64_t{connection.port} << 16U) | connection.client_port;
    for (const IpAddress* address : {&connection.address, &connection.client})
        for (const std::uint64_t half : std::bit_cast<std::array<std::uint64_t, 2>>(address->bytes))
            hash = (std::rotl(hash, 29) ^ half) * kGoldenRatio;
    return static_cast<Bucket>((hash >> 48U) % kBuckets);
}

std::size_t bytes_of_entry(const Listed& entry, const Listed* before) {
    const std::size_t endpoint = bytes_of_address(entry.connection.address) + 2;
    return 2 + (has_same_service(entry, before) ? endpoint : 2 * endpoint);
}

std::string encode_page(const Page& page) {
    std::string bytes;
    put_number(bytes, static_cast<std::size_t>(page.kind));
    put_number(bytes, page.replaced.size());
    for (const Page::Range& range : page.replaced) {
        put_number(bytes, range.first);
        put_number(bytes, range.end);
    }
    const Listed* before = nullptr;
    for (const Listed& entry : page.entries) {
        const TcpConnection& connection = entry.connection;
        const bool is_same = has_same_service(entry, before);
        put_number(bytes, entry.bucket | (connection.address.is_v4() ? 0 : kIsV6) |
                              (is_same ? kSameService : 0));
        if (!is_same) put_endpoint(bytes, connection.address, connection.port);
        put_endpoint(bytes, connection.client, connection.client_port);
        before = &entry;
    }
    return bytes;
}

std::optional<Page> decode_page(std::string_view bytes) {
    PageReader in(bytes);
    const unsigned kind = in.number();
    if (kind == 0 || kind > static_cast<unsigned>(Page::Kind::kAsk)) return std::nullopt;
    Page page{.kind = static_cast<Page::Kind>(kind)};
    for (unsigned ranges = in.number(); ranges > 0; ranges--) {
        const Page::Range range{.first = in.number(), .end = in.number()};
        if (range.first >= range.end || range.end > kBuckets) return std::nullopt;
        page.replaced.push_back(range);
    }
    while (in.has_more()) {
        const auto entry = read_entry(in, page.entries.empty() ? nullptr : &page.entries.back());
        if (!entry) return std::nullopt;
        page.entries.push_back(*entry);
    }
    return in.was_short() ? std::nullopt : std::optional(std::move(page));
}

}  // namespace hb::connections
