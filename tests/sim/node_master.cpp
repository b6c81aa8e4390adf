// hb-master and systemd of a simulated node: who is started when, what the disk remembers.
#include <algorithm>

#include "common/base/watchdog_times.hpp"
#include "daemons/hb-fence/fence_daemon.hpp"
#include "daemons/hb-health/health_daemon.hpp"
#include "daemons/hb-ipfail/ipfail_daemon.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/comm_process.hpp"
#include "tests/sim/fence_agents.hpp"
#include "tests/sim/health_checks.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/node.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

namespace {
constexpr std::uint64_t kEpoch = 1'700'000'000;  // any day
}

std::uint64_t Node::unix_time() const {
    // In ms, so that a node that lost its disk and boots within a second has a newer generation, as
    // real machines have. Wall clocks of hosts differ by a few seconds.
    const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(world_.now()).count();
    return kEpoch + static_cast<std::uint64_t>(ms) + rank(id_) % 3 * 1000;
}

void Node::start_suite() {
    if (!machine_.powered || suite_.master_alive || anything_runs()) return;
    suite_.wanted = true;
    if (disk_.takes == Duration{} && !disk_.full) return begin_suite();
    // The generation is on disk before anything is started; without room for it nothing is, and
    // systemd tries again.
    const Duration later =
        disk_.full ? world_.prng().between(10ms, cluster_.config().deadtime) : disk_.takes;
    world_.say(name_, "hb-master {}", disk_.full ? "finds the disk full" : "waits for the disk");
    world_.after(later, [this, master = suite_.master, full = disk_.full] {
        if (master != suite_.master || !suite_.wanted) return;
        if (full) return start_suite();
        if (machine_.powered && !suite_.master_alive && !anything_runs()) begin_suite();
    });
}

void Node::begin_suite() {
    kernel_.cancel_clean_up();
    suite_.master_alive = true;
    suite_.stopping = suite_.left = false;
    suite_.master++;
    files_.timings.without = files_.without;
    files_.timings.witness_line = files_.witness_line;
    files_.next.reset();
    generation_ = std::max(disk_.generation + 1, unix_time());
    disk_.generation = generation_;
    world_.say(name_, "hb-master starts, generation {}", generation_);
    cluster_.disturbed();
    for (Slot& s : slots_)
        s.respawns = 0;
    if (cluster_.config().watchdog && !watchdog_.armed) {
        watchdog_.armed = true;
        watchdog_.fed = world_.now();
        watch_over(machine_.boots);
    }
    // A simulated suite is up in no time, so its first reports get no longer time than others.
    const Duration limit = watchdog_report_limit(cluster_.config().deadtime);
    if (cluster_.config().watchdog) watchdog_.core.emplace(limit, limit, local_now());
    for (Kind k : kAllKinds)
        respawn_later(k);
}

bool Node::runs(Kind k) const {
    const ClusterConfig& config = cluster_.config();
    if (k == Kind::kHealth) return config.health;
    return k == Kind::kIpfail ? config.ping_nodes : k != Kind::kFence || config.fencing;
}

void Node::respawn_later(Kind k, Duration away) {
    if (!runs(k)) return;
    world_.after(away + cluster_.config().respawn.draw(world_.prng()),
                 [this, k, master = suite_.master] { try_respawn(k, master); });
}

void Node::try_respawn(Kind k, std::uint64_t master) {
    if (master != suite_.master || !suite_.master_alive || machine_.freeze != Freeze::kNone ||
        slot(k).process)
        return;
    // hb-resource comes after hb-membership.
    if (k == Kind::kResource && !slot(Kind::kMembership).process) {
        world_.after(1ms, [this, k, master] { try_respawn(k, master); });
        return;
    }
    spawn(k);
}

std::unique_ptr<Process> Node::make(Kind k) {
    switch (k) {
        case Kind::kComm:
            return std::make_unique<CommProcess>(*this);
        case Kind::kMembership:
            return std::make_unique<MembershipProcess>(*this);
        case Kind::kResource:
            // The calls of a predecessor are gone before its successor is there (section 8).
            if (!cluster_.config().drop_world.agents_gone) kernel_.kill_calls();
            return std::make_unique<ResourceProcess>(*this);
        case Kind::kIpfail:
            return std::make_unique<Process>(*this, k, [](Process& host, const ipc::Setup& setup) {
                return std::make_unique<ipfail::IpfailDaemon>(host, setup);
            });
        case Kind::kFence:
            return std::make_unique<Process>(
                *this, k, [this](Process& host, const ipc::Setup& setup) {
                    const Duration d = cluster_.config().deadtime;
                    return std::make_unique<fence::FenceDaemon>(
                        host, setup, std::make_unique<FenceAgents>(*this),
                        fence::FenceSettings{.first_pause = d / 2, .longest_pause = d * 4});
                });
        case Kind::kHealth:
            return std::make_unique<Process>(
                *this, k, [this](Process& host, const ipc::Setup& setup) {
                    return std::make_unique<health::HealthDaemon>(
                        host, setup, std::make_unique<HealthChecks>(*this));
                });
        case Kind::kMaster:
            break;
    }
    HB_UNREACHABLE();
}

