// ProviderAddress: an address that a provider's API moves, by two programs of the admin.
#include <fmt/format.h>

#include "common/config/agents/descriptions.hpp"
#include "common/config/lexer.hpp"
#include "common/config/provider_addresses.hpp"

namespace hb::config {
namespace {

constexpr AgentParameter kProviderParameters[] = {
    {.name = "route",
     .brief = "program that routes the address to this node",
     .text = "The absolute path of a program. Its argument is the name of this node.",
     .required = true},
    {.name = "where",
     .brief = "program that prints where the address is",
     .text = "The absolute path of a program that prints the name of the node to which the address "
             "points, or nothing. It must fail if it cannot tell.",
     .required = true},
};

void check_provider_paths(const Parameters& given, ParameterProblems& problems) {
    for (const auto& [name, path] : given)
        if (!path.starts_with('/'))
            problems.push_back({name, fmt::format("{}: '{}' is not the absolute path of a program",
                                                  name, printable(path))});
}

}  // namespace

const BuiltInAgent kProviderAddressAgent = {
    .type = kProviderAddressType,
    .brief = "Routes an address to this node through a provider's API",
    .text =
        "Calls one program to route the address to this node, and another to ask where it points. "
        "A stop changes nothing, because the next owner takes the address.",
    .parameters = kProviderParameters,
    .positional = 2,
    .gives_way = true,
    .times = kOfAddresses,
    .check = check_provider_paths,
};

}  // namespace hb::config
