#include "common/config/address_spec.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <iterator>
#include <vector>

#include "common/base/limits.hpp"
#include "common/config/lexer.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

// Several slashes are one, and one at the end is none, as for Heartbeat's scripts.
std::vector<std::string_view> split_slashes(std::string_view text) {
    std::vector<std::string_view> fields;
    while (true) {
        const std::size_t slash = text.find('/');
        fields.push_back(text.substr(0, slash));
        const std::size_t next = text.find_first_not_of('/', std::min(slash, text.size()));
        if (next == std::string_view::npos) return fields;
        text.remove_prefix(next);
    }
}

// "10.0.0.5/eth0": the mask is missing.
bool is_interface_name(std::string_view text) {
    const bool has_letter =
        !text.empty() && ((text[0] >= 'a' && text[0] <= 'z') || (text[0] >= 'A' && text[0] <= 'Z'));
    return has_letter && !bad_interface(text.substr(0, text.find(':')));
}

bool is_usable(const IpAddress& a) {
    if (!a.is_v4()) {
        const bool mapped = std::all_of(a.bytes.begin(), a.bytes.begin() + 10,
                                        [](std::uint8_t byte) { return byte == 0; }) &&
                            a.bytes[10] == 0xff && a.bytes[11] == 0xff;
        return a.bytes[0] != 0xff && !mapped && a.bytes != std::array<std::uint8_t, 16>{};
    }
    return a.bytes[0] != 0 && a.bytes[0] < 224;
}

Result<unsigned> parse_mask(std::string_view text, const IpAddress& address) {
    if (text.find('.') == std::string_view::npos) {
        const Result<std::int64_t> bits = parse_number(text, 1, address.is_v4() ? 32 : 128);
        if (!bits) return failure("the netmask " + bits.error().text);
        return static_cast<unsigned>(*bits);
    }
    const auto mask = IpAddress::parse(text);
    if (!mask || !mask->is_v4() || !address.is_v4())
        return failure(fmt::format("'{}' is not a valid netmask", printable(text)));
    const std::uint32_t bits = mask->v4_host_order();
    const int prefix = std::countl_one(bits);
    if (prefix == 0 || std::popcount(bits) != prefix)
        return failure(
            fmt::format("netmask {} is not valid: in binary, a netmask is a series of ones "
                        "followed by zeros, as in 255.255.255.0",
                        text));
    return static_cast<unsigned>(prefix);
}

Result<IpAddress> parse_broadcast(std::string_view text, const IpAddress& address) {
    const auto broadcast = IpAddress::parse(text);
    if (!broadcast || !broadcast->is_v4() || !address.is_v4())
        return failure(fmt::format("'{}' is not a valid broadcast address", printable(text)));
    return *broadcast;
}

// The kernel keeps "eth0:web" in the room of an interface name.
std::optional<Error> take_label(std::string_view text, AddressSpec& spec) {
    spec.label = text;
    if (text.empty() || spec.interface.size() + 1 + text.size() > limits::kInterfaceNameBytes ||
        text.find_first_of(":%/") != std::string_view::npos)
        return Error{fmt::format("'{}:{}' is not a valid interface label",
                                 printable(spec.interface), printable(text))};
    return std::nullopt;
}

std::optional<Error> take_interface(std::string_view text, AddressSpec& spec) {
    const std::size_t colon = text.find(':');
    if (auto bad = bad_interface(text.substr(0, colon))) return bad;
    spec.interface = text.substr(0, colon);
    if (colon == std::string_view::npos) return std::nullopt;
    return take_label(text.substr(colon + 1), spec);
}

std::optional<Error> bad_v6(const AddressSpec& spec) {
    const std::string name = spec.address.to_string();
    if (!spec.label.empty())
        return Error{fmt::format(
            "'{}:{}' includes an interface label, but IPv6 addresses cannot have labels",
            printable(spec.interface), printable(spec.label))};
    if (is_link_local(spec.address) && spec.interface.empty())
        return Error{fmt::format(
            "{} is a link-local address, so you must name its interface, as in {}/64/eth0", name,
            name)};
    return std::nullopt;
}

// FRR derives a connected route from an address, and prefers it to the route that has the metric.
// For an address with a peer, the connected route leads to the peer. IPv4 addresses with the same
// peer would be removed together, so each gets its own.
IpAddress loopback_peer_of(const IpAddress& address) {
    IpAddress peer = address;
    if (address.is_v4()) {
        peer.bytes[0] = 127;
    } else {
        peer.bytes = {};
        peer.bytes.back() = 1;
    }
    return peer;
}

}  // namespace

