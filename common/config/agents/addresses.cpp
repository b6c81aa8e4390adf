// IPaddr, IPaddr2, IPv6addr: an address of a group, as OCF agents call it. In haresources the same
// names are words of their own (address_spec.hpp).
#include "common/config/agents/addresses.hpp"

#include <fmt/format.h>

#include "common/config/agents/descriptions.hpp"

namespace hb::config {
namespace {

constexpr AgentParameter kPrefix = {
    .name = "cidr_netmask",
    .brief = "netmask",
    .text =
        "The netmask, given as a prefix length such as 24. For IPv4, you can also write a dotted "
        "netmask. By default, the agent uses the netmask of the route that leads to the address.",
};
constexpr AgentParameter kInterface = {
    .name = "nic",
    .brief = "network interface",
    .text =
        "The network interface to which the address is added. By default, the agent uses the "
        "interface of the route that leads to the address.",
};
constexpr AgentParameter kBroadcast = {
    .name = "broadcast",
    .brief = "broadcast address",
    .text = "The broadcast address, for IPv4 only. Default: the highest address of the subnet.",
};
constexpr AgentParameter kLabel = {
    .name = "iflabel",
    .brief = "label of the address",
    .text =
        "The label of the address, which is the part after the colon in a name such as eth0:web. "
        "Only IPv4 addresses have labels. By default, the agent uses the first free number as the "
        "label.",
};

constexpr AgentParameter kIpv4[] = {
    {.name = "ip", .brief = "IPv4 address", .text = "The address: 192.0.2.10.", .required = true},
    kInterface,
    kPrefix,
    kBroadcast,
    kLabel,
};
constexpr AgentParameter kEither[] = {
    {.name = "ip",
     .brief = "IPv4 or IPv6 address",
     .text = "The address: 192.0.2.10, 2001:db8::10.",
     .required = true},
    kInterface,
    kPrefix,
    kBroadcast,
    kLabel,
};
constexpr AgentParameter kIpv6[] = {
    {.name = "ipv6addr",
     .brief = "IPv6 address",
     .text = "The IPv6 address, with an optional prefix length, such as 2001:db8::10 or "
             "2001:db8::10/64.",
     .required = true},
    kPrefix,
    kInterface,
};

std::optional<std::string_view> if_given(const Parameters& given, std::string_view name) {
    const auto found = given.find(name);
    if (found == given.end() || found->second.empty()) return std::nullopt;
    return std::string_view(found->second);
}

void check_family(const Parameters& given, bool v4, bool v6, ParameterProblems& problems) {
    const Result<AddressSpec> spec = address_of_parameters(given);
    const char* const name = given.contains("ipv6addr") ? "ipv6addr" : "ip";
    if (!spec) return problems.push_back({name, spec.error().text});
    if (spec->address.is_v4() ? !v4 : !v6)
        problems.push_back({name, fmt::format("{} is not an IPv{} address",
                                              spec->address.to_string(), v4 ? 4 : 6)});
}

}  // namespace

Result<AddressSpec> address_of_parameters(const Parameters& given) {
    AddressFields fields{.address = if_given(given, "ip").value_or(""),
                         .mask = if_given(given, "cidr_netmask"),
                         .interface = if_given(given, "nic"),
                         .label = if_given(given, "iflabel"),
                         .broadcast = if_given(given, "broadcast")};
    if (const auto v6 = if_given(given, "ipv6addr")) {
        const std::size_t slash = v6->find('/');
        fields.address = v6->substr(0, slash);
        if (slash != std::string_view::npos && !fields.mask) fields.mask = v6->substr(slash + 1);
    }
    return address_of_fields(fields);
}

const BuiltInAgent kIPaddrAgent = {
    .type = "IPaddr",
    .brief = "An IPv4 address",
    .text =
        "On start, adds an IPv4 address to an interface and announces it by gratuitous ARP. On "
        "stop, removes the address.",
    .parameters = kIpv4,
    .times = kOfAddresses,
    .check = [](const Parameters& given,
                ParameterProblems& problems) { check_family(given, true, false, problems); },
};

const BuiltInAgent kIPaddr2Agent = {
    .type = "IPaddr2",
    .brief = "An IPv4 or IPv6 address",
    .text =
        "On start, adds an address to an interface and announces it to the network. On stop, "
        "removes the address. This agent works like IPaddr, but also accepts IPv6 addresses.",
    .parameters = kEither,
    .times = kOfAddresses,
    .check = [](const Parameters& given,
                ParameterProblems& problems) { check_family(given, true, true, problems); },
};

const BuiltInAgent kIPv6addrAgent = {
    .type = "IPv6addr",
    .brief = "An IPv6 address",
    .text =
        "On start, the agent adds an IPv6 address to an interface and announces it with a "
        "neighbour advertisement. Duplicate address detection is skipped. On stop, the agent "
        "removes the address. The address is marked as deprecated, so that the host does not "
        "choose it as a source address.",
    .parameters = kIpv6,
    .times = kOfAddresses,
    .check = [](const Parameters& given,
                ParameterProblems& problems) { check_family(given, false, true, problems); },
};

}  // namespace hb::config