void Node::spawn(Kind k) {
    Slot& s = slot(k);
    s.life++;
    s.respawns++;
    s.frozen = s.dies = s.exits = false;
    s.dies_at_action.reset();
    s.armed = WorldTime::max();
    s.works_since = s.born_at = world_.now();
    s.process = make(k);
    world_.say(who(k), "starts, respawn count {}", s.respawns);
    cluster_.tell([&](Checker& c) { c.born(id_, k); });
    if (k == Kind::kComm) announces(timings(k).deadtime);
    const std::uint64_t life = s.life;
    Work born = [](Process& p) { p.born(); };
    run_now(s, k, born);
    for (Kind other : kAllKinds) {
        Slot& o = slot(other);
        s.ends[index(other)] = 0;
        if (!master::are_neighbours(k, other) || !o.process) continue;
        s.ends[index(other)] = o.life;
        world_.at(channel_arrival(k, other), [this, k, other, life, other_life = o.life] {
            run(other, other_life, [this, k, other, life](Process& p) {
                slot(other).ends[index(k)] = life;
                p.neighbour_here(k);
            });
        });
        run(k, life, [other](Process& p) { p.neighbour_here(other); });
    }
    if (k == Kind::kResource && suite_.stopping)
        post(k, life, 1ms, [](Process& p) { p.stop_requested(); });
}

void Node::kill(Kind k, Duration away) {
    if (!slot(k).process) return;
    world_.say(who(k), "KILLED");
    cluster_.disturbed();
    die(k, true);
    if (suite_.master_alive) respawn_later(k, away);
}

void Node::kill_at_action(Kind k, unsigned nth) {
    if (!slot(k).process) return;
    world_.say(who(k), "will be killed at its action {}", nth);
    cluster_.disturbed();
    slot(k).dies_at_action = nth;
}

void Node::die(Kind k, bool notice) {
    Slot& s = slot(k);
    if (!s.process) return;
    const std::uint64_t life = s.life;
    s.process.reset();
    s.backlog.clear();
    s.from_outside = 0;
    s.frozen = s.dies = false;
    s.dies_at_action.reset();
    cluster_.tell([&](Checker& c) { c.died(id_, k); });
    if (!notice) return;
    for (Kind other : kAllKinds) {
        Slot& o = slot(other);
        if (!master::are_neighbours(k, other) || !o.process) continue;
        world_.at(channel_arrival(k, other), [this, k, other, life, other_life = o.life] {
            run(other, other_life, [this, k, other, life](Process& p) {
                if (slot(other).ends[index(k)] != life) return;
                slot(other).ends[index(k)] = 0;
                p.neighbour_gone(k);
            });
        });
    }
}

void Node::die_all() {
    for (Kind k : kAllKinds)
        die(k, false);
}

void Node::kill_all(std::optional<Duration> restart) {
    if (!machine_.powered || !anything_runs()) return;
    world_.say(name_, "KILL of everything, {}",
               restart ? fmt::format("clean-up after {} ms", to_ms(*restart)) : "no clean-up");
    cluster_.disturbed();
    suite_.master_alive = suite_.stopping = false;
    suite_.master++;
    machine_.killed_at = world_.now();
    die_all();
    if (world_.prng().chance(500)) kernel_.kill_calls();
    if (restart) systemd_after(*restart);
}

void Node::kill_master(Duration restart) {
    if (!suite_.master_alive) return;
    world_.say(name_, "KILL of hb-master");
    cluster_.disturbed();
    suite_.master_alive = suite_.stopping = false;
    suite_.master++;
    for (Kind k : kAllKinds)
        post(k, life(k), world_.prng().between(50us, 1ms), [](Process& p) { p.master_gone(); });
    systemd_after(restart);
}

// The unit's main process is gone: what is left is killed, then the clean-up, then a new start.
void Node::systemd_after(Duration delay) {
    world_.after(delay, [this, master = suite_.master] {
        if (master != suite_.master || !machine_.powered) return;
        if (machine_.freeze == Freeze::kMachine || machine_.freeze == Freeze::kMachineAndClock) {
            systemd_after(10ms);  // systemd stands still, too
            return;
        }
        cluster_.disturbed();
        machine_.freeze = Freeze::kNone;
        kernel_.set_frozen(false);
        if (anything_runs()) machine_.killed_at = world_.now();
        die_all();
        world_.say(name_, "systemd cleans up");
        kernel_.clean_up([this, master] {
            if (master == suite_.master) start_suite();
        });
    });
}

void Node::stop_suite() {
    if (!suite_.master_alive || suite_.stopping) return;
    world_.say(name_, "STOP");
    cluster_.disturbed_in_order();
    suite_.stopping = true;
    suite_.wanted = false;
    // The others are told when that has left.
    post(Kind::kResource, life(Kind::kResource), world_.prng().between(50us, 1ms),
         [](Process& p) { p.stop_requested(); });
}

