// FRR's bgpd, at the socket of vtysh. An answer ends with three zero bytes and a status byte.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "daemons/helpers/hb-bgp/dialect.hpp"

namespace hb::bgp {
namespace {

using Json = nlohmann::json;

bool is_whole_for_frr(std::string_view answer) {
    return answer.size() >= 4 &&
           answer.substr(answer.size() - 4, 3) == std::string_view("\0\0\0", 3);
}

// The host name of a neighbour need not be valid UTF-8, and must not make the answer unreadable.
Json json_of_frr(std::string answer) {
    answer.resize(std::min(answer.size(), answer.find('\0')));
    std::ranges::replace_if(answer, [](unsigned char c) { return c > 127; }, '?');
    return Json::parse(answer, nullptr, false);
}

// Returns null if there is no such member.
const Json& member_of(const Json& object, const char* name) {
    static const Json kNull;
    return object.contains(name) ? object.at(name) : kNull;
}

Sessions sessions_of_frr(const Ask& ask) {
    const Json summary = json_of_frr(ask("show bgp summary json"));
    Sessions all;
    for (const bool is_v4 : {true, false}) {
        const Json& peers =
            member_of(member_of(summary, is_v4 ? "ipv4Unicast" : "ipv6Unicast"), "peers");
        if (!peers.is_object()) continue;
        for (const auto& [name, peer] : peers.items()) {
            const Json& state = member_of(peer, "state");
            if (!state.is_string()) continue;
            auto session = std::ranges::find(all, name, &Session::name);
            if (session == all.end())
                session = all.insert(session, {name, {name, state.get<std::string>()}});
            (is_v4 ? session->shown.ipv4 : session->shown.ipv6) =
                session->shown.state == kEstablished;
        }
    }
    return all;
}

std::optional<std::uint32_t> announced_by_frr(const Ask& ask, const Sessions& sessions,
                                              const IpAddress& address) {
    const Json route = json_of_frr(ask(fmt::format(
        "show bgp {} unicast {} json", address.is_v4() ? "ipv4" : "ipv6", host_prefix(address))));
    for (const Json& path : member_of(route, "paths")) {
        if (!path.contains("sourced") || !path.contains("bestpath")) continue;
        const auto gets_it = [&](const Session& session) {
            return session.shown.carries(address) &&
                   (member_of(route, "advertisedTo").contains(session.name) ||
                    member_of(path, "advertisedTo").contains(session.name));
        };
        if (std::ranges::none_of(sessions, gets_it)) continue;
        const Json& metric = member_of(path, "metric");
        return metric.is_number_unsigned() ? metric.get<std::uint32_t>() : 0;
    }
    return std::nullopt;
}

// Finds the lines for FRR 8 on a host that has been upgraded since.
std::string export_mistake_of_frr(const Ask& ask, bool is_v4) {
    ask("enable");
    const std::string lines =
        ask("show running-config | include ^frr version|address-family|redistribute");
    ask("disable");
    const unsigned version = frr_version_after("frr version ", lines).value_or(0);
    if (version < kFrrWithLocalRoutes) return {};
    const std::string right = fmt::format("redistribute table-direct {}", kRouteTable);
    bool is_in_family = false;
    bool has_old_line = false;
    for (const std::string_view line : split(lines, '\n')) {
        if (line.contains("address-family"))
            is_in_family = line.ends_with(is_v4 ? "ipv4 unicast" : "ipv6 unicast");
        if (!is_in_family) continue;
        if (line.ends_with(right) || line.contains(right + " ")) return {};
        has_old_line = has_old_line || line.contains("redistribute kernel");
    }
    if (!has_old_line) return {};
    return fmt::format(
        "FRR {} needs '{}' instead of 'redistribute kernel'; change frr.conf and restart FRR",
        version, right);
}

}  // namespace

const Dialect kFrr = {.daemon = "FRR",
                      .socket = "/run/frr/bgpd.vty",
                      .companion = "zebra.vty",
                      .greets = false,
                      .first_command = nullptr,
                      .end_of_command = '\0',
                      .is_whole = is_whole_for_frr,
                      .sessions = sessions_of_frr,
                      .announced = announced_by_frr,
                      .export_mistake = export_mistake_of_frr};

}  // namespace hb::bgp
