#include "tools/hactl/host/check_pings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <vector>

#include "common/log/logger.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/shared/network/ping_hosts.hpp"

namespace hb::hactl {

namespace {

constexpr Duration kPingPatience = 1s;

// The places of all that answer, counted through the ping nodes and their members.
std::set<std::uint32_t> who_answers(const std::vector<config::PingNode>& pings, std::size_t hosts) {
    runtime::EventLoop loop;
    log::Logger log({.daemon = "hactl", .least = Level::kCrit});
    std::set<std::uint32_t> answered;
    bool over = false;
    comm::PingHosts* asker = nullptr;
    comm::PingHosts all(
        loop, log, pings,
        {.on_known = [&](std::uint32_t host) { asker->send({.host = host, .sequence = 1}); },
         .on_answer = [&](const comm::PingAsked& asked, int) { answered.insert(asked.host); }});
    asker = &all;
    runtime::Timer end(loop, [&]() noexcept { over = true; });
    end.arm(runtime::now() + kPingPatience);
    while (!over && answered.size() < hosts)
        loop.wait();
    return answered;
}

}  // namespace

void check_pings(const config::Settings& settings, config::Diagnostics& diagnostics) {
    std::size_t hosts = 0;
    for (const config::PingNode& ping : settings.pings)
        hosts += ping.members.size();
    if (hosts == 0) return;
    if (std::ranges::none_of(settings.respawn, &config::RespawnLine::is_ipfail))
        diagnostics.note(settings.pings.front().position,
                         "groups do not move to a node that reaches more ping nodes, unless you "
                         "add the line 'respawn hacluster /usr/lib/heartbeat/ipfail'");
    std::set<std::uint32_t> answered;
    try {
        answered = who_answers(settings.pings, hosts);
    } catch (const std::runtime_error&) {
        return;
    }
    std::uint32_t host = 0;
    for (const config::PingNode& ping : settings.pings)
        for (const std::string& member : ping.members)
            if (!answered.contains(host++))
                diagnostics.warning(
                    ping.position,
                    fmt::format("the ping node {} does not answer pings from this host. It will be "
                                "ignored until it answers. Check that the address is correct and "
                                "that no firewall blocks ICMP",
                                member));
}

std::optional<std::string> first_to_answer(const std::vector<std::string>& addresses) {
    if (addresses.empty()) return std::nullopt;
    try {
        const auto answered = who_answers({{.members = addresses, .is_group = true}}, 1);
        return answered.empty() ? std::nullopt : std::optional(addresses.at(*answered.begin()));
    } catch (const std::runtime_error&) {
        return std::nullopt;
    }
}

}  // namespace hb::hactl