void Node::leave_done() {
    suite_.left = true;
    world_.after(world_.prng().between(100us, 2ms), [this, master = suite_.master] {
        if (master != suite_.master) return;
        world_.say(name_, "suite ends");
        die_all();
        if (!suite_.stopping) return;  // hb-master is dead: systemd starts the next one
        watchdog_.armed = holds_anything(/*but_in_maintenance=*/true);
        suite_.master_alive = suite_.stopping = false;
        suite_.master++;
    });
}

bool Node::holds_anything(bool but_in_maintenance) const {
    for (std::size_t g = 0; g < cluster_.config().groups.size(); g++)
        if (kernel_.holds(g) &&
            !(but_in_maintenance && in_maintenance(cluster_.config().groups[g].name)))
            return true;
    return false;
}

// What each daemon that works tells its master.
void Node::report_health() {
    if (!suite_.master_alive || machine_.freeze != Freeze::kNone) return;
    for (const Kind k : kKinds)
        if (works(k))
            watchdog_.core->report(k, k != Kind::kResource || resource()->is_well(), local_now());
}

// The watchdog device: resets the machine when nobody fed it for its timeout, whatever stands
// still.
void Node::watch_over(std::uint64_t boot) {
    const Duration timeout = *cluster_.config().watchdog;
    world_.after(watchdog_report_interval(cluster_.config().deadtime), [this, boot, timeout] {
        if (boot != machine_.boots || !machine_.powered || !watchdog_.armed) return;
        report_health();
        std::vector<Event> events;
        if (suite_.master_alive && machine_.freeze == Freeze::kNone &&
            watchdog_.core->may_feed(local_now(), events))
            watchdog_.fed = world_.now();
        for (const Event& event : events)
            world_.say(name_, "{}", event.text);
        if (world_.now() - watchdog_.fed <= timeout) return watch_over(boot);
        world_.say(name_, "the watchdog RESETS the machine");
        power_off();
        world_.after(cluster_.config().deadtime * 3, [this, off = machine_.boots] {
            if (off == machine_.boots && !machine_.powered) this->boot();
        });
    });
}

void Node::remember_generation(NodeId peer, std::uint64_t generation) {
    keep_on_disk([this, peer, generation] {
        std::uint64_t& stored = disk_.peers[peer];
        stored = std::max(stored, generation);
    });
}

void Node::remember_ping() {
    keep_on_disk([this] { disk_.pings = true; });
}

void Node::remember_witness(WitnessWord word) {
    // Another process writes it, and syncs the disk.
    world_.after(world_.prng().between(100us, 3ms), [this, word, master = suite_.master] {
        if (master != suite_.master || !suite_.master_alive) return;
        keep_on_disk([this, word] {
            if (word > disk_.witness && word.step() == WitnessWord::Step::kWithout) {
                disk_.has_vote = word.number == disk_.witness.number + 2;
                if (!disk_.has_vote) cluster_.node(1 - rank(id_)).disk_.has_vote = false;
            }
            disk_.witness = std::max(disk_.witness, word);
            world_.say(name_, "word on disk: {}", to_string(disk_.witness));
            post(Kind::kMembership, life(Kind::kMembership), 50us,
                 [kept = disk_.witness](Process& p) { p.witness_kept(kept); });
        });
    });
}

// Trying files, and running with them, takes a moment of every length.
void Node::work_on_files(const ipc::FilesOrder& order) {
    const auto answer = [this, order] {
        const ipc::FilesDone done{
            .task = order.task,
            .number = order.number,
            .memory = disk_.files,
            .sealed = fmt::format("files {} of {}", order.number.count, name_),
            .outcome = {.ok = true},
            .life = order.life};
        post(Kind::kMembership, life(Kind::kMembership), 50us,
             [done](Process& p) { p.files_done(done); });
    };
    if (order.task == ipc::FilesTask::kGive) return answer();  // sealing needs no disk
    const Duration takes = world_.prng().between(1ms, cluster_.config().deadtime / 2);
    world_.after(takes, [this, order, answer, master = suite_.master] {
        if (master != suite_.master || !suite_.master_alive) return;
        keep_on_disk([this, order, answer] {
            ipc::FilesMemory& kept = disk_.files;
            kept.seen = std::max(kept.seen, order.number);
            if (order.task == ipc::FilesTask::kTake && order.number > kept.in_force) {
                kept.in_force = order.number;
                disk_.files_since = world_.now();
                world_.say(name_, "runs with files {}", order.number.count);
            }
            answer();
        });
    });
}

void Node::keep_on_disk(std::function<void()> store) {
    if (disk_.full) return;
    if (disk_.takes == Duration{}) return store();
    // What writes it ends with its master.
    world_.after(disk_.takes, [this, store = std::move(store), master = suite_.master] {
        if (master == suite_.master && suite_.master_alive && !disk_.full) store();
    });
}

}  // namespace hb::sim
