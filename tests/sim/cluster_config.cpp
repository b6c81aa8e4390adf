#include "tests/sim/cluster_config.hpp"

#include "common/config/address_spec.hpp"
#include "common/config/data_spec.hpp"
#include "common/model/group_change.hpp"
#include "tests/sim/sim_provider.hpp"

namespace hb::sim {

void use_shipped_defaults(ClusterConfig& c, bool real_times) {
    constexpr Duration kLeastSickTimeout = 3s;  // that ha.cf accepts
    const config::Settings shipped;
    const auto at_most = [&](Duration time, Duration most) {
        return real_times ? time : std::min(time, most);
    };
    c.failback_delay = at_most(shipped.failback_delay, 6 * c.deadtime);
    c.sick_timeout = at_most(shipped.sick_timeout, std::max(kLeastSickTimeout, 4 * c.deadtime));
    c.fence_check = at_most(shipped.fencing.check, 30 * c.deadtime);
    c.agents.restarts = shipped.monitoring.restarts;
    c.agents.restart_window = at_most(shipped.monitoring.restart_window, 60 * c.deadtime);
    c.agents.copies_are_watched = true;
}

config::Settings settings_of(const ClusterConfig& c, const Timings& t) {
    config::Settings s;
    for (std::size_t r = 0; r < c.nodes; r++)
        s.nodes.push_back(c.node_name(node_id(r)));
    // On isolated ports, only these lines tell a node where to ask for a peer that it has never
    // met.
    const bool has_lines = c.service.table == ArpTable::kIsolated && c.service.has_ucast_lines;
    for (std::size_t r = 0; has_lines && r < c.nodes; r++)
        s.media.push_back({.kind = config::MediumKind::kUcast,
                           .interface = kServiceInterface,
                           .peer = host_address(node_id(r)).to_string()});
    s.keepalive = t.keepalive;
    s.warntime = t.warntime;
    s.deadtime = t.deadtime;
    s.initdead = c.initdead;
    s.deadping = c.deadping.value_or(c.deadtime);
    s.quorum = c.quorum;
    if (c.witness && t.witness_line) s.witness = config::WitnessHost{.host = "witness"};
    for (std::size_t h = 0; c.ping_nodes && h < c.ping_hosts; h++) {
        const std::string name = fmt::format("router{}", h);
        s.pings.push_back({.name = name, .members = {name}});
    }
    for (const GroupSpec& g : c.groups) {
        if (t.without.contains(g.name)) continue;
        config::Group group{.name = g.name, .preferred = g.preferred};
        if (g.data) {
            config::Resource data{
                .type = std::string(config::kReplicatedType),
                .args = {c.data_driver(), g.name, "patience=" + to_string(c.data_patience())},
                .word = "Replicated::" + c.data_name(c.group_index(g.name))};
            data.args.insert(data.args.end(), g.data->begin(), g.data->end());
            group.resources.push_back(std::move(data));
        }
        const bool lacks_last = t.without.contains(removed_part(g.name));
        for (std::size_t r = 0; r + (lacks_last ? 1 : 0) < g.resources; r++) {
            const std::string word = g.word(r);
            const bool is_address = g.has_address && r == 0;
            group.resources.push_back(
                {.type = is_address ? kAddressType : word, .args = {word}, .word = word});
            if (g.disk == r)
                group.resources.back() = {
                    .type = "Filesystem", .args = {"/dev/" + g.name, "/srv"}, .word = word};
            if (!g.is_routed || r != 0) continue;
            group.resources.back().type = config::kRoutedType;
            group.resources.back().args = {g.address.to_string()};
        }
        if (c.provider_interval)
            group.resources.push_back(
                {.type = kProviderType, .args = {g.name}, .word = kProviderType + ("::" + g.name)});
        s.groups.push_back(std::move(group));
    }
    s.auto_failback = c.auto_failback ? config::AutoFailback::kOn : config::AutoFailback::kOff;
    s.handover = c.handover;
    s.watchdog_evidence = c.watchdog && c.watchdog_evidence;
    s.sick_timeout = c.sick_timeout.value_or(s.sick_timeout);
    s.failback_delay = c.failback_delay;
    s.drain = c.drain;
    s.drain_reload = c.drain != Duration{};
    s.drain_move = c.drain_move();
    for (const config::Group& group : s.groups)
        if (s.drain_reload)
            s.files.push_back(
                {.group = group.name, .reload = "nginx.service", .reloads_everywhere = true});
    if (c.ping_nodes) s.respawn.push_back({.is_ipfail = true});
    if (c.health)
        s.health.push_back({.kind = config::CheckKind::kTcp,
                            .target = "127.0.0.1:80",
                            .interval = c.deadtime / 10,
                            .timeout = c.deadtime / 20,
                            .fall = 2,
                            .rise = 2});
    if (c.owner_check && !t.without.contains(c.groups[0].name)) {
        s.health.push_back(s.health.front());
        s.health.back().groups = {c.groups[0].name};
        s.health.back().on_owner = true;
        s.health.back().kind = c.owner_check_kind;
        if (c.owner_check_kind == config::CheckKind::kService)
            s.health.back().target = c.groups[0].word(1) + " 127.0.0.1:81";
    }
    s.fencing.delay = c.fence_delay();
    s.fencing.timeout = c.fence.longest() + c.fence_lag;
    // Two levels: what the first cannot do, the second tries.
    for (const unsigned level : {1U, 2U})
        for (std::size_t r = 0; c.fencing && r < c.nodes; r++)
            s.fencing.devices.push_back({.type = level == 1 ? "ipmi" : "pdu",
                                         .agent = level == 1 ? "ipmi" : "pdu",
                                         .targets = {{node_id(r), {}}},
                                         .level = level});
    s.fencing.check = c.fence_check;
    return s;
}

}  // namespace hb::sim
