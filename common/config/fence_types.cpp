#include "common/config/fence_types.hpp"

#include <algorithm>
#include <utility>

namespace hb::config {
namespace {

using enum FenceWord;

// In the order of Heartbeat's plugins.
constexpr FenceSlot kIpmiExternal[] = {{kNode, "hostname"},
                                       {kParameter, "ip"},
                                       {kParameter, "username"},
                                       {kParameter, "password"},
                                       {kLanPlus, "interface", true}};
constexpr FenceSlot kIpmilan[] = {{kNode, "hostname"},      {kParameter, "ip"},
                                  {kParameter, "ipport"},   {kParameter, "auth"},
                                  {kParameter, "privlvl"},  {kParameter, "username"},
                                  {kParameter, "password"}, {kUnused, "reset_method", true}};
// The plugin went by ssh with root's key, and had no password.
constexpr FenceSlot kDrac5[] = {{kNode, "hostname"},
                                {kParameter, "ip"},
                                {kParameter, "username"},
                                {kParameter, "password", true}};
constexpr FenceParameter kBySsh[] = {{"ssh", "1"}, {"identity_file", "/root/.ssh/id_rsa"}};
constexpr FenceSlot kRiloe[] = {{kNode, "hostlist"},
                                {kParameter, "ip"},
                                {kParameter, "username"},
                                {kParameter, "password"},
                                {kUnused, "ilo_can_reset", true},
                                {kUnused, "ilo_protocol", true},
                                {kUnused, "ilo_powerdown_method", true},
                                {kUnused, "ilo_proxyhost", true},
                                {kUnused, "ilo_proxyport", true}};
constexpr FenceSlot kApcmaster[] = {
    {kParameter, "ip"}, {kParameter, "username"}, {kParameter, "password"}};
constexpr FenceSlot kApcSnmp[] = {
    {kParameter, "ip"}, {kParameter, "ipport"}, {kParameter, "community"}};
constexpr FenceSlot kWti[] = {{kParameter, "ip"}, {kParameter, "password"}};
constexpr FenceSlot kMeatware[] = {{kNodes, "hostlist"}};

constexpr FenceType kTypes[] = {
    {.type = "apcmaster",
     .agent = "fence_apc",
     .slots = kApcmaster,
     .plug_is_node = true,
     .wants_numbers = true},
    {.type = "apcmastersnmp", .agent = "fence_apc_snmp", .slots = kApcSnmp, .plug_is_node = true},
    {.type = "external/drac5", .agent = "fence_drac5", .slots = kDrac5, .without_password = kBySsh},
    {.type = "external/ipmi", .agent = "fence_ipmilan", .slots = kIpmiExternal},
    {.type = "external/riloe", .agent = "fence_ilo", .slots = kRiloe, .checks_certificate = true},
    {.type = "ipmilan", .agent = "fence_ipmilan", .slots = kIpmilan},
    {.type = "meatware", .agent = "", .slots = kMeatware},
    {.type = "wti_nps",
     .agent = "fence_wti",
     .slots = kWti,
     .plug_is_node = true,
     .wants_numbers = true},
};

constexpr std::pair<std::string_view, std::string_view> kNever[] = {
    {"null", "this type reports success without actually powering the node off"},
    {"external/null", "this type reports success without actually powering the node off"},
    {"ssh", "a hung node does not answer ssh, so this type cannot confirm that the node is off"},
    {"external/ssh",
     "a hung node does not answer ssh, so this type cannot confirm that the node is off"},
    {"suicide", "an unreachable node cannot be asked to switch itself off"},
    {"fence_ack_manual", "manual fencing is built into ha-suite; use the type 'meatware' instead"},
    {"fence_heuristics_ping", "this type cannot power a node off"},
    {"fence_kdump",
     "this type does not power the node off; it only waits for the node to report a crash"},
};

}  // namespace

std::span<const FenceType> fence_types() {
    return kTypes;
}

const FenceType* find_fence_type(std::string_view type) {
    const auto at = std::ranges::find(kTypes, type, &FenceType::type);
    return at == std::end(kTypes) ? nullptr : at;
}

std::string_view why_no_fence_device(std::string_view type) {
    for (const auto& [name, why] : kNever)
        if (name == type) return why;
    return {};
}

std::string_view why_agent_cannot_work(std::string_view agent) {
    agent.remove_prefix(agent.rfind('/') + 1);
    if (agent == "fence_scsi" || agent == "fence_mpath")
        return "it needs root, and each node would have to register with the disk when it starts";
    if (agent == "fence_sbd") return "it needs root, and the daemon sbd of Pacemaker";
    return {};
}

bool is_secret_parameter(std::string_view name) {
    return name.find("passw") != std::string_view::npos || name == "community" ||
           name.find("secret") != std::string_view::npos ||
           name.find("token") != std::string_view::npos || name == "hexadecimal_kg" ||
           name.find("identity_file") != std::string_view::npos ||
           name.find("key") != std::string_view::npos;
}

}  // namespace hb::config
