// A reload on a simulated node, as ReloadCore of hb-master does it: hb-resource first, then the
// others; who dies meanwhile is respawned with what is in force, or with what it was to have.
#include <fmt/ranges.h>

#include "common/config/compare.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/comm_process.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/node.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

const Timings& Node::timings(Kind k) const {
    return k == Kind::kResource && files_.next ? *files_.next : files_.timings;
}

ipc::Setup Node::setup(Kind k) const {
    const ClusterConfig& c = cluster_.config();
    const Timings& t = timings(k);
    ipc::Setup setup{.self = id_,
                     .incarnation = {generation_, respawns(k)},
                     .known_generations = disk_.peers,
                     .pings_known = disk_.pings,
                     .witness_word = disk_.witness,
                     .files = disk_.files};
    config::Settings& s = setup.settings;
    for (std::size_t r = 0; r < c.nodes; r++)
        s.nodes.push_back(c.node_name(node_id(r)));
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
        const bool lacks_last = t.without.contains(removed_part(g.name));
        for (std::size_t r = 0; r + (lacks_last ? 1 : 0) < g.resources; r++) {
            const std::string word = g.word(r);
            const bool is_address = g.has_address && r == 0;
            group.resources.push_back(
                {.type = is_address ? kAddressType : word, .args = {word}, .word = word});
        }
        s.groups.push_back(std::move(group));
    }
    s.auto_failback = c.auto_failback ? config::AutoFailback::kOn : config::AutoFailback::kOff;
    s.handover = c.handover;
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
    }
    // As configuration.md advises: longer than it takes to switch a node off.
    s.fencing.delay = c.deadtime / 2 + c.fence.longest() * 2;
    // Two levels: what the first cannot do, the second tries.
    for (const unsigned level : {1U, 2U})
        for (std::size_t r = 0; c.fencing && r < c.nodes; r++)
            s.fencing.devices.push_back({.type = level == 1 ? "ipmi" : "pdu",
                                         .agent = level == 1 ? "ipmi" : "pdu",
                                         .targets = {{node_id(r), {}}},
                                         .level = level});
    s.fencing.check = {};
    if (k == Kind::kMembership) setup.digests = config::digests(s);
    return setup;
}

bool Node::reload(const Timings& wanted) {
    Timings to = wanted;
    to.without = files_.without;
    to.witness_line = files_.witness_line;
    if (!suite_.master_alive || suite_.stopping || files_.next || machine_.freeze != Freeze::kNone)
        return false;
    for (const Kind k : kKinds)
        if (!works(k)) return false;  // "a daemon is just being started; ask again"
    files_.next = to;
    if (const auto refused = resource()->prepare_settings(); !refused.empty()) {
        world_.say(name_, "reload refused: {}", refused);
        files_.next.reset();
        return false;
    }
    world_.say(name_, "reload: deadtime {} ms, keepalive {} ms, without {}", to_ms(to.deadtime),
               to_ms(to.keepalive), fmt::join(to.without, " "));
    cluster_.disturbed();
    std::array<std::uint64_t, kKindCount> lives{};
    for (const Kind k : kKinds)
        lives[index(k)] = life(k);
    files_.resource_adopted = false;
    post(Kind::kResource, lives[index(Kind::kResource)],
         cluster_.config().channel.draw(world_.prng()), [this](Process& p) {
             files_.resource_adopted = true;  // or its next life has them
             p.adopt_settings();
         });
    finish_reload(lives);
    return true;
}

void Node::want_all_groups() {
    files_.without.clear();
    files_.witness_line = true;
    if (files_.timings.without.empty() && files_.timings.witness_line && !files_.next) return;
    constexpr unsigned kReloads = 40;
    if (++files_.tries > kReloads) {
        // A group that was left in maintenance by a node that lacks it now: only a start helps.
        stop_suite();
        start_suite();  // once it has stopped
    } else if (!reload(files_.timings)) {
        // Something may be in another group on another node. First they all get the same.
        for (std::size_t r = 0; r < cluster_.size(); r++)
            files_.without.insert(cluster_.node(r).files_.timings.without.begin(),
                                  cluster_.node(r).files_.timings.without.end());
        reload(files_.timings);
    }
    world_.after(cluster_.config().deadtime / 4, [this] { want_all_groups(); });
}

void Node::finish_reload(const std::array<std::uint64_t, kKindCount>& lives) {
    world_.after(cluster_.config().channel.draw(world_.prng()), [this, lives,
                                                                 master = suite_.master] {
        if (!files_.next) return;
        const bool is_over =
            master != suite_.master || !suite_.master_alive;  // the next one reads the files
        const Slot& resource = slot(Kind::kResource);
        const bool waits = resource.process && resource.life == lives[index(Kind::kResource)] &&
                           !files_.resource_adopted;
        if (!is_over && waits) return finish_reload(lives);
        const bool another_witness = files_.timings.witness_line != files_.next->witness_line;
        if (another_witness) files_.witness_line_since = world_.now();
        files_.timings = *files_.next;
        files_.next.reset();
        if (is_over) return;
        for (const Kind k : {Kind::kComm, Kind::kMembership}) {
            if (!alive(k)) continue;
            if (life(k) != lives[index(k)] || (k == Kind::kComm && another_witness)) {
                kill(k);  // hb-master respawns it with the settings in force
                continue;
            }
            post(k, life(k), cluster_.config().channel.draw(world_.prng()), [this, k](Process& p) {
                if (k == Kind::kComm) announces(files_.timings.deadtime);
                p.adopt_settings();
            });
        }
    });
}

void Node::announces(Duration deadtime) {
    if (files_.announced)
        files_.announced->announce(deadtime, local_now());
    else
        files_.announced.emplace(deadtime, local_now());
}

Duration Node::shortest_since(MonoTime sent) const {
    return files_.announced ? files_.announced->shortest_since(sent) : files_.timings.deadtime;
}

}  // namespace hb::sim