Result<AddressSpec> address_of_fields(const AddressFields& fields) {
    AddressSpec spec;
    const auto address = IpAddress::parse(fields.address);
    if (!address)
        return failure(fmt::format("'{}' is not an IP address", printable(fields.address)));
    if (!is_usable(*address))
        return failure(fmt::format("{} is not a usable host address", fields.address));
    spec.address = *address;
    if (fields.mask) {
        const Result<unsigned> prefix = parse_mask(*fields.mask, spec.address);
        if (!prefix) return std::unexpected(prefix.error());
        spec.prefix = *prefix;
    }
    if (fields.interface)
        if (auto bad = take_interface(*fields.interface, spec)) return std::unexpected(*bad);
    if (fields.label)
        if (auto bad = take_label(*fields.label, spec)) return std::unexpected(*bad);
    if (fields.broadcast) {
        const Result<IpAddress> broadcast = parse_broadcast(*fields.broadcast, spec.address);
        if (!broadcast) return std::unexpected(broadcast.error());
        spec.broadcast = *broadcast;
    }
    if (!spec.address.is_v4())
        if (auto bad = bad_v6(spec)) return std::unexpected(*bad);
    return spec;
}

Result<AddressSpec> parse_address_spec(std::string_view text) {
    const std::vector<std::string_view> parts = split_slashes(text);
    AddressFields fields{.address = parts[0]};
    const auto address = IpAddress::parse(parts[0]);
    if (address && !address->is_v4() && parts.size() > 3)
        return failure(
            "too many fields: an IPv6 address takes at most three, as in ip/bits/interface");
    if (address && parts.size() == 2 && is_interface_name(parts[1]))
        return failure(fmt::format(
            "'{}' is an interface, but the netmask must come first: write {}/{}/{}",
            printable(parts[1]), parts[0], address->is_v4() ? 24 : 64, printable(parts[1])));
    if (address && parts.size() > 4)
        return failure(
            "too many fields: an address takes at most four, as in ip/mask/interface/broadcast");
    // Heartbeat's rule: a third field that begins with a digit is the broadcast address.
    const bool short_form = address && address->is_v4() && parts.size() == 3 && !parts[2].empty() &&
                            parts[2][0] >= '0' && parts[2][0] <= '9';
    if (parts.size() > 1) fields.mask = parts[1];
    if (parts.size() > 2 && !short_form) fields.interface = parts[2];
    if (parts.size() > 3 || short_form) fields.broadcast = parts.back();
    return address_of_fields(fields);
}

std::string to_string(const AddressSpec& spec) {
    std::string text = spec.address.to_string();
    if (spec.prefix) text += fmt::format("/{}", *spec.prefix);
    if (!spec.interface.empty()) text += "/" + spec.interface;
    if (!spec.label.empty()) text += ":" + spec.label;
    if (spec.broadcast) text += "/" + spec.broadcast->to_string();
    return text;
}

bool is_link_local(const IpAddress& address) {
    return !address.is_v4() && address.bytes[0] == 0xfe && (address.bytes[1] & 0xc0) == 0x80;
}

Result<AddressSpec> parse_routed_address(std::string_view text) {
    const std::string_view bare = text.substr(0, text.find('/'));
    Result<AddressSpec> spec = address_of_fields({.address = bare, .interface = "lo"});
    if (!spec) return spec;
    spec->prefix = spec->address.is_v4() ? 32 : 128;
    spec->peer = loopback_peer_of(spec->address);
    if (is_link_local(spec->address) || spec->peer == spec->address)
        return failure(fmt::format(
            "{} cannot be a routed address, because routers do not forward packets to it", bare));
    if (text != bare && text != fmt::format("{}/{}", bare, *spec->prefix))
        return failure(fmt::format(
            "a routed address takes no netmask or interface. Instead of '{}', write {}::{}",
            printable(text), kRoutedType, bare));
    return spec;
}

std::vector<IpAddress> routed_addresses(const Group& group) {
    std::vector<IpAddress> all;
    for (const Resource& resource : group.resources)
        if (const auto spec = resource.type == kRoutedType ? address_of(resource) : std::nullopt)
            all.push_back(spec->address);
    return all;
}

std::vector<IpAddress> routed_addresses(const Settings& settings) {
    std::vector<IpAddress> all;
    for (const Group& group : settings.groups)
        std::ranges::copy(routed_addresses(group), std::back_inserter(all));
    return all;
}

bool is_address_type(std::string_view type) {
    return type == "IPaddr" || type == "IPaddr2" || type == "IPv6addr" || type == kRoutedType;
}

std::optional<AddressSpec> address_of(const Resource& resource) {
    if (!is_address_type(resource.type) || resource.args.empty()) return std::nullopt;
    const Result<AddressSpec> spec = resource.type == kRoutedType
                                         ? parse_routed_address(resource.args[0])
                                         : parse_address_spec(resource.args[0]);
    if (!spec) return std::nullopt;
    return *spec;
}

std::vector<AddressSpec> group_addresses(const Settings& settings) {
    std::vector<AddressSpec> all;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (const auto spec = address_of(resource)) all.push_back(*spec);
    return all;
}

}  // namespace hb::config
