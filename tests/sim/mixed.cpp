#include "tests/sim/mixed.hpp"

#include <algorithm>

namespace hb::sim {
namespace {

// Most users run pairs, and a run of five nodes takes as long as ten of those.
std::size_t choose_size(Prng& prng) {
    if (prng.chance(800)) return 2;
    return prng.chance(920) ? 3 : 4 + prng.index(2);
}

// Some times of the product are fixed, and make a run with another deadtime several times dearer.
Duration choose_deadtime(Prng& prng) {
    constexpr std::array<Duration, 5> kOthers{200ms, 200ms, 2s, 5s, 10s};
    return prng.chance(800) ? 1s : kOthers.at(prng.index(kOthers.size()));
}

void choose_arbiter(ClusterConfig& c, Prng& prng) {
    c.witness = c.nodes == 2 && prng.chance(550);
    if (c.witness) c.keepalive = c.deadtime / 6;
    if (prng.chance(c.witness ? 200 : 100)) c.watchdog = c.deadtime;
    c.watchdog_evidence = c.quorum || (c.witness && prng.chance(800));  // as ha.cf allows it
    if (!c.witness || !prng.chance(100)) return;
    // The stop of the largest group takes as long as `handover` allows.
    c.handover = c.deadtime * 2;
    const auto resources =
        static_cast<int>(std::ranges::max(c.groups, {}, &GroupSpec::resources).resources);
    c.agents.stop = {c.handover * 9 / 10 / resources, c.handover / resources, 0ns, 0};
    c.agents.timeout = c.deadtime * 6;
}

void choose_data(ClusterConfig& c, Prng& prng) {
    if (!prng.chance(500) || c.nodes > 3 || (c.nodes == 3 && !c.quorum)) return;
    c.has_mirrors = c.nodes == 2 && prng.chance(300);
    std::vector<std::string>& options = c.groups.front().data.emplace();
    // This option gives the promises up in a pair without an arbiter.
    if (c.has_mirrors && !prng.chance(600)) options.emplace_back("failover=risky");
    if (!c.has_mirrors && prng.chance(150)) options.emplace_back("copies=2");
    if (prng.chance(200)) c.groups.back().data = c.groups.front().data;
    c.data_has_own_link = prng.chance(500);
    c.data_first_link_is_dead = prng.chance(100);
    c.driver_tells_history = c.has_mirrors || !prng.chance(80);
}

void choose_addresses(ClusterConfig& c, Prng& prng) {
    // The manual asks for one of these arbiters with BGP.
    const bool is_routed = (c.witness || c.quorum) && prng.chance(150);
    if (!is_routed && prng.chance(100)) c.provider_interval = c.deadtime / 2;
    if (!is_routed && !c.provider_interval) return;
    for (GroupSpec& group : c.groups) {
        group.has_address = false;
        group.is_routed = is_routed;
    }
}

void choose_disks(ClusterConfig& c, Prng& prng) {
    const bool is_protected = c.fencing || (c.watchdog && c.watchdog_evidence);
    for (GroupSpec& group : c.groups) {
        const std::size_t first = group.is_routed ? 1 : group.first_service();
        if (!group.data && group.resources > first && prng.chance(is_protected ? 700 : 200))
            group.disk = prng.chance(800) ? first : group.resources - 1;
        if (group.disk && c.nodes == 2 && !is_protected && prng.chance(800))
            group.storage = prng.chance(850) ? Storage::kEnforces : Storage::kOnlyPretends;
    }
}

void choose_checks(ClusterConfig& c, Prng& prng) {
    if (prng.chance(700)) c.agents.monitor = std::max(c.agents.monitor, c.deadtime);
    c.health = prng.chance(150);
    const GroupSpec& first = c.groups.front();
    c.owner_check = c.health && first.has_address && first.resources > 1 && prng.chance(500);
    if (c.ping_nodes && prng.chance(300)) c.ping_hosts = 3;
    c.services_can_be_killed = prng.chance(800);
}

}  // namespace

Profile profiles::mixed() {
    Profile p;
    p.is_mixed = true;
    p.faults = {};  // those that every seed has
    p.faults_low = 2;
    return p;
}

Profile profiles::mixed_with_losses() {
    Profile p = mixed();
    p.nodes_high = 2;
    p.faults = weights({{FaultKind::kLost, 30}, {FaultKind::kWitnessDisk, 20}});
    p.adjust = [](ClusterConfig& c) {
        c.witness = true;
        c.keepalive = c.deadtime / 6;
        c.has_mirrors = false;
        // This option was drawn for DRBD.
        if (auto& options = c.groups.back().data) std::erase(*options, "failover=risky");
        c.groups.front().data.emplace();
        c.groups.front().disk.reset();
        c.groups.front().storage = Storage::kWithout;
    };
    return p;
}

Profile profiles::mixed_with_reservations() {
    Profile p = mixed();
    p.nodes_high = 2;
    p.adjust = [](ClusterConfig& c) {
        c.fencing = c.watchdog_evidence = false;
        GroupSpec& group = c.groups.front();
        group.data.reset();
        group.resources = std::max<std::size_t>(group.resources, 2);
        group.disk = group.is_routed ? 1 : group.first_service();
        group.storage =
            rank(group.preferred) == 0 || c.witness ? Storage::kEnforces : Storage::kHidesPaths;
    };
    return p;
}

ClusterConfig mixed_config(Prng& prng, const Profile& profile, std::size_t nodes) {
    if (profile.nodes_low == profile.nodes_high) nodes = profile.nodes_low;
    Profile basis;
    basis.deadtime = choose_deadtime(prng);
    basis.quorum = prng.chance(800);
    basis.fencing = prng.chance(200);
    basis.ping_nodes = prng.chance(250);
    basis.slow_agents = prng.chance(500);
    basis.max_groups = prng.chance(300) ? 3 : 2;
    ClusterConfig c = random_config(prng, basis, nodes > 0 ? nodes : choose_size(prng));
    use_shipped_defaults(c, /*real_times=*/c.deadtime >= 1s && prng.chance(50));
    choose_arbiter(c, prng);
    choose_data(c, prng);
    choose_addresses(c, prng);
    choose_disks(c, prng);
    choose_checks(c, prng);
    // `hactl init` writes it for some pairs. It is not drawn, so that the other runs stay the same.
    if (rank(c.groups.back().preferred) == 0) c.drain = 3 * c.deadtime;
    if (GroupSpec& last = c.groups.back();
        c.groups.size() > 1 && last.resources > 2 && last.disk != last.resources - 1)
        last.notice = last.resources - 1;
    if (profile.adjust) profile.adjust(c);
    return c;
}

// A small subset repeats its faults and piles them up, which a draw from all kinds hardly ever
// does.
Weights mixed_faults(Prng& prng, const Profile& profile, const ClusterConfig& config) {
    constexpr std::array kShares{80U, 200U, 500U};
    const unsigned share = kShares.at(prng.index(kShares.size()));
    // Most promises about data end with a rollback, so most runs have none.
    const bool has_rollbacks = config.driver_tells_history && prng.chance(250);
    Weights chosen{};
    while (std::ranges::max(chosen) == 0) {
        for (std::size_t k = 0; k < kFaultKinds; k++) {
            const auto kind = static_cast<FaultKind>(k);
            if (kind == FaultKind::kNoVolume && !config.driver_tells_history) continue;
            const unsigned weight = weight_in(config, kind);
            // The heavy kinds are mostly those of a feature, which few runs have.
            const unsigned chance =
                is_rollback(kind) ? (has_rollbacks ? 500 : 0) : share + (weight >= 8 ? 100 : 0);
            chosen.at(k) = profile.faults.at(k) + (prng.chance(chance) ? weight : 0);
        }
    }
    return chosen;
}

void call_broken_agents(Cluster& cluster) {
    const std::vector<GroupSpec>& groups = cluster.config().groups;
    for (std::size_t r = 0; r < cluster.size(); r++) {
        SimKernel& kernel = cluster.node(r).kernel();
        for (std::size_t g = 0; g < groups.size(); g++) {
            const AgentFaults& faults = kernel.faults(g);
            const bool is_broken = faults.start_fails || faults.stop_fails || faults.hangs;
            if (is_broken && cluster.world().prng().chance(700))
                cluster.wish(
                    node_id(r),
                    kernel.holds(g) ? ipc::RequestKind::kStandby : ipc::RequestKind::kTakeover,
                    ipc::Scope::kGroup, groups[g].name);
        }
    }
}

std::string features_of(const ClusterConfig& c) {
    std::string words;
    const auto add = [&](bool is_there, const std::string& word) {
        if (is_there) words += " " + word;
    };
    add(c.witness, "witness");
    add(c.watchdog.has_value(), "watchdog");
    add(c.watchdog && c.watchdog_evidence, "evidence");
    for (std::size_t g = 0; g < c.groups.size(); g++) {
        add(c.groups[g].disk.has_value(), "disk-of-" + c.groups[g].name);
        add(c.groups[g].storage != Storage::kWithout, "reservation-of-" + c.groups[g].name);
        add(c.groups[g].storage == Storage::kHidesPaths, "hidden-paths");
        add(c.groups[g].notice.has_value(), "notice-of-" + c.groups[g].name);
        if (!c.groups[g].data) continue;
        add(true, c.data_name(g));
        for (const std::string& option : *c.groups[g].data)
            add(true, option);
    }
    add(c.data_has_own_link, "replication-link");
    add(!c.driver_tells_history, "old-driver");
    add(c.groups.front().is_routed, "routed");
    add(c.provider_interval.has_value(), "provider");
    add(c.drain != Duration{}, "drain");
    add(c.health, "health");
    add(c.owner_check, "owner-check");
    add(c.longest_start() >= c.deadtime, "slow-agents");
    add(c.link.loss_per_mille > 0, "lossy-links");
    return words;
}

}  // namespace hb::sim
